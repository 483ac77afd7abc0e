package dev.balsa.server.state.apply;

import dev.balsa.api.Member;
import java.util.List;

/**
 * A member in the replicated member list.
 *
 * @param name empty until the member has started for the first time and published its name
 * @param learner whether it receives the log without a vote
 */
public record MemberInfo(
    long id, String name, List<String> peerUrls, List<String> clientUrls, boolean learner) {

  public MemberInfo {
    peerUrls = List.copyOf(peerUrls);
    clientUrls = List.copyOf(clientUrls);
  }

  /** Whether the member has ever started and published its name. */
  public boolean isStarted() {
    return !name.isEmpty();
  }

  /** The member in a message: its id, and its name or else its peer URLs. */
  public String label() {
    return Long.toHexString(id) + " (" + (isStarted() ? name : String.join(",", peerUrls)) + ")";
  }

  MemberInfo withPeerUrls(List<String> urls) {
    return new MemberInfo(id, name, urls, clientUrls, learner);
  }

  MemberInfo withLearner(boolean next) {
    return new MemberInfo(id, name, peerUrls, clientUrls, next);
  }

  /** Converts the member to its protobuf form in the API. */
  public Member toWire() {
    return Member.newBuilder()
        .setID(id)
        .setName(name)
        .addAllPeerURLs(peerUrls)
        .addAllClientURLs(clientUrls)
        .setIsLearner(learner)
        .build();
  }

  /** Converts several members. */
  public static List<Member> toWire(List<MemberInfo> members) {
    return members.stream().map(MemberInfo::toWire).toList();
  }

  /** Converts members back from {@link #toWire(List)}. */
  public static List<MemberInfo> fromWire(List<Member> members) {
    return members.stream()
        .map(
            member ->
                new MemberInfo(
                    member.getID(),
                    member.getName(),
                    member.getPeerURLsList(),
                    member.getClientURLsList(),
                    member.getIsLearner()))
        .toList();
  }
}
