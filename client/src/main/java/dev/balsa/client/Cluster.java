package dev.balsa.client;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberAddResponse;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.MemberUpdateRequest;
import dev.balsa.api.ObserverMethods;
import dev.balsa.client.engine.call.RetrySafety;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Manages the members of the cluster. Thread-safe. */
public final class Cluster {

  private final Calls calls;

  Cluster(Calls calls) {
    this.calls = calls;
  }

  /** Returns all members, as a linearizable read. */
  public Reply<List<MemberInfo>> members() {
    return calls.unary(
        ClusterGrpc.getMemberListMethod(),
        MemberListRequest.newBuilder().setLinearizable(true).build(),
        RetrySafety.READ,
        response -> infos(response.getMembersList()));
  }

  /** Adds a voting member and returns it. Start it afterwards. */
  public Reply<MemberInfo> add(String... peerUrls) {
    return add(ClusterGrpc.getMemberAddMethod(), false, peerUrls);
  }

  /** Adds a learner: a member that does not vote until it is promoted. */
  public Reply<MemberInfo> addLearner(String... peerUrls) {
    return add(ClusterGrpc.getMemberAddMethod(), true, peerUrls);
  }

  /**
   * Adds an observer: a member that serves clients and does not vote. A cluster of Balsa members
   * may have any number of observers; for etcd and older members, this adds a learner.
   */
  public Reply<MemberInfo> addObserver(String... peerUrls) {
    return (Reply<MemberInfo>)
        add(ObserverMethods.getMemberAddMethod(), true, peerUrls)
            .exceptionallyCompose(
                refusal ->
                    Status.fromThrowable(refusal).getCode() == Status.Code.UNIMPLEMENTED
                        ? addLearner(peerUrls)
                        : CompletableFuture.failedFuture(refusal));
  }

  private Reply<MemberInfo> add(
      MethodDescriptor<MemberAddRequest, MemberAddResponse> method,
      boolean learner,
      String... peerUrls) {
    return calls.unary(
        method,
        MemberAddRequest.newBuilder()
            .addAllPeerURLs(List.of(peerUrls))
            .setIsLearner(learner)
            .build(),
        RetrySafety.ONCE,
        response -> info(response.getMember()));
  }

  /** Removes a member and returns the remaining ones. */
  public Reply<List<MemberInfo>> remove(long id) {
    return calls.unary(
        ClusterGrpc.getMemberRemoveMethod(),
        MemberRemoveRequest.newBuilder().setID(id).build(),
        RetrySafety.ONCE,
        response -> infos(response.getMembersList()));
  }

  /** Changes the peer URLs of a member and returns all members. */
  public Reply<List<MemberInfo>> update(long id, String... peerUrls) {
    return calls.unary(
        ClusterGrpc.getMemberUpdateMethod(),
        MemberUpdateRequest.newBuilder().setID(id).addAllPeerURLs(List.of(peerUrls)).build(),
        RetrySafety.IDEMPOTENT,
        response -> infos(response.getMembersList()));
  }

  /** Promotes a learner to a voting member and returns all members. */
  public Reply<List<MemberInfo>> promote(long id) {
    return calls.unary(
        ClusterGrpc.getMemberPromoteMethod(),
        MemberPromoteRequest.newBuilder().setID(id).build(),
        RetrySafety.ONCE,
        response -> infos(response.getMembersList()));
  }

  private static List<MemberInfo> infos(List<Member> members) {
    return members.stream().map(Cluster::info).toList();
  }

  private static MemberInfo info(Member member) {
    return new MemberInfo(
        member.getID(),
        member.getName(),
        List.copyOf(member.getPeerURLsList()),
        List.copyOf(member.getClientURLsList()),
        member.getIsLearner());
  }
}
