package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which releases a cluster refuses. */
class OutdatedPeersTest {

  private static final PeerTiming TIMING = PeerTiming.of(20_000_000L, 50, 5_000_000_000L);
  private static final long CLUSTER = 1;
  private static final long CALLER = 2;
  private static final long HOST = 3;

  /**
   * @param format the newest that the caller supports; null for a build that states none
   */
  private static Metadata handshake(String format) {
    Metadata headers = PeerHandshake.from(new StubHost(CALLER, CLUSTER), HOST).toMetadata();
    headers.discardAll(OutdatedPeers.FORMAT_KEY);
    if (format != null) {
      headers.put(OutdatedPeers.FORMAT_KEY, format);
    }
    return headers;
  }

  private static ClusterSnapshot cluster(int format) {
    return new ClusterSnapshot(
        List.of(), List.of(), List.of(), null, Downgrade.NONE, false, AutopilotState.OFF, format);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void thePreviousReleaseIsAcceptedInEveryFormatThatItSupports(int format) {
    assertNull(OutdatedPeers.reason(handshake("4"), cluster(format)));
  }

  @Test
  void thePreviousReleaseIsRefusedOnceTheClusterHasANewerFormat() {
    String reason = OutdatedPeers.reason(handshake("4"), cluster(5));
    assertTrue(reason.contains("supports cluster format 4, and the cluster uses 5"), reason);
  }

  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"2", "3"})
  void release010IsRefusedWithTheRemedyEvenIfItSupportsTheClustersFormat(String format)
      throws Exception {
    StubHost host = new StubHost(HOST, CLUSTER);
    host.members = List.of(new MemberInfo(CALLER, "b", List.of(), List.of(), false));
    assertEquals(ClusterFormat.FIRST, host.cluster().format());
    Status end = openStream(host, handshake(format));
    assertEquals(Status.Code.FAILED_PRECONDITION, end.getCode());
    String remedy = "upgrade them together, or first upgrade them to 0.2.0";
    assertTrue(end.getDescription().contains(remedy), end::toString);
    var health = ClusterHealth.foundIn(host.health().toReport(any -> true).build(), CALLER);
    assertEquals(Condition.TOO_OLD, health.condition());
    assertTrue(health.detail().contains(remedy), health::toString);
  }

  /** Opens and ends a stream of messages on the host's peer port, and returns its status. */
  private static Status openStream(StubHost host, Metadata headers) throws Exception {
    var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    try (Environment environment = new SystemEnvironment("test");
        PeerTransport transport =
            new PeerTransport(
                new Metrics().network, environment, TIMING, whenDone -> whenDone.accept(true));
        PeerPort port = PeerPort.open(List.of(address), List.of(), transport)) {
      transport.join(host);
      URI url = URI.create("http://127.0.0.1:" + port.addresses().get(0).getPort());
      ManagedChannel channel = transport.loops().open(url, transport.loops().copies(), 10_000);
      try {
        return end(channel.newCall(PeerMethods.MESSAGES, CallOptions.DEFAULT), headers);
      } finally {
        channel.shutdownNow();
      }
    }
  }

  private static <Q, A> Status end(ClientCall<Q, A> call, Metadata headers) throws Exception {
    CompletableFuture<Status> end = new CompletableFuture<>();
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            end.complete(status);
          }
        },
        headers);
    call.request(Integer.MAX_VALUE);
    call.halfClose();
    return end.get(60, TimeUnit.SECONDS);
  }

  @Test
  void anOldProcessWithTheIdOfAConnectedMemberDoesNotDiscreditIt() {
    StubHost host = new StubHost(3, 1);
    host.members = List.of(new MemberInfo(2, "b", List.of(), List.of(), false));
    InboundStreams streams = new InboundStreams();
    OutdatedPeers outdated = new OutdatedPeers(streams);
    streams.opened(2, true);
    outdated.refused(host, 2, "too old");
    assertFalse(outdated.contains(2));
    streams.ended(2, true);
    outdated.refused(host, 2, "too old");
    assertTrue(outdated.contains(2));
    outdated.accepted(host, 2);
    assertFalse(outdated.contains(2));
  }
}
