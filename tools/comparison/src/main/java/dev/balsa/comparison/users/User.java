package dev.balsa.comparison.users;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** A record of six fields. Each has strings of its own, as after decoding. */
public record User(String id, String tenant, String email, String role, long created, int logins) {

  /** The number of tenants among which the users are spread. */
  public static final int TENANTS = 50;

  /** For the clients that store users, so that a busy machine only makes a load slow. */
  public static final Duration LOAD_TIMEOUT = Duration.ofMinutes(2);

  private static final int BATCH = 10_000;

  /** Returns a version of the user with this number. */
  public static User of(int number, int logins) {
    long created = 1_800_000_000_000L + number * 7_919L % 1_000_003 * 1_000;
    String email = "person" + number + "@example.com";
    return new User(id(number), tenant(number), email, "role-" + number % 7, created, logins);
  }

  /** Returns the ID of a user. Neighbouring numbers have distant IDs. */
  public static String id(int number) {
    return "user-" + Long.toHexString(number * 0x9e3779b97f4a7c15L);
  }

  /** Returns the tenant of a user. */
  public static String tenant(int number) {
    return "tenant-" + number % TENANTS;
  }

  /** Creates users in batches, by their IDs. */
  public static void create(int count, Consumer<Map<String, User>> store) {
    for (int first = 0; first < count; first += BATCH) {
      Map<String, User> batch = new HashMap<>();
      for (int number = first; number < Math.min(count, first + BATCH); number++) {
        User user = of(number, number % 100);
        batch.put(user.id(), user);
      }
      store.accept(batch);
    }
  }
}
