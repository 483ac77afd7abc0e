package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.time.Duration;
import org.springframework.context.annotation.Configuration;
import org.springframework.session.MapSession;
import org.springframework.session.SessionRepository;
import org.springframework.session.config.annotation.web.http.EnableSpringHttpSession;
import org.springframework.util.SerializationUtils;

/** The README's recipe for Spring Session. */
@Configuration
@EnableSpringHttpSession
class Sessions implements SessionRepository<MapSession> {
  private static final Duration TIMEOUT = Duration.ofMinutes(30);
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
    sessions.put(session.getId(), session).await();
    return session;
  }

  /** Only replaces a live session, so that a request in flight cannot undo a log-out. */
  @Override
  public void save(MapSession session) {
    stm.run(
        tx -> {
          String id =
              tx.get(sessions, session.getId()).isPresent()
                  ? session.getId()
                  : session.getOriginalId();
          if (tx.get(sessions, id).filter(stored -> !stored.isExpired()).isPresent()) {
            tx.delete(sessions, id);
            tx.put(sessions, session.getId(), session);
          }
          return null;
        });
  }

  @Override
  public MapSession findById(String id) {
    MapSession stored = sessions.get(id).await().orElse(null);
    if (stored != null && stored.isExpired()) {
      deleteById(id);
      return null;
    }
    return stored == null ? null : new MapSession(stored);
  }

  @Override
  public void deleteById(String id) {
    sessions.remove(id).await();
  }

  static MapSession read(byte[] bytes) throws IOException, ClassNotFoundException {
    try (var in = new ObjectInputStream(new ByteArrayInputStream(bytes))) {
      in.setObjectInputFilter(CLASSES);
      return (MapSession) in.readObject();
    }
  }
}
