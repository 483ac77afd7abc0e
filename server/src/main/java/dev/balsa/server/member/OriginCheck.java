package dev.balsa.server.member;

import dev.balsa.server.state.apply.MemberInfo;
import java.io.IOException;
import java.util.List;

/** Checks at the start whether a member's data belong to the intended cluster. */
@FunctionalInterface
public interface OriginCheck {

  /** Accepts everything, as etcd does. */
  OriginCheck NONE = origin -> {};

  /**
   * The origin of the data.
   *
   * @param members all members of that cluster, as far as the store has applied the log
   * @param justRestored whether the data were restored by a tool and no member has started with
   *     them yet
   * @param unused whether the member has founded the cluster alone, without a join list, and no
   *     client has ever written to it
   * @param logEnd the index of the log's last entry
   */
  record Origin(
      long clusterId, List<MemberInfo> members, boolean justRestored, boolean unused, long logEnd) {
    public Origin {
      members = List.copyOf(members);
    }
  }

  /**
   * Called before the member votes or serves clients.
   *
   * @throws IOException if the member must not start with these data
   */
  void check(Origin origin) throws IOException;
}
