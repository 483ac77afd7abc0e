package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import dev.balsa.raft.node.RequestSource;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

/**
 * Lets equal log-ins that wait on one connection share one bcrypt comparison. etcd's clients log in
 * once for each call and stream that finds its token stale, so hundreds arrive after a restart.
 * Connections share nothing, or the time of an answer would confirm a guess for free. Thread-safe.
 */
final class PasswordChecks {
  private record Attempt(RequestSource connection, String password, ByteString hash) {}

  /** Weak, so that nothing stays of cancelled calls. Guarded by this. */
  private final Map<Attempt, WeakReference<Check>> pending = new WeakHashMap<>();

  private final BiPredicate<String, ByteString> comparison;

  PasswordChecks(BiPredicate<String, ByteString> comparison) {
    this.comparison = comparison;
  }

  /** The check of a password, which is to be run on a background thread. */
  synchronized BooleanSupplier of(RequestSource connection, String password, ByteString hash) {
    Attempt attempt = new Attempt(connection, password, hash);
    WeakReference<Check> known = pending.get(attempt);
    Check check = known == null ? null : known.get();
    if (check == null) {
      check = new Check(attempt);
      pending.put(attempt, new WeakReference<>(check));
    }
    return check;
  }

  private synchronized void forget(Attempt attempt) {
    pending.remove(attempt);
  }

  private final class Check implements BooleanSupplier {
    private final Attempt attempt;

    /** Null until the comparison has run. */
    private Boolean matches;

    Check(Attempt attempt) {
      this.attempt = attempt;
    }

    @Override
    public synchronized boolean getAsBoolean() {
      if (matches == null) {
        matches = comparison.test(attempt.password(), attempt.hash());
        forget(attempt);
      }
      return matches;
    }
  }
}
