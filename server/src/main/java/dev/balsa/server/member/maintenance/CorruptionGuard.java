package dev.balsa.server.member.maintenance;

import dev.balsa.api.AlarmRequest;
import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Caller;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Compares the members' data at the current revision, and raises the alarm CORRUPT for members
 * whose data differ, unless {@link MinorityRepair} can have them rebuilt.
 *
 * <pre>
 *   leader, every --corrupt-check-time:
 *     hash its own key space at the current revision R          background thread, reads everything
 *     request the hash at R from all other members              they do the same
 *     confirm its leadership (a linearizable read), hash again
 *     a hash differs for the same revisions: propose an alarm with the member's id
 * </pre>
 *
 * <p>Hashes are only comparable if they were taken at the same revision and after the same
 * compaction (see {@link HashKv}). The rules are etcd's: {@code server/etcdserver/corrupt.go}.
 */
final class CorruptionGuard extends LeaderCheckTask {

  private static final Log LOG = Log.of(CorruptionGuard.class);

  private final MinorityRepair repair = new MinorityRepair(this);

  CorruptionGuard(MemberApi memberApi, PeerLink peers, long intervalNanos, long nowNanos) {
    super(memberApi, peers, intervalNanos, nowNanos);
  }

  @Override
  boolean isNeeded() {
    return memberApi.cluster().members().size() > 1;
  }

  @Override
  void begin() {
    hash(memberApi.reads().view(), this::queryPeers);
  }

  private void queryPeers(HashKv mine) {
    PeerHashRound.ask(
        peers,
        memberApi.cluster(),
        mine.hashRevision(),
        others ->
            memberApi
                .reads()
                .linearize(
                    ReadReply.of(
                        view -> hash(view, later -> conclude(mine, later, others)),
                        error -> giveUp(error.text()))));
  }

  /** Hashes the whole key space on a background thread. */
  private void hash(View view, Consumer<HashKv> next) {
    boolean taken =
        memberApi
            .background()
            .execute(
                () -> {
                  HashKv hash;
                  try {
                    hash = view.hashKv(0);
                  } catch (MvccException e) {
                    giveUp(e.getMessage());
                    return;
                  }
                  next.accept(hash);
                });
    if (!taken) {
      giveUp("too many background tasks");
    }
  }

  private void giveUp(String why) {
    LOG.warn("failed to check the hashes of the members; will retry", "error", why);
    ended();
  }

  private void conclude(HashKv mine, HashKv later, Map<Long, HashKv> others) {
    SortedSet<Long> accused = corrupt(memberApi.cluster().memberId(), mine, later, others);
    for (long id : repair.alarmsFor(accused, mine, others)) {
      Alarm alarm = new Alarm(id, Alarm.CORRUPT);
      if (!memberApi.cluster().alarms().contains(alarm)) {
        raise(memberApi, id);
      }
    }
    LOG.info(
        "finished corruption check",
        "number-of-peers-checked",
        others.size(),
        "revision",
        mine.hashRevision());
    ended();
  }

  /**
   * The members with corrupt data, determined from the hashes of the leader and the other members.
   */
  static SortedSet<Long> corrupt(long self, HashKv mine, HashKv later, Map<Long, HashKv> others) {
    TreeSet<Long> corrupt = new TreeSet<>(Long::compareUnsigned);
    if (later.hashRevision() == mine.hashRevision()
        && later.compactRevision() == mine.compactRevision()
        && later.hash() != mine.hash()) {
      LOG.warn("found hash mismatch", "revision", mine.hashRevision());
      corrupt.add(self);
    }
    others.forEach(
        (id, hash) -> {
          if (hash.currentRevision() > later.currentRevision()) {
            warn("revision from follower must be less than or equal to leader's", id, mine, hash);
            corrupt.add(id);
          } else if (hash.compactRevision() > later.compactRevision()) {
            warn("compact revision must be less than or equal to leader's", id, mine, hash);
            corrupt.add(id);
          } else if (differ(mine, hash)) {
            warn("same compact revision then hashes must match", id, mine, hash);
            corrupt.add(id);
          }
        });
    return corrupt;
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

  /** Proposes the alarm for a member. */
  static void raise(MemberApi memberApi, long id) {
    LOG.error(
        "a member's data differ from the others'; raising the CORRUPT alarm, which stops writes until it is disarmed or the member is replaced (balsactl member rebuild)",
        "member-id",
        Long.toHexString(id));
    memberApi
        .writes()
        .propose(
            CommandKind.ALARM,
            new Alarm(id, Alarm.CORRUPT).request(AlarmRequest.AlarmAction.ACTIVATE),
            Caller.SERVER,
            outcome -> {
              if (outcome instanceof CommandOutcome.Failed failed) {
                LOG.warn("failed to raise an alarm; will retry", "error", failed.error().text());
              }
            });
  }
}
