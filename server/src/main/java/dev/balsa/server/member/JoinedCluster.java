package dev.balsa.server.member;

import dev.balsa.server.state.apply.MemberInfo;
import java.util.List;

/**
 * The running cluster that a member joins at its first start.
 *
 * @param id its id
 * @param etcdRelease its release if it is etcd's; empty if it is Balsa's
 * @param members its members, which the log of the new one does not contain yet
 */
public record JoinedCluster(long id, String etcdRelease, List<MemberInfo> members) {

  public JoinedCluster {
    members = List.copyOf(members);
  }
}
