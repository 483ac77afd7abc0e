package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.ByteText;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Refusals;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.history.StateReading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks leases: one never expires early by the client's clock unless it was revoked, all its keys
 * are deleted in one revision, and it is gone eventually.
 */
final class LeaseJudge {

  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final RunHistory history;
  private final Timeline timeline;
  private final CheckOptions options;
  private final LeaseLives lives;
  private final List<Finding> findings = new ArrayList<>();

  private final FirstSeen firstSeen;

  private LeaseJudge(RunHistory history, Timeline timeline, CheckOptions options) {
    this.history = history;
    this.timeline = timeline;
    this.options = options;
    this.lives = new LeaseLives(history, options);
    this.firstSeen = new FirstSeen(history);
  }

  static List<Finding> check(RunHistory history, Timeline timeline, CheckOptions options) {
    LeaseJudge leases = new LeaseJudge(history, timeline, options);
    leases.expiries();
    leases.checkReplies();
    history.finals().forEach(leases::atRest);
    return leases.findings;
  }

  private void add(String promise, String explanation, Object... evidence) {
    if (findings.size() < options.maxFindings()) {
      findings.add(Finding.of(Checker.LEASE, promise, explanation, evidence));
    }
  }

  /** Checks keys that were deleted with their lease. */
  private void expiries() {
    for (Timeline.Expiry expiry : timeline.expiries) {
      long seen = firstSeen.of(expiry.revision());
      if (lives.isEarly(expiry.lease(), expiry.revision(), seen)
          && !mayBeDeletedByOthers(expiry, seen)) {
        early(
            expiry.lease(),
            lives.last(expiry.lease(), seen, expiry.revision()),
            "by "
                + seen
                + " its keys "
                + expiry.keys()
                + " were deleted at revision "
                + expiry.revision());
      }
    }
  }

  private void early(long lease, LeaseLives.Renewal renewal, String what, Object... evidence) {
    List<Object> all = new ArrayList<>(List.of(evidence));
    all.add(0, renewal.operation());
    String name = "lease " + Long.toHexString(lease);
    add(
        "a lease never ends before its time",
        name + " should have lived until at least " + renewal.until() + "; " + what,
        all.toArray());
  }

  /** Whether an operation of unknown outcome may have deleted them. */
  private boolean mayBeDeletedByOthers(Timeline.Expiry expiry, long seen) {
    return history.operations().stream()
        .anyMatch(
            op ->
                op.unknown()
                    && op.invoked() <= seen
                    && expiry.keys().stream()
                        .anyMatch(key -> ReplyFacts.mayDelete(op.request(), key)));
  }

  /** Checks answers that report a lease as gone or about to expire. */
  private void checkReplies() {
    for (Operation op : history.operations()) {
      switch (op.request()) {
        case Request.KeepAlive(long id) -> {
          if (op.reply() instanceof RecordedReply.KeepAlive(_, long ttl) && ttl <= 0) {
            gone(id, op);
          }
        }
        case Request.TimeToLive(long id, _) -> {
          if (op.reply() instanceof RecordedReply.TimeToLive(_, long ttl, _, _)) {
            if (ttl < 0) {
              gone(id, op);
            } else {
              early(id, op, ttl + 1, "that it has " + ttl + " s to live");
            }
          }
        }
        case Request.Put put -> {
          if (Refusals.LEASE_NOT_FOUND.equals(op.refusal())) {
            gone(put.lease(), op);
          }
        }
        case Request.Grant(_, long wanted) -> {
          if (op.reply() instanceof RecordedReply.Grant(_, _, long ttl) && ttl < wanted) {
            add(
                "a lease is granted for at least the time asked for",
                "a shorter TTL was granted",
                op);
          }
        }
        case Request.Range _,
            Request.Delete _,
            Request.Txn _,
            Request.Compact _,
            Request.Revoke _ -> {}
      }
    }
  }

  private void gone(long lease, Operation witness) {
    early(lease, witness, 0, "that it is gone");
  }

  /**
   * Checks an answer that implies that the lease expires within this many seconds. Only renewals
   * that had returned before count: others may have been executed later.
   */
  private void early(long lease, Operation witness, long withinSeconds, String what) {
    LeaseLives.Renewal renewal = lives.known(lease, witness.invoked());
    if (renewal != null
        && witness.returned() + withinSeconds * NANOS_PER_SECOND < renewal.until()
        && !lives.mayBeRevoked(lease, witness.returned())) {
      early(lease, renewal, "at " + witness.returned() + " a member says " + what, witness);
    }
  }

  private void atRest(StateReading reading) {
    if (reading.leases() != null) {
      for (KeyVersion kv : reading.kvs()) {
        if (kv.lease() != 0 && !reading.leases().contains(kv.lease())) {
          add(
              "the keys of a lease go with it",
              reading.member() + " has no such lease, but still " + kv);
        }
      }
    }
    for (Map.Entry<Long, String> left : leftOf(reading).entrySet()) {
      long over = lives.overBy(left.getKey(), options.leaseGoneAfterNanos());
      if (reading.time() > over) {
        add(
            "a lease goes in the end",
            "by %d lease %x should have expired; at %d %s still has %s"
                .formatted(over, left.getKey(), reading.time(), reading.member(), left.getValue()),
            lives.last(left.getKey(), Long.MAX_VALUE, Long.MAX_VALUE).operation());
      }
    }
  }

  private static Map<Long, String> leftOf(StateReading reading) {
    Map<Long, String> left = new TreeMap<>();
    if (reading.leases() != null) {
      reading.leases().forEach(lease -> left.put(lease, "it"));
    }
    for (KeyVersion kv : reading.kvs()) {
      if (kv.lease() != 0) {
        left.put(kv.lease(), "its key " + ByteText.quote(kv.key()));
      }
    }
    return left;
  }
}
