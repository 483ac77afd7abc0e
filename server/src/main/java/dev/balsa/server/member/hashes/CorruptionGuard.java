package dev.balsa.server.member.hashes;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Compares the members' data at the current revision.
 *
 * <pre>
 *   leader, every --corrupt-check-time:
 *     hash its own key space at the current revision R          background thread, reads everything
 *     request the hash at R from all other members              they do the same
 *     confirm its leadership (a linearizable read), hash again
 *     a hash differs for the same revisions: HashCheckResponse
 * </pre>
 *
 * <p>Hashes are only comparable if they were taken at the same revision and after the same
 * compaction (see {@link HashKv}). The checks are etcd's: {@code server/etcdserver/corrupt.go}.
 */
public final class CorruptionGuard implements PeriodicTask {

  private static final Log LOG = Log.of(CorruptionGuard.class);

  private final MemberApi memberApi;
  private final PeerLink peers;
  private final HashCheckResponse response;

  public CorruptionGuard(MemberApi memberApi, PeerLink peers) {
    this.memberApi = memberApi;
    this.peers = peers;
    response = new HashCheckResponse(memberApi, peers);
  }

  /** Whether there is anything to compare. */
  public boolean isNeeded() {
    return memberApi.cluster().members().size() > 1;
  }

  @Override
  public void run(TaskRun run) {
    hash(
        run,
        memberApi.reads().view(),
        mine ->
            PeerHashRound.ask(
                peers, memberApi, mine, run.awaiting(result -> hashAgain(run, mine, result))));
  }

  private void hashAgain(TaskRun run, HashKv mine, PeerHashRound.Result result) {
    Consumer<Runnable> next = run.awaiting(Runnable::run);
    Consumer<HashKv> conclusion = later -> conclude(run, mine, later, result);
    memberApi
        .reads()
        .linearize(
            ReadReply.of(
                view -> next.accept(() -> hash(run, view, conclusion)),
                error -> next.accept(() -> giveUp(error.text()))));
  }

  /** Hashes the whole key space on a background thread. */
  private void hash(TaskRun run, View view, Consumer<HashKv> next) {
    Runnable work =
        () -> {
          try {
            next.accept(view.hashKv(0));
          } catch (MvccException e) {
            giveUp(e.getMessage());
          }
        };
    if (!run.inBackground(memberApi.background(), work)) {
      giveUp("too many background tasks");
    }
  }

  private static void giveUp(String why) {
    LOG.warn("failed to check the hashes of the members; will retry", "error", why);
  }

  private void conclude(TaskRun run, HashKv mine, HashKv later, PeerHashRound.Result result) {
    Map<Long, HashKv> others = result.others();
    response.actOn(
        run,
        result.tally().isolating(impossible(memberApi.cluster().memberId(), mine, later, others)));
    LOG.info(
        "finished corruption check",
        "number-of-peers-checked",
        others.size(),
        "revision",
        mine.hashRevision());
  }

  /** The members whose answers are impossible if the leader's data are right. */
  private static SortedSet<Long> impossible(
      long self, HashKv mine, HashKv later, Map<Long, HashKv> others) {
    TreeSet<Long> found = new TreeSet<>(Long::compareUnsigned);
    if (later.hashRevision() == mine.hashRevision()
        && later.compactRevision() == mine.compactRevision()
        && later.hash() != mine.hash()) {
      LOG.warn("found hash mismatch", "revision", mine.hashRevision());
      found.add(self);
    }
    others.forEach(
        (id, hash) -> {
          if (hash.currentRevision() > later.currentRevision()) {
            warn("revision from follower must be less than or equal to leader's", id, mine, hash);
            found.add(id);
          } else if (hash.compactRevision() > later.compactRevision()) {
            warn("compact revision must be less than or equal to leader's", id, mine, hash);
            found.add(id);
          } else if (differ(mine, hash)) {
            warn("same compact revision then hashes must match", id, mine, hash);
          }
        });
    return found;
  }

  /** Whether two hashes are comparable and differ. */
  static boolean differ(HashKv mine, HashKv hash) {
    return hash.hashRevision() == mine.hashRevision()
        && hash.compactRevision() == mine.compactRevision()
        && hash.hash() != mine.hash();
  }

  static void warn(String what, long id, HashKv mine, HashKv theirs) {
    LOG.warn(
        what,
        "revision",
        mine.hashRevision(),
        "leader-compact-revision",
        mine.compactRevision(),
        "leader-hash",
        Integer.toUnsignedLong(mine.hash()),
        "follower-compact-revision",
        theirs.compactRevision(),
        "follower-hash",
        Integer.toUnsignedLong(theirs.hash()),
        "follower-peer-id",
        Long.toHexString(id));
  }
}
