package dev.balsa.server.cluster.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.MessageLite;
import dev.balsa.api.AuthEnableResponse;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.MoveMethods;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.StalenessBound;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.api.ZoneLabel;
import dev.balsa.mvcc.HashKv;
import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.api.wire.AuthWarning;
import dev.balsa.server.member.RaftExtensions;
import dev.balsa.server.member.ReleaseReport;
import dev.balsa.server.member.health.HealthField;
import dev.balsa.server.member.membership.AutopilotReport;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.command.FormatProto.Release;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import dev.balsa.server.state.command.InternalRaftRequest;
import dev.balsa.server.state.command.LeaseTimeProto.CheckpointExtension;
import dev.balsa.server.state.history.EntryClock;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The bytes of Balsa's additions to etcd's wire format. Released members and clients read them. */
class WireExtensionsTest {
  private static final StatusResponse EMPTY = StatusResponse.getDefaultInstance();
  private static final long HISTORY = 0x77;

  private static void assertBytes(String expected, byte[] actual) {
    assertEquals(expected.replace(" ", ""), HexFormat.of().formatHex(actual));
  }

  private static void assertBytes(String expected, MessageLite actual) {
    assertBytes(expected, actual.toByteArray());
  }

  @Test
  void noFieldCollidesWithAnotherOrWithOneOfEtcd() {
    Set<String> taken = new HashSet<>();
    for (WireExtension field : WireExtension.values()) {
      assertTrue(taken.add(field.carrier() + field.number()), field::name);
      Descriptor carrier =
          Optional.ofNullable(
                  RangeRequest.getDescriptor().getFile().findMessageTypeByName(field.carrier()))
              .orElseGet(
                  () ->
                      InternalRaftRequest.getDescriptor()
                          .getFile()
                          .findMessageTypeByName(field.carrier()));
      assertNull(carrier.findFieldByNumber(field.number()), field::name);
    }
  }

  @Test
  void everyFieldKeepsItsNumber() {
    assertEquals(
        List.of(
            1000, 1000, 1001, 1001, 1001, 1001, 1001, 1000, 1000, 1001, 1003, 1000, 1000, 1000,
            1000, 1010, 1011, 1012, 1064, 1066, 1066, 1066, 1000, 1000, 2041, 2042, 2043, 2044,
            2045, 2046, 2047),
        Arrays.stream(WireExtension.values()).map(WireExtension::number).toList());
    assertEquals(WireExtension.LEASE_PROGRESS.number(), CheckpointExtension.PROGRESS_FIELD_NUMBER);
  }

  @Test
  void theFieldsForClientsKeepTheirBytes() {
    RangeRequest.Builder range = RangeRequest.newBuilder();
    StalenessBound.set(range, Duration.ofNanos(9));
    StalenessBound.set(range, Duration.ofNanos(300));
    assertBytes("c03e ac02", range.build());
    assertEquals(300, StalenessBound.nanosOf(range.build()));

    AuthEnableResponse enabled = AuthWarning.add(AuthEnableResponse.getDefaultInstance(), "w");
    assertBytes("c23e 01 77", enabled);
    assertEquals("w", AuthWarning.of(enabled));

    StatusResponse.Builder status = StatusResponse.newBuilder();
    MoveMethods.markUnfinished(status);
    ZoneLabel.add(status, "z");
    assertBytes("c23e 01 7a  c83e 01", status.build());
    assertEquals("z", ZoneLabel.of(status.build()));
    assertTrue(MoveMethods.isUnfinished(status.build()));
  }

