package dev.balsa.spring.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.env.KeyClaims;
import dev.balsa.client.recipes.Stm;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import java.util.function.Consumer;
import org.springframework.session.MapSession;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;

/**
 * Keeps each session in one key, which expires with it. Only {@link #createSession} adds a session;
 * every other write needs a live one, so a request in flight cannot undo a logout. Thread-safe.
 *
 * <p>An ID is a credential, so the store has only its SHA-256 in hex: the key ends with that, and
 * the value is a serialized {@link MapSession} with that as its ID. Applications of 0.3.0 read and
 * write the same form.
 */
final class StoreSessionRepository implements SessionRepository<StoreSession> {

  private static final ValueCodec<byte[]> BYTES =
      ValueCodec.ofBytes(bytes -> bytes, bytes -> bytes);

  private static final System.Logger LOG = System.getLogger(StoreSessionRepository.class.getName());

  /** Holds bytes, because a map would leave the serializer's advice out of its errors. */
  private final SharedMap<byte[]> sessions;

  private final Stm stm;
  private final SessionSerializer serializer;
  private final SessionIdGenerator ids;
  private final Duration timeout;

  StoreSessionRepository(
      BalsaClient client,
      String prefix,
      SessionSerializer serializer,
      SessionIdGenerator ids,
      Duration timeout) {
    KeyClaims.requireSeparator("session store", prefix, "remove balsa.session.prefix");
    sessions = client.kv().map(prefix, BYTES);
    KeyClaims.of(client).reserve("the sessions", prefix, BYTES);
    stm = Stm.with(client);
    this.serializer = serializer;
    this.ids = ids;
    this.timeout = StoreSession.interval(timeout);
  }

  @Override
  public StoreSession createSession() {
    MapSession session = new MapSession(ids.generate());
    session.setMaxInactiveInterval(timeout);
    String hash = hash(session.getId());
    mapFor(session).put(hash, encode(session, hash)).await();
    return new StoreSession(session, serializer, this::moveToNewId);
  }

  @Override
  public StoreSession findById(String id) {
    Optional<byte[]> bytes = sessions.get(hash(id)).await();
    if (bytes.isEmpty()) {
      return null;
    }
    MapSession stored;
    try {
      stored = serializer.readSession(bytes.get());
    } catch (IOException | ClassNotFoundException | ClassCastException e) {
      // An error would lock the user out, even of the login page, until the session has expired.
      LOG.log(System.Logger.Level.WARNING, "ignores a session that does not fit the classes: " + e);
      return null;
    }
    if (stored.isExpired()) {
      deleteById(id); // or an instance whose clock is behind would still find it
      return null;
    }
    stored.setId(id);
    return new StoreSession(stored, serializer, this::moveToNewId);
  }

  @Override
  public void save(StoreSession session) {
    session.saveChanges(changes -> update(session.getId(), session.getId(), changes));
  }

  @Override
  public void deleteById(String id) {
    sessions.remove(hash(id)).await();
  }

  private String moveToNewId(String id) {
    String next = ids.generate();
    update(id, next, stored -> {});
    return next;
  }

  /** Does nothing if the session has ended, or if another request has changed its ID. */
  private void update(String id, String newId, Consumer<MapSession> changes) {
    String from = hash(id);
    String to = hash(newId);
    stm.execute(
        tx -> {
          MapSession stored = tx.get(sessions, from).map(this::decode).orElse(null);
          if (stored != null && !stored.isExpired()) {
            changes.accept(stored);
            tx.delete(sessions, from); // also so that the put keeps no time to live
            tx.put(mapFor(stored), to, encode(stored, to));
          }
        });
  }

  private SharedMap<byte[]> mapFor(MapSession session) {
    Duration interval = session.getMaxInactiveInterval();
    return interval.isPositive() ? sessions.expiringAfter(interval) : sessions;
  }

  private byte[] encode(MapSession session, String hash) {
    MapSession renamed = new MapSession(session);
    renamed.setId(hash);
    return serializer.write("a session", new MapSession(renamed)); // which forgets the original ID
  }

  private MapSession decode(byte[] bytes) {
    try {
      return serializer.readSession(bytes);
    } catch (IOException | ClassNotFoundException e) {
      throw new IllegalStateException(
          "cannot save a session to which another instance has added other classes: " + e, e);
    }
  }

  private static String hash(String id) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(id.getBytes(UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }
}
