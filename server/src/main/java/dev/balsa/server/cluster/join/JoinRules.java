package dev.balsa.server.cluster.join;

import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;

/**
 * The rules on which safety rests. The simulator replaces them with wrong ones, to show that its
 * checkers notice.
 */
public interface JoinRules {

  /** The rules of the product. */
  JoinRules SAFE = new JoinRules() {};

  /** Whether enough addresses answer to found a cluster: all, since a silent one may have data. */
  default boolean allAnswered(int answered, int addresses) {
    return answered == addresses;
  }

  /**
   * The ID under which an empty member joins: always a new one, since it has forgotten the votes
   * and acknowledgements of any earlier one.
   *
   * @param drawn a new random ID
   * @param members the members of the cluster
   */
  default long applicantId(long drawn, String name, List<MemberInfo> members) {
    return drawn;
  }

  /** Whether two running members have one cluster ID, but separate logs. */
  default boolean areTwins(JoinProto.Report one, JoinProto.Report other) {
    return TwinPolicy.areTwins(one, other);
  }
}
