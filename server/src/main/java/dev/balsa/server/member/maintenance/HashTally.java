package dev.balsa.server.member.maintenance;

import dev.balsa.mvcc.HashKv;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The members of one comparison, grouped by their hash. Only voters make a majority: an observer's
 * data are often the copy of one voter's.
 */
record HashTally(List<List<Long>> groups, List<Long> voters) {

  /** Leaves out the members whose hash is not comparable with that of this one. */
  static HashTally of(ClusterView cluster, HashKv mine, Map<Long, HashKv> others) {
    return new HashTally(
        List.copyOf(CompactHashCheck.byHash(cluster.memberId(), mine, others).values()),
        cluster.members().stream().filter(each -> !each.learner()).map(MemberInfo::id).toList());
  }

  /** Whether a majority of the voters has one hash. */
  boolean hasMajority() {
    return groups.stream().anyMatch(this::isMajority);
  }

  /** Whether a majority of the voters has one hash, even without this member. */
  boolean hasMajorityWithout(long id) {
    return groups.stream()
        .anyMatch(group -> isMajority(group.stream().filter(each -> each != id).toList()));
  }

  private boolean isMajority(List<Long> group) {
    return group.stream().filter(voters::contains).count() > voters.size() / 2;
  }

  /** The members outside the majority; all of them if there is none. */
  List<Long> outsiders() {
    return groups.stream().filter(group -> !isMajority(group)).flatMap(Collection::stream).toList();
  }

  /** Whether every voter has given a comparable hash. */
  boolean isComplete() {
    return groups.stream().flatMap(Collection::stream).toList().containsAll(voters);
  }

  /**
   * Whether a member has to be rebuilt; empty if the tally cannot tell. A CORRUPT alarm goes only
   * with its member, and may be about more than the hash covers.
   */
  Optional<Boolean> condemns(long id, boolean hasAlarm) {
    if (hasMajorityWithout(id) && (hasAlarm || outsiders().contains(id))) {
      return Optional.of(true);
    }
    return hasMajority() && !hasAlarm ? Optional.of(false) : Optional.empty();
  }
}
