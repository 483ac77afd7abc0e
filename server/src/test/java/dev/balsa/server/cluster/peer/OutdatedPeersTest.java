package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.raft.Members;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.member.ReleaseReport;
import dev.balsa.server.member.health.ClusterHealth;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.platform.env.Build;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.FormatProto.Release;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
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
  private static final String REMEDY = "upgrade them together, or first upgrade them to 0.3.0";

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

  /** Why a cluster of that format refuses a caller that supports format 4. */
  private static String reason(int format) {
    var cluster =
        new ClusterSnapshot(
            List.of(),
            List.of(),
            List.of(),
            null,
            Downgrade.NONE,
            false,
            AutopilotState.OFF,
            format);
    Metadata headers = handshake("4");
    return new OutdatedPeers(new InboundStreams())
        .reason(PeerHandshake.of(headers), headers, cluster);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void thePreviousReleaseIsAcceptedInEveryFormatThatItSupports(int format) {
    assertNull(reason(format));
  }

  @Test
  void thePreviousReleaseIsRefusedOnceTheClusterHasANewerFormat() {
    String reason = reason(5);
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
    assertTrue(end.getDescription().contains(REMEDY), end::toString);
    assertReportedAsTooOld(host);
  }

  private static void assertReportedAsTooOld(StubHost host) {
    var health = ClusterHealth.foundIn(host.health().toReport(any -> true).build(), CALLER);
    assertEquals(Condition.TOO_OLD, health.condition());
    assertTrue(health.detail().contains(REMEDY), health::toString);
  }

  @Test
  void release020IsRefusedByItsStatusUntilItComesBackAs030() throws Exception {
    StubHost host = new StubHost(HOST, CLUSTER);
    try (Running current = new Running(host, "0.4.0")) {
      try (Running old = new Running(new StubHost(CALLER, CLUSTER), "0.2.0")) {
        old.meet(current, () -> old.transport.refusal(HOST).contains(REMEDY));
        assertReportedAsTooOld(host);
        assertFalse(current.transport.isConnected(CALLER));
      }
      try (Running upgraded = new Running(new StubHost(CALLER, CLUSTER), "0.3.0")) {
        upgraded.meet(
            current,
            () -> {
              assertEquals("", upgraded.transport.refusal(HOST));
              return upgraded.host.statusCalls.get() > 0 && current.transport.isConnected(CALLER);
            });
        assertEquals(List.of(), host.health().toReport(any -> true).getFindingsList());
      }
    }
  }

  /** A member's transport with its peer port. */
  private static final class Running implements AutoCloseable {
    final Environment environment = new SystemEnvironment("test");
    final PeerTransport transport =
        new PeerTransport(new Metrics().network, environment, TIMING, done -> done.accept(true));
    final StubHost host;
    final PeerPort port;
    final URI url;

    Running(StubHost host, String version) throws IOException {
      this.host = host;
      Release release =
          Release.newBuilder().setName(new Build(version, "1a2b", "").label()).build();
      host.status = ReleaseReport.add(host.status, release);
      transport.join(host);
      var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
      port = PeerPort.open(List.of(address), List.of(), transport);
      url = URI.create("http://127.0.0.1:" + port.addresses().get(0).getPort());
    }

    /** Lets the two call each other until the condition holds. */
    void meet(Running other, BooleanSupplier condition) {
      List<Running> both = List.of(this, other);
      for (Running each : both) {
        each.host.members = List.of(info(), other.info());
        each.transport.setMembers(Members.ofVoters(CALLER, HOST));
      }
      Eventually.until(
          "the members",
          () -> {
            both.forEach(each -> each.transport.tick());
            return condition.getAsBoolean();
          });
    }

    private MemberInfo info() {
      return new MemberInfo(host.memberId(), "m", List.of(url.toString()), List.of(), false);
    }

    @Override
    public void close() {
      CloseSteps.runAll(port::close, transport::close, environment::close);
    }
  }

  /** Opens and ends a stream of messages on the host's peer port, and returns its status. */
  private static Status openStream(StubHost host, Metadata headers) throws Exception {
    try (Running called = new Running(host, "0.4.0")) {
      PeerEventLoops loops = called.transport.loops();
      ManagedChannel channel = loops.open(called.url, loops.copies(), 10_000);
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
