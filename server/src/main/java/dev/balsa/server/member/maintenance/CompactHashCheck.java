package dev.balsa.server.member.maintenance;

import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Compares the members' data at the last compacted revision, and raises the alarm CORRUPT for
 * members whose data differ from the majority, unless {@link MinorityRepair} can have them rebuilt.
 *
 * <pre>
 *   leader, every --compact-hash-check-time, once for each compaction:
 *     hash its own key space at the compacted revision R        background thread
 *     request the hash at R from all other members              they do the same
 *     a member compacted at another revision: not comparable, check again next time
 *     all equal: R is done
 *     else: alarm for each member outside the majority; without a majority for member 0, the cluster
 * </pre>
 *
 * <p>{@link CorruptionGuard} checks the newest revision and trusts the leader; this class checks an
 * older revision and trusts the majority. So it also detects a corrupt leader, and works for
 * members that lag. The rules are etcd's: {@code server/etcdserver/corrupt.go}.
 */
final class CompactHashCheck extends LeaderCheckTask {

  /** The member id of an alarm for the whole cluster, as in etcd. */
  static final long WHOLE_CLUSTER = 0;

  private static final Log LOG = Log.of(CompactHashCheck.class);

  private final MinorityRepair repair = new MinorityRepair(this);

  /** The last compacted revision at which all members had equal data. */
  private volatile long checkedRevision;

  CompactHashCheck(MemberApi memberApi, PeerLink peers, long intervalNanos, long nowNanos) {
    super(memberApi, peers, intervalNanos, nowNanos);
  }

  @Override
  boolean isNeeded() {
    return memberApi.cluster().members().size() > 1
        && memberApi.reads().view().compactRevision() > checkedRevision;
  }

  @Override
  void begin() {
    View view = memberApi.reads().view();
    if (!memberApi.background().execute(() -> compare(view))) {
      ended(); // the executor is full: try again next time
    }
  }

  private void compare(View view) {
    HashKv mine;
    try {
      mine = view.hashKv(view.compactRevision());
    } catch (MvccException e) {
      LOG.warn("failed to hash what is compacted; will retry", "error", e.getMessage());
      ended();
      return;
    }
    PeerHashRound.ask(
        peers,
        memberApi.cluster(),
        mine.hashRevision(),
        others -> {
          conclude(mine, others);
          ended();
        });
  }

  private void conclude(HashKv mine, Map<Long, HashKv> others) {
    int members = memberApi.cluster().members().size();
    Map<Integer, List<Long>> byHash = byHash(memberApi.cluster().memberId(), mine, others);
    int asked = byHash.values().stream().mapToInt(List::size).sum();
    if (byHash.size() == 1) {
      if (asked == members) {
        checkedRevision = mine.hashRevision();
        LOG.info(
            "finished compaction hash check",
            "number-of-peers-checked",
            others.size(),
            "revision",
            mine.hashRevision());
      }
      return;
    }
    LOG.error(
        "members have different data at a compacted revision",
        "revision",
        mine.hashRevision(),
        "members-by-hash",
        byHash);
    for (long id : repair.alarmsFor(outsideMajority(byHash, members), mine, others)) {
      if (!memberApi.cluster().alarms().contains(new Alarm(id, Alarm.CORRUPT))) {
        CorruptionGuard.raise(memberApi, id);
      }
    }
  }

  /**
   * Groups the members by hash, as far as they have compacted at the same revision as this member.
   */
  static Map<Integer, List<Long>> byHash(long self, HashKv mine, Map<Long, HashKv> others) {
    TreeMap<Integer, List<Long>> byHash = new TreeMap<>();
    byHash.computeIfAbsent(mine.hash(), hash -> new ArrayList<>()).add(self);
    others.forEach(
        (id, hash) -> {
          if (hash.compactRevision() == mine.compactRevision()
              && hash.hashRevision() == mine.hashRevision()) {
            byHash.computeIfAbsent(hash.hash(), any -> new ArrayList<>()).add(id);
          }
        });
    return byHash;
  }

  /**
   * The members whose hash differs from the majority of all members; the whole cluster if there is
   * no majority.
   */
  static List<Long> outsideMajority(Map<Integer, List<Long>> byHash, int members) {
    List<Long> outside = new ArrayList<>();
    boolean majority = false;
    for (List<Long> alike : byHash.values()) {
      if (alike.size() > members / 2) {
        majority = true;
      } else {
        outside.addAll(alike);
      }
    }
    return majority ? outside : List.of(WHOLE_CLUSTER);
  }
}
