package dev.balsa.server.member.maintenance;

import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.DamageMonitor;
import dev.balsa.server.member.HashReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.platform.logging.Log;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * The leader's response to differing hashes in a self-managing cluster: it asks the minority to run
 * its {@link SelfHashCheck}, and spares the cluster the alarm. Used by one check at a time.
 */
final class MinorityRepair {
  /** How long a member may differ without an alarm. An older release ignores the request. */
  private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final Log LOG = Log.of(MinorityRepair.class);

  private final LeaderCheckTask check;
  private final MemberApi memberApi;
  private final PeerLink peers;

  /** When each member that still differs was first asked. */
  private final Map<Long, Long> askedNanos = new TreeMap<>();

  MinorityRepair(LeaderCheckTask check) {
    this.check = check;
    this.memberApi = check.memberApi;
    this.peers = check.peers;
  }

  /**
   * Acts on a comparison, and returns the members that need an alarm.
   *
   * @param accused those that get one by etcd's rules
   */
  Collection<Long> alarmsFor(Collection<Long> accused, HashKv mine, Map<Long, HashKv> others) {
    long nowNanos = check.nowNanos();
    HashTally tally = HashTally.of(memberApi.cluster(), mine, others);
    if (!memberApi.cluster().autopilot().enabled()
        || tally.groups().size() == 1
        || (!tally.hasMajority() && tally.isComplete())) {
      askedNanos.clear();
      return accused;
    }
    List<Long> suspects = tally.outsiders();
    askedNanos.keySet().retainAll(suspects);
    for (long id : suspects) {
      askedNanos.putIfAbsent(id, nowNanos);
      ask(id);
    }
    check.checkAgainWithin(GRACE_NANOS);
    List<Long> overdue =
        suspects.stream().filter(id -> nowNanos - askedNanos.get(id) >= GRACE_NANOS).toList();
    return tally.hasMajority() || overdue.isEmpty() ? overdue : accused;
  }

  private void ask(long id) {
    LOG.warn(
        "the hashes differ; asking a member to compare its data with the majority's",
        "member-id",
        Long.toHexString(id));
    if (id == memberApi.cluster().memberId()) {
      memberApi.maintenance().damage().requestComparison();
    } else { // the next check shows whether the request has arrived
      peers.hashKv(id, DamageMonitor.COMPARE_REVISION, HashReply.of(hash -> {}, error -> {}));
    }
  }
}
