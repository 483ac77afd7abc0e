package dev.balsa.jepsen.live.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.jepsen.history.Request;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionTest {
  private static final int ETCD = 0;
  private static final int BALSA = 1;
  private static final long DEADLINE_MILLIS = 60_000;

  @Test
  void anEtcdMemberMayDropAProposal() throws IOException {
    Journal journal = put(ETCD, "raft proposal dropped");

    assertEquals(List.of(), journal.violations());
    assertEquals(1, journal.failures());
  }

  @Test
  void aProposalThatABalsaMemberDropsIsAViolation() throws IOException {
    assertEquals(
        List.of("an error that no fault explains: UNKNOWN: raft proposal dropped, from m1"),
        put(BALSA, "raft proposal dropped").violations());
  }

  @Test
  void anyOtherUnknownErrorOfAnEtcdMemberIsAViolation() throws IOException {
    assertEquals(
        List.of("an error that no fault explains: UNKNOWN: disk error, from m0"),
        put(ETCD, "disk error").violations());
  }

  /** Sends one put to a member that refuses it with this message. */
  private static Journal put(int member, String refusal) throws IOException {
    Server server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(
                new KVGrpc.KVImplBase() {
                  @Override
                  public void put(PutRequest request, StreamObserver<PutResponse> response) {
                    response.onError(Status.UNKNOWN.withDescription(refusal).asException());
                  }
                })
            .build()
            .start();
    String address = "127.0.0.1:" + server.getPort();
    try (LiveConnections connections =
        new LiveConnections(
            List.of(address, address), InsecureChannelCredentials.create(), i -> i == ETCD)) {
      Journal journal = new Journal();
      new Session(0, connections, journal, DEADLINE_MILLIS).ask(member, Request.Put.of("k", "v"));
      return journal;
    } finally {
      server.shutdownNow();
    }
  }
}
