package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.withRetries;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Member 2 joins a fixed cluster whose first member lags, as it does with a slow disk. Member 1
 * leads, and a stub stands in for member 0: it answers with an earlier member list.
 */
class LaggingMemberJoinTest extends ServerCluster {

  private volatile MemberListResponse earlierList;
  private Server laggingMember;

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder.set(ClusterSettings.MAX_LEARNERS, 2L);
  }

  @BeforeEach
  void startLeaderAndLaggingMember() throws IOException {
    start(1, config(1, "new", 1));
    add(0);
    ServerServiceDefinition members =
        ServerServiceDefinition.builder("balsa.Peer")
            .addMethod(
                ClusterGrpc.getMemberListMethod().toBuilder()
                    .setFullMethodName("balsa.Peer/Members")
                    .build(),
                ServerCalls.asyncUnaryCall(
                    (request, response) -> {
                      response.onNext(earlierList);
                      response.onCompleted();
                    }))
            .build();
    InetSocketAddress port = new InetSocketAddress(InetAddress.getLoopbackAddress(), peerPort(0));
    laggingMember = NettyServerBuilder.forAddress(port).addService(members).build().start();
  }

  @AfterEach
  void stopLaggingMember() throws InterruptedException {
    laggingMember.shutdownNow().awaitTermination();
  }

  private ClusterGrpc.ClusterBlockingStub leaderStub() {
    return ClusterGrpc.newBlockingStub(channel(1));
  }

  private long add(int i) {
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addPeerURLs(peerUrl(i)).setIsLearner(true).build();
    return withRetries(() -> leaderStub().memberAdd(request)).getMember().getID();
  }

  private void lagFromNowOn() {
    earlierList = leaderStub().memberList(MemberListRequest.getDefaultInstance());
  }

  private long join() throws IOException {
    start(2, config(2, "existing", 0, 1, 2));
    return status(2).getHeader().getMemberId();
  }

  @Test
  void aMemberJoinsAlthoughAnotherHasNotAppliedItsAddition() throws IOException {
    lagFromNowOn();
    assertEquals(add(2), join());
  }

  @Test
  void aMemberThatLostItsDataJoinsOnlyUnderANewId() throws IOException {
    long oldId = add(2);
    lagFromNowOn();
    join();
    stop(2);
    wipe("m2");
    IOException refusal = assertThrows(IOException.class, this::join);
    assertTrue(refusal.getMessage().endsWith("has already been bootstrapped"), refusal::getMessage);

    lagFromNowOn();
    MemberRemoveRequest removal = MemberRemoveRequest.newBuilder().setID(oldId).build();
    withRetries(() -> leaderStub().memberRemove(removal));
    assertEquals(add(2), join());
  }
}