  @Test
  void theStatusBetweenMembersKeepsItsBytes() {
    AutopilotReport autopilot = new AutopilotReport(3, "w", 5);
    Release release = Release.newBuilder().setSupportedFormat(2).build();
    HealthReport health = HealthReport.newBuilder().setAppliedIndex(7).build();
    StatusResponse status =
        ReleaseReport.add(HealthField.add(autopilot.addTo(EMPTY), health), release);
    assertBytes("903f 03  9a3f 01 77  a03f 05  c242 02 0802  d242 02 4007", status);
    assertEquals(Optional.of(autopilot), AutopilotReport.of(status));
    assertEquals(release, ReleaseReport.of(status));
    assertEquals(Optional.of(health), HealthField.of(status));
    assertBytes("d242 00", HealthField.REPORT_ONLY);
    assertTrue(HealthField.isReportOnly(HealthField.REPORT_ONLY));
  }

  @Test
  void hashesBetweenMembersKeepTheirBytes() {
    assertBytes(
        "08 beffffffffffffffff01",
        HashKVRequest.newBuilder().setRevision(WireExtension.COMPARE_REVISION).build());
    List<HashKVResponse> sent = new ArrayList<>();
    @SuppressWarnings("unchecked") // a stand-in has no type argument
    StreamObserver<HashKVResponse> call =
        StandIn.of(
            StreamObserver.class,
            (method, arguments) ->
                method.equals("onNext") && sent.add((HashKVResponse) arguments[0]));
    HashCodec.replyTo(call).hash(new HashKv(0, 0, 0, 0), true);
    HashCodec.replyTo(call).hash(new HashKv(0, 0, 0, 0), false);
    assertBytes("0a00 d042 01", sent.get(0));
    assertBytes("0a00 d042 00", sent.get(1));
  }

  @Test
  void entriesKeepTheirBytes() {
    byte[] none = {};
    assertBytes(
        "e27f 02 0802  a206 02 0801  b251 00  ea7f 00",
        CommandCodec.encode(1, CommandKind.RAISE_FORMAT, ClusterFormat.command(2)));
    assertBytes(
        "ea7f 00  a206 02 0801  b251 00", CommandCodec.encode(1, CommandKind.AUTOPILOT, none));
    assertBytes(
        "f27f 00  a206 02 0801  b251 00", CommandCodec.encode(1, CommandKind.FINISH_MOVE, none));
    Clock clock = StandIn.of(Clock.class, (method, arguments) -> 5_000L);
    assertBytes("0801 fd7f 05000000", new EntryClock(clock, true).timed(new byte[] {8, 1}, 1));
    assertEquals(0xa0b5e7_0000000001L, MemberIds.ofObserver(1));
  }

  /** From member 1 to member 2; the fields are term, log term, index, commit, reject and hint. */
  private static void assertMessage(String type, String fields, Message message) {
    assertBytes(
        "08%s 110100000000000000 190200000000000000 %s 510000000000000000".formatted(type, fields),
        MessageCodec.encode(message));
  }

  private static Message message(MessageType type, long rejectHint) {
    return new Message(type, 1, 2, 3, 0, 0, List.of(), 0, false, rejectHint, 0, null);
  }

  @Test
  void raftMessagesKeepTheirSecondMeanings() {
    Message reply =
        RaftExtensions.stamp(message(MessageType.HEARTBEAT_REPLY, 0), HISTORY, 9, false);
    assertMessage("04", "2003 2800 3000 3809 4000 4877", reply);
    assertEquals(HISTORY, RaftExtensions.historyIdIn(reply));

    Message hint = RaftExtensions.stamp(message(MessageType.APPEND_REPLY, 5), HISTORY, 0, false);
    assertMessage("02", "2003 2800 3000 3800 4000 4805", hint);

    Message snapshot = RaftExtensions.stamp(message(MessageType.SNAPSHOT, 0), HISTORY, 0, true);
    assertMessage("09", "2003 2800 3000 3800 4001 4877", snapshot);
    assertTrue(RaftExtensions.isDisputed(snapshot));

    Message notification = RaftExtensions.notification(1, 2, HISTORY, 8);
    assertMessage("04", "2000 2800 3008 3800 4001 4877", notification);
    assertTrue(RaftExtensions.isNotification(notification));
  }
}
