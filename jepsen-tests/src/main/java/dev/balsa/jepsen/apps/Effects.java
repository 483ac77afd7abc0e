package dev.balsa.jepsen.apps;

import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.UnavailableException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** Compares what the client says about writes with what they did, then or at any later time. */
final class Effects {

  private final AppRun run;

  // Only accessed by key.
  private final Map<String, BooleanSupplier> happened = new HashMap<>();
  private final Map<String, String> denied = new HashMap<>();
  private final Set<String> undecidedInBackup = new HashSet<>();

  Effects(AppRun run) {
    this.run = run;
  }

  /** Notes that the store shows a write. The first time decides whether a backup has it. */
  void happened(String write) {
    happened.merge(write, run.store.survives(), (first, now) -> first.getAsBoolean() ? first : now);
    check(write);
  }

  /**
   * Notes how a write has ended for the application.
   *
   * @param failure null if it has succeeded
   */
  void reported(String write, Throwable failure) {
    if (failure == null && !happened.containsKey(write)) {
      run.violated("write-lost", write + " has succeeded, but the store does not show it");
    } else if (rulesOutEffect(failure)) {
      denied(write, "has failed with " + failure);
    }
  }

  /** Whether a failure promises that its write has had no effect, and will have none. */
  static boolean rulesOutEffect(Throwable failure) {
    return failure instanceof UnavailableException
        || failure instanceof RetryLaterException
        || failure instanceof InvalidRequestException
        || failure instanceof NotAllowedException;
  }

  /** Notes that the client has said that a write had no effect. */
  void denied(String write, String how) {
    run.cluster.count("writes without effect");
    denied.put(write, how);
    check(write);
  }

  /**
   * Notes that a write was under way during the backup. A copy of the disks may have it in a log,
   * and commit it after the restore, whatever the history that was discarded has answered.
   */
  void spannedBackup(String write) {
    undecidedInBackup.add(write);
  }

  private void check(String write) {
    // A retry rightly finds no trace of an attempt that a restore has undone.
    boolean hasEffect = happened.containsKey(write) && happened.get(write).getAsBoolean();
    boolean decidedAnew = undecidedInBackup.contains(write) && run.store.isRestored();
    if (hasEffect && denied.containsKey(write) && !decidedAnew) {
      run.violated("no-effect", write + " took effect, but " + denied.get(write));
    }
  }
}
