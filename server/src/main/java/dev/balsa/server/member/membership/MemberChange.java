package dev.balsa.server.member.membership;

import java.util.List;

/** A membership change requested by a client or by a member. */
public sealed interface MemberChange {

  /**
   * Adds a member.
   *
   * @param peerUrls already validated
   * @param learner whether it receives the log without a vote
   * @param observer whether it stays a learner; observers do not count towards the limit of
   *     learners
   */
  record Add(List<String> peerUrls, boolean learner, boolean observer) implements MemberChange {
    public Add(List<String> peerUrls, boolean learner) {
      this(peerUrls, learner, false);
    }

    public Add {
      peerUrls = peerUrls.stream().sorted().toList();
    }
  }

  /**
   * Adds an observer to a self-managing cluster; may be repeated. A member that has the same name
   * or peer URL is replaced unless it responds.
   *
   * @param memberId random, see {@link dev.balsa.server.state.apply.MemberIds#ofObserver}
   * @param ephemeral whether its data end with its process
   */
  record Admit(long memberId, String name, List<String> peerUrls, String zone, boolean ephemeral)
      implements MemberChange {
    public Admit {
      if (memberId == 0) {
        throw new IllegalArgumentException("a member's ID must not be 0");
      }
      peerUrls = peerUrls.stream().sorted().toList();
    }
  }

  /**
   * Changes the peer URLs of a member of a self-managing cluster, even to those that another member
   * had last.
   */
  record Relocate(long memberId, List<String> peerUrls) implements MemberChange {
    public Relocate {
      if (memberId == 0) {
        throw new IllegalArgumentException("a member's ID must not be 0");
      }
      peerUrls = peerUrls.stream().sorted().toList();
    }
  }

  /** Removes a member. */
  record Remove(long memberId) implements MemberChange {}

  /**
   * Changes a member's peer URLs.
   *
   * @param peerUrls already validated
   */
  record Update(long memberId, List<String> peerUrls) implements MemberChange {
    public Update {
      peerUrls = List.copyOf(peerUrls);
    }
  }

  /**
   * Promotes a learner to voter.
   *
   * @param token the client's token, for a leader that checks it; empty for none
   */
  record Promote(long memberId, String token) implements MemberChange {
    public Promote(long memberId) {
      this(memberId, "");
    }

    /** Omits the token, which is secret. */
    @Override
    public String toString() {
      return "Promote[memberId=" + memberId + "]";
    }
  }
}
