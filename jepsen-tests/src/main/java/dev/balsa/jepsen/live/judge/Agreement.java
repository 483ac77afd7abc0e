package dev.balsa.jepsen.live.judge;

import dev.balsa.api.HashKVResponse;
import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.StateReading;
import dev.balsa.jepsen.live.client.Admin;
import dev.balsa.jepsen.live.client.Journal;
import java.util.List;

/** Records the state of the members at rest for the checkers. */
public record Agreement(Admin admin, Journal journal) {
  private static final int MAX_REST_SECONDS = 60;
  private static final int POLL_MILLIS = 50;

  /** Waits until all of these members have applied the same entries; returns their revision. */
  public long awaitQuiescence(List<Integer> members) throws InterruptedException {
    String last = "";
    for (int i = 0; i < MAX_REST_SECONDS * 1_000 / POLL_MILLIS; i++) {
      try {
        long revision = admin.revision(members.get(0), false);
        boolean same = true;
        for (int member : members) {
          long local = admin.revision(member, true);
          same &= local == revision;
          last = "member " + member + " is at revision " + local + " of " + revision;
        }
        if (same) {
          return revision;
        }
      } catch (io.grpc.StatusRuntimeException e) {
        last = e.toString();
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new AssertionError(
        "the members did not converge within " + MAX_REST_SECONDS + " s: " + last);
  }

  /**
   * Records the content of each member at a revision that all have reached, and the history up to
   * it.
   *
   * @param from the first revision to record; earlier ones were checked before
   */
  public void record(List<Integer> members, long from, long revision) throws InterruptedException {
    HistoryRecorder recorder = journal.recorder();
    for (int member : members) {
      HashKVResponse hash = admin.hash(member, revision);
      long first = Math.max(from, hash.getCompactRevision() + 1);
      admin.recordHistory(member, first, revision, recorder);
      recorder.finalState(
          new StateReading(
              "m" + member,
              recorder.stamp(),
              revision,
              hash.getCompactRevision(),
              hash.getHash(),
              admin.contents(member, revision),
              null));
    }
  }

  /** Compares only the hashes of the members at a revision that all have reached. */
  public void compareHashes(List<Integer> members, long revision) throws InterruptedException {
    HashKVResponse first = admin.hash(members.get(0), revision);
    for (int member : members.subList(1, members.size())) {
      HashKVResponse hash = admin.hash(member, revision);
      if (first.getHash() != hash.getHash()
          || first.getCompactRevision() != hash.getCompactRevision()) {
        journal.violation(
            "at revision %d member %d hashes to %d (compacted: %d), member %d to %d (%d)"
                .formatted(
                    revision,
                    members.get(0),
                    first.getHash(),
                    first.getCompactRevision(),
                    member,
                    hash.getHash(),
                    hash.getCompactRevision()));
      }
    }
  }
}
