package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import dev.balsa.api.User;
import dev.balsa.server.state.auth.AuthSnapshot;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The results of recent bcrypt comparisons, as keyed hashes of the passwords. Wrong passwords have
 * their own room and evict nothing. {@link PasswordChecks} limits the rate of misses. Not
 * thread-safe.
 */
final class PasswordCache {

  /** Counted from the comparison; a hit does not prolong it. */
  static final Duration TTL = Duration.ofMinutes(20);

  static final int MAX_ACCOUNTS = 16_384;
  static final int MAX_WRONG_ACCOUNTS = 1_024;
  static final int MAX_WRONG_PER_ACCOUNT = 8;

  /** A user with one stored hash. A change of the password makes it another account. */
  record Account(String user, ByteString hash) {
    boolean existsIn(AuthSnapshot users) {
      User stored = users.user(user);
      return users.isEnabled() && stored != null && stored.getPassword().equals(hash);
    }

    /** Omits secrets. */
    @Override
    public String toString() {
      return user;
    }
  }

  private record Result(List<byte[]> digests, long endNanos) {}

  private final boolean enabled;
  private final LongSupplier nanoTime;

  /** Oldest first. */
  private final Map<Account, Result> right = new LinkedHashMap<>();

  private final Map<Account, Result> wrong = new LinkedHashMap<>();

  PasswordCache(boolean enabled, LongSupplier nanoTime) {
    this.enabled = enabled;
    this.nanoTime = nanoTime;
  }

  /** Whether there is a result for any password of this account. */
  boolean knows(Account account) {
    return isFresh(right.get(account)) || isFresh(wrong.get(account));
  }

  boolean isRight(Account account, byte[] digest) {
    return contains(right.get(account), digest);
  }

  boolean isWrong(Account account, byte[] digest) {
    return contains(wrong.get(account), digest);
  }

  private boolean contains(Result result, byte[] digest) {
    return isFresh(result)
        && result.digests().stream().anyMatch(known -> MessageDigest.isEqual(known, digest));
  }

  private boolean isFresh(Result result) {
    return result != null && nanoTime.getAsLong() - result.endNanos() < 0;
  }

  /** Stores the result of a comparison. */
  void add(Account account, byte[] digest, boolean matches) {
    if (!enabled) {
      return;
    }
    long endNanos = nanoTime.getAsLong() + TTL.toNanos();
    if (matches) {
      right.remove(account);
      right.put(account, new Result(List.of(digest), endNanos));
      if (right.size() > MAX_ACCOUNTS) {
        right.remove(right.keySet().iterator().next());
      }
    } else if (wrong.size() < MAX_WRONG_ACCOUNTS || wrong.containsKey(account)) {
      List<byte[]> digests =
          wrong.computeIfAbsent(account, key -> new Result(new ArrayList<>(), endNanos)).digests();
      if (digests.size() < MAX_WRONG_PER_ACCOUNT) {
        digests.add(digest);
      }
    }
  }

  /** Removes the results that have expired, or whose account no longer exists. */
  void sweep(Predicate<Account> exists) {
    for (Map<Account, Result> results : List.of(right, wrong)) {
      results.entrySet().removeIf(each -> !isFresh(each.getValue()) || !exists.test(each.getKey()));
    }
  }
}
