package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RecordedEvent;
import dev.balsa.jepsen.history.RecordedMessage;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.history.StateReading;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Facts about single revisions, collected before the search. They determine which of many
 * operations of unknown outcome may have created a revision that no answer claims.
 *
 * <p>Facts from linearizable answers are binding: every order must agree with them. Facts from
 * watchers and final readings are binding, too, while the search is for an order that also explains
 * those.
 */
final class Evidence {

  private final Map<Long, List<KeyVersion>> binding = new HashMap<>();

  /** For each key and modification revision, the last revision at which it was still unchanged. */
  private final Map<String, TreeMap<Long, Long>> unchanged = new HashMap<>();

  /** Null if a watch may have skipped a change. */
  private WatchReports reports;

  private LeaseLives lives;

  /** Null if a lease may expire at any time. */
  private FirstSeen firstSeen;

  /** Collects the facts from linearizable answers. */
  Evidence(Problem problem) {
    for (Operation op : problem.settled()) {
      if (op.reply() != null) {
        observe(op.request(), op.reply(), op.reply());
      }
    }
  }

  /**
   * @param whole the answer that {@code reply} is part of
   */
  private void observe(Request request, RecordedReply reply, RecordedReply whole) {
    long revision = whole.revision();
    switch (reply) {
      case RecordedReply.Range response
          when request instanceof Request.Range range && !range.keysOnly() -> {
        // A transaction may change a key after it has read it.
        long current = whole.madeRevision() ? revision - 1 : revision;
        long at = range.revision() > 0 ? range.revision() : current;
        response.kvs().forEach(kv -> observe(kv, at));
      }
      case RecordedReply.Put(_, var prev) when prev != null -> observe(prev, revision - 1);
      case RecordedReply.Delete(_, _, var prevs) -> prevs.forEach(kv -> observe(kv, revision - 1));
      case RecordedReply.Txn(_, boolean succeeded, var replies)
          when request instanceof Request.Txn txn -> {
        List<Request> branch = succeeded ? txn.success() : txn.failure();
        for (int i = 0; i < Math.min(branch.size(), replies.size()); i++) {
          observe(branch.get(i), replies.get(i), whole);
        }
      }
      case RecordedReply.Range _,
          RecordedReply.Put _,
          RecordedReply.Txn _,
          RecordedReply.Compact _,
          RecordedReply.Grant _,
          RecordedReply.Revoke _,
          RecordedReply.KeepAlive _,
          RecordedReply.TimeToLive _ -> {}
    }
  }

  private void observe(KeyVersion kv, long at) {
    unchanged
        .computeIfAbsent(kv.key(), any -> new TreeMap<>())
        .merge(kv.modRevision(), at, Math::max);
    binding.computeIfAbsent(kv.modRevision(), any -> new ArrayList<>(1)).add(kv);
  }

  /**
   * Adds the lifetimes of leases.
   *
   * @param binding whether leases never expire early
   */
  void leasesOf(RunHistory history, boolean binding, CheckOptions options) {
    lives = new LeaseLives(history, options);
    firstSeen = binding ? new FirstSeen(history) : null;
  }

  /** Makes the facts from watchers and final readings binding, too. */
  void trustObservations(RunHistory history) {
    for (RecordedMessage message : history.messages()) {
      for (RecordedEvent event : message.events()) {
        observe(event.kv(), event.revision());
        if (event.prev() != null) {
          observe(event.prev(), event.revision() - 1);
        }
      }
    }
    for (StateReading reading : history.finals()) {
      reading.kvs().forEach(kv -> observe(kv, reading.revision()));
    }
  }

  /** Makes it binding that a watcher gets every event that it has asked for. */
  void trustWatches(RunHistory history) {
    reports = new WatchReports(history);
  }

  /** The revisions with certain facts. */
  Iterable<Long> revisions() {
    return binding.keySet();
  }

  /** The versions that were certainly written at a revision. */
  List<KeyVersion> at(long revision) {
    return binding.getOrDefault(revision, List.of());
  }

  /**
   * Whether the last execution, which created a revision, is consistent with the facts about that
   * revision.
   */
  boolean allows(Model model, List<String> changed) {
    long revision = model.revision();
    return at(revision).stream().allMatch(kv -> kv.equals(model.newest(kv.key())))
        && changed.stream().noneMatch(key -> isUnchanged(key, revision))
        && (reports == null || changed.stream().map(model::newest).noneMatch(reports::omit));
  }

  private boolean isUnchanged(String key, long revision) {
    TreeMap<Long, Long> versions = unchanged.get(key);
    Map.Entry<Long, Long> before = versions == null ? null : versions.lowerEntry(revision);
    return before != null && before.getValue() >= revision;
  }

  /**
   * How long a lease has been expired at a time, in nanoseconds; Long.MAX_VALUE if it should still
   * be alive or nothing is known.
   */
  long overFor(long lease, long time) {
    LeaseLives.Renewal last = lives == null ? null : lives.last(lease, time, Long.MAX_VALUE);
    return last == null || last.until() > time ? Long.MAX_VALUE : time - last.until();
  }

  /** Whether a lease may have expired at a revision. */
  boolean mayExpire(long lease, long revision) {
    return firstSeen == null || !lives.isEarly(lease, revision, firstSeen.of(revision));
  }
}
