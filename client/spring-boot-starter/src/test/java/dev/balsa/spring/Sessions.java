package dev.balsa.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import org.springframework.context.annotation.Configuration;
import org.springframework.session.MapSession;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.util.SerializationUtils;

/** What the manual of 0.3.0 had applications copy; the starter shares its stored form. */
@Configuration
@EnableSpringHttpSession
class Sessions implements SessionRepository<MapSession> {
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
  private static final String SAVED_AS = "balsa.savedAs";
  private static final ObjectInputFilter CLASSES =
      ObjectInputFilter.Config.createFilter(
          "java.lang.*;java.time.*;java.util.*;org.springframework.session.*;org.springframework.security.**;!*");

  private final SharedMap<MapSession> sessions;
  private final Stm stm;

  Sessions(BalsaClient client) {
    ValueCodec<MapSession> codec =
        ValueCodec.ofBytes(SerializationUtils::serialize, Sessions::read);
    sessions = client.kv().map("sessions/", codec).expiringAfter(TIMEOUT);
    stm = Stm.with(client);
  }

  @Override
  public MapSession createSession() {
    MapSession session = new MapSession();
    session.setMaxInactiveInterval(TIMEOUT);
    String id = hash(session.getId());
    sessions.put(id, withId(session, id)).await();
    return session;
  }

  /** Only replaces a live session, so that a request in flight cannot undo a log-out. */
  @Override
  public void save(MapSession session) {
    String id = hash(session.getId());
    String previous = session.getAttributeOrDefault(SAVED_AS, hash(session.getOriginalId()));
    stm.run(
        tx -> {
          String old = tx.get(sessions, id).isPresent() ? id : previous;
          if (tx.get(sessions, old).filter(stored -> !stored.isExpired()).isPresent()) {
            tx.delete(sessions, old);
            tx.put(sessions, id, withId(session, id));
          }
          return null;
        });
    if (!id.equals(previous)) {
      session.setAttribute(SAVED_AS, id); // in case its ID changes again
    }
  }

  @Override
  public MapSession findById(String id) {
    MapSession stored = sessions.get(hash(id)).await().orElse(null);
    if (stored != null && stored.isExpired()) {
      deleteById(id);
      return null;
    }
    return stored == null ? null : withId(stored, id);
  }

  @Override
  public void deleteById(String id) {
    sessions.remove(hash(id)).await();
  }

  /** A session's ID is a credential, so the store gets only its hash. */
  static String hash(String id) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(id.getBytes(UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(e);
    }
  }

  private static MapSession withId(MapSession session, String id) {
    MapSession copy = new MapSession(session);
    copy.setId(id);
    copy.removeAttribute(SAVED_AS);
    return new MapSession(copy); // which forgets the original ID
  }

  static MapSession read(byte[] bytes) throws IOException, ClassNotFoundException {
    try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
      in.setObjectInputFilter(CLASSES);
      return (MapSession) in.readObject();
    }
  }
}
