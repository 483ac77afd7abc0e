package dev.balsa.server.member.hashes;

import dev.balsa.api.WireExtension;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.damage.HashTally;
import dev.balsa.server.member.damage.Situation.Mode;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Carries out what {@link DamagePolicy} concludes from the leader's comparisons: asks members to
 * run their {@link SelfHashCheck}, and raises alarms. Used by one check at a time.
 */
final class HashCheckResponse {
  /** How long a member of a self-managing cluster may differ without an alarm. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** The pause before the comparison that settles a doubt. */
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final Log LOG = Log.of(HashCheckResponse.class);

  private final PeerLink peers;
  private final MemberApi memberApi;

  /** When each member that is still outside a majority was first seen there. */
  private final Map<Long, Long> suspectedNanos = new TreeMap<>();

  /** When a difference was last seen that has neither a majority nor its alarm yet. */
  private OptionalLong doubtedNanos = OptionalLong.empty();

  HashCheckResponse(MemberApi memberApi, PeerLink peers) {
    this.memberApi = memberApi;
    this.peers = peers;
  }

  void actOn(TaskRun run, HashTally tally) {
    ClusterView cluster = memberApi.cluster();
    Mode mode = Mode.of(cluster.autopilot());
    long nowNanos = run.nowNanos();
    List<Long> suspects = tally.differs() ? tally.outsiders() : List.of();
    suspectedNanos.keySet().retainAll(suspects);
    suspects.forEach(id -> suspectedNanos.putIfAbsent(id, nowNanos));
    if (tally.differs()) {
      LOG.error(
          "the members' hashes differ",
          "members-by-hash",
          tally.groups().stream().map(HashCheckResponse::hex).toList(),
          "independent",
          hex(tally.witnesses()));
      if (mode != Mode.MANUAL) {
        run.againWithin(GRACE_NANOS);
      }
    }
    List<Long> overdue =
        suspects.stream()
            .filter(id -> mode == Mode.MANUAL || nowNanos - suspectedNanos.get(id) >= GRACE_NANOS)
            .toList();
    DamagePolicy.toAsk(tally, cluster.alarms(), mode).forEach(this::ask);
    DamagePolicy.toRaise(tally, cluster.alarms(), overdue)
        .forEach(alarm -> CorruptAlarms.raise(memberApi, alarm));
    settleDoubt(run, tally, nowNanos);
  }

  private void settleDoubt(TaskRun run, HashTally tally, long nowNanos) {
    ClusterView cluster = memberApi.cluster();
    if (tally.hasMajority() || cluster.alarms().contains(DamagePolicy.TIE)) {
      doubtedNanos = OptionalLong.empty();
      return;
    }
    // An older doubt is from an earlier leadership, and an operator may have settled it since.
    boolean again = doubtedNanos.stream().anyMatch(then -> nowNanos - then < GRACE_NANOS);
    List<Long> connected =
        tally.voters().stream()
            .filter(id -> id == cluster.memberId() || peers.isConnected(id))
            .toList();
    if (DamagePolicy.declaresTie(tally, connected, again)) {
      CorruptAlarms.raise(memberApi, DamagePolicy.TIE);
    }
    if (tally.differs()) {
      doubtedNanos = OptionalLong.of(nowNanos);
      run.againWithin(RETRY_NANOS);
    } else {
      doubtedNanos = OptionalLong.empty();
    }
  }

  private static List<String> hex(List<Long> ids) {
    return ids.stream().map(Long::toHexString).toList();
  }

  private void ask(long id) {
    LOG.info(
        "asking a member to compare its data with the others'", "member-id", Long.toHexString(id));
    if (id == memberApi.cluster().memberId()) {
      memberApi.maintenance().damage().requestComparison();
    } else { // the next check shows whether the request has arrived
      peers.hashKv(id, WireExtension.COMPARE_REVISION, HashReply.of(hash -> {}, error -> {}));
    }
  }
}
