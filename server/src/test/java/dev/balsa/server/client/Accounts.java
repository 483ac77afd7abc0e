package dev.balsa.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.MapIndex;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import java.io.IOException;
import java.io.Writer;
import java.net.URLEncoder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/** The users of several tenants, and their API keys. */
final class Accounts implements AutoCloseable {

  record User(String tenant, String email, String name, long created) {}

  private final Gson gson = new Gson();
  private final Stm stm;
  private final SharedMap<String> emails;
  private final MapCache<User> cache;
  final SharedMap<User> users;
  final SharedMap<String> keys;
  final MapIndex<String, User> byTenant;

  Accounts(BalsaClient client) {
    stm = Stm.with(client);
    users = client.kv().map("users/", User.class);
    emails = client.kv().map("emails/", ValueCodec.text());
    keys = client.kv().map("keys/", ValueCodec.text()).expiringAfter(Duration.ofMinutes(30));
    cache = users.cache().await();
    byTenant = cache.index(User::tenant, MapIndex.descending(User::created));
  }

  String register(User user) {
    String id = UUID.randomUUID().toString();
    cache.awaitRevision(stm.commit(tx -> save(tx, id, user)).revision()).await();
    return id;
  }

  User changeEmail(String id, String email) {
    return stm.run(
        tx -> {
          User old = tx.get(users, id).orElseThrow();
          tx.delete(emails, emailId(old));
          return save(tx, id, new User(old.tenant(), email, old.name(), old.created()));
        });
  }

  private User save(Stm.Tx tx, String id, User user) {
    if (tx.get(emails, emailId(user)).isPresent()) {
      throw new IllegalStateException("the address is taken");
    }
    tx.put(emails, emailId(user), id);
    tx.put(users, id, user);
    return user;
  }

  /** Without the encoding, "a/b" and "c" would give the same ID as "a" and "b/c". */
  private static String emailId(User user) {
    return URLEncoder.encode(user.tenant(), UTF_8) + "/" + user.email().toLowerCase(Locale.ROOT);
  }

  /** The ETag is the revision of {@code users.getEntry(id)}. False means status 412. */
  boolean rename(String id, long ifMatch, String name) {
    User old = users.get(id).await().orElseThrow();
    User renamed = new User(old.tenant(), old.email(), name, old.created());
    return users.replace(id, ifMatch, renamed).await();
  }

  String issueKey(String userId) {
    String key = UUID.randomUUID().toString();
    keys.put(hash(key), userId).await();
    return key;
  }

  /** Returns the key's user. Each use gives the key another 30 minutes. */
  Optional<String> authenticate(String key) {
    String id = hash(key);
    return keys.touch(id).await() ? keys.get(id).await() : Optional.empty();
  }

  /** The store gets only a hash, because IDs appear in backups, the console and error messages. */
  static String hash(String key) {
    try {
      byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getBytes(UTF_8));
      return HexFormat.of().formatHex(digest);
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError("every JDK has SHA-256", e);
    }
  }

  /** Sends the IDs of a tenant's changed users as server-sent events, until a write fails. */
  MapFeed<User> events(String tenant, long lastEventId, Writer out) {
    return cache.feed(
        lastEventId,
        new MapFeed.Listener<>() {
          @Override
          public void changed(long revision, List<MapFeed.Change<User>> changes)
              throws IOException {
            List<String> ids =
                changes.stream()
                    .filter(it -> isOurs(it.before()) || isOurs(it.after()))
                    .map(MapFeed.Change::id)
                    .toList();
            if (!ids.isEmpty()) {
              send(revision, "changed", gson.toJson(ids));
            }
          }

          @Override
          public void reset(long revision) throws IOException {
            send(revision, "reset", "load the list again");
          }

          private boolean isOurs(Optional<User> user) {
            return user.isPresent() && user.get().tenant().equals(tenant);
          }

          private void send(long revision, String event, String data) throws IOException {
            out.write("id: " + revision + "\nevent: " + event + "\ndata: " + data + "\n\n");
            out.flush();
          }
        });
  }

  @Override
  public void close() {
    cache.close();
  }
}
