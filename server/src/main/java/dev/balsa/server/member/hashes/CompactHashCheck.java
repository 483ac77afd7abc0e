package dev.balsa.server.member.hashes;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;

/**
 * Compares the members' data at the last compacted revision.
 *
 * <pre>
 *   leader, every --compact-hash-check-time, once for each compaction:
 *     hash its own key space at the compacted revision R        background thread
 *     request the hash at R from all other members              they do the same
 *     a member compacted at another revision: not comparable, check again next time
 *     all equal: R is done
 *     else: HashCheckResponse
 * </pre>
 *
 * <p>{@link CorruptionGuard} checks the newest revision; this class checks an older one, so it
 * works for members that lag.
 */
public final class CompactHashCheck implements PeriodicTask {

  private static final Log LOG = Log.of(CompactHashCheck.class);

  private final MemberApi memberApi;
  private final PeerLink peers;
  private final HashCheckResponse response;

  /** The last compacted revision at which all members had equal data. */
  private volatile long checkedRevision;

  public CompactHashCheck(MemberApi memberApi, PeerLink peers) {
    this.memberApi = memberApi;
    this.peers = peers;
    response = new HashCheckResponse(memberApi, peers);
  }

  /** Whether there is anything to compare. */
  public boolean isNeeded() {
    return memberApi.cluster().members().size() > 1
        && memberApi.reads().view().compactRevision() > checkedRevision;
  }

  @Override
  public void run(TaskRun run) {
    View view = memberApi.reads().view();
    run.inBackground(memberApi.background(), () -> compare(run, view));
  }

  private void compare(TaskRun run, View view) {
    HashKv mine;
    try {
      mine = view.hashKv(view.compactRevision());
    } catch (MvccException e) {
      LOG.warn("failed to hash what is compacted; will retry", "error", e.getMessage());
      return;
    }
    PeerHashRound.ask(peers, memberApi, mine, run.awaiting(result -> conclude(run, mine, result)));
  }

  private void conclude(TaskRun run, HashKv mine, PeerHashRound.Result result) {
    response.actOn(run, result.tally());
    if (result.tally().isUnanimous()) {
      checkedRevision = mine.hashRevision();
      LOG.info(
          "finished compaction hash check",
          "number-of-peers-checked",
          result.others().size(),
          "revision",
          mine.hashRevision());
    }
  }
}
