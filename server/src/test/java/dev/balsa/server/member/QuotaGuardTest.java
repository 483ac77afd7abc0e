package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmType;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.server.platform.env.StandIn;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.LogTap;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.wal.disk.MemoryDisk;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which requests are refused when space runs out; the same at 50 kB and at 100 GB. */
class QuotaGuardTest {

  private static final long MEMBER_ID = 7;
  private static final long GIB = 1L << 30;
  private static final long LATER_NANOS = 1_000_000_000L;

  private final ManualEnvironment environment = new ManualEnvironment(new MemoryDisk(), 1);
  private final List<byte[]> alarms = new ArrayList<>();
  private final List<CommandReply> replies = new ArrayList<>();
  private List<Alarm> active = List.of();
  private long sizeBytes;

  private final ClusterView cluster =
      StandIn.of(
          ClusterView.class,
          (method, arguments) -> {
            assertEquals("alarms", method);
            return active;
          });

  private final WriteApi writes =
      StandIn.of(
          WriteApi.class,
          (method, arguments) -> {
            assertEquals("propose", method);
            alarms.add((byte[]) arguments[1]);
            replies.add((CommandReply) arguments[3]);
            return null;
          });

  /** A store that reports the size that the test wants. */
  private Store store() {
    Backend large =
        StandIn.of(
            Backend.class,
            new MemoryBackend(),
            (method, arguments) -> method.equals("sizeBytes") ? sizeBytes : null);
    return Store.open(large, StoreConfig.DEFAULT);
  }

  private QuotaGuard guard(long quotaBytes) {
    return new QuotaGuard(store(), environment.clock(), MEMBER_ID, quotaBytes, false);
  }

  private void fillsExactly(long quotaBytes, long part) throws InvalidProtocolBufferException {
    QuotaGuard guard = guard(quotaBytes);
    sizeBytes = quotaBytes - 10 * part;
    for (int i = 1; i < 10; i++) {
      assertTrue(guard.admits(part, cluster, writes), "part " + i);
    }
    assertFalse(guard.admits(part, cluster, writes), "what would fill it to the last byte");
    assertTrue(guard.admits(part - 1, cluster, writes), "what leaves a byte");
    assertFalse(guard.admits(1, cluster, writes));
    assertTrue(guard.admits(0, cluster, writes), "deletions and compactions cost nothing");
    assertEquals(1, alarms.size(), "one alarm at a time");
    AlarmRequest alarm = AlarmRequest.parseFrom(alarms.get(0));
    assertEquals(AlarmType.NOSPACE, alarm.getAlarm());
    assertEquals(MEMBER_ID, alarm.getMemberID());
  }

  @Test
  void fiftyKilobytesAreFilledToTheByte() throws InvalidProtocolBufferException {
    fillsExactly(50_000, 500);
  }

  @Test
  void aHundredGigabytesAreFilledToTheByte() throws InvalidProtocolBufferException {
    fillsExactly(100 * GIB, 1 << 20);
  }

  @Test
  void freedSpaceIsNoticedSoonAndAnAlarmThatFailedIsRaisedAgain() {
    QuotaGuard guard = guard(100 * GIB);
    sizeBytes = 100 * GIB;
    assertFalse(guard.admits(1, cluster, writes));
    replies.get(0).done(new CommandOutcome.Failed(EtcdError.TIMEOUT));
    assertFalse(guard.admits(1, cluster, writes));
    assertEquals(2, alarms.size());
    sizeBytes = 40 * GIB;
    environment.advance(LATER_NANOS);
    assertTrue(guard.admits(GIB, cluster, writes));
  }

  @Test
  void aWriteRightAfterSpaceWasFreedAndTheAlarmDisarmedRaisesNoNewAlarm() {
    QuotaGuard guard = guard(GIB);
    sizeBytes = GIB;
    assertFalse(guard.admits(1, cluster, writes));
    replies.get(0).done(new CommandOutcome.Failed(EtcdError.TIMEOUT));
    sizeBytes = GIB / 2;
    assertTrue(guard.admits(1, cluster, writes));
    assertEquals(1, alarms.size());
  }

  @Test
  void aWriteDoesNotRenewAnAlarmWhoseDisarmIsUnderWay() {
    QuotaGuard guard = guard(GIB);
    sizeBytes = GIB;
    assertFalse(guard.admits(1, cluster, writes));
    active = List.of(new Alarm(MEMBER_ID, Alarm.NOSPACE));
    replies.get(0).done(new CommandOutcome.Failed(EtcdError.TIMEOUT));
    sizeBytes = GIB / 2;
    assertTrue(guard.admits(1, cluster, writes));
    assertEquals(1, alarms.size());
  }

  @Test
  void theLogSaysOnceWhyWritesAreRefused() {
    QuotaGuard guard = guard(GIB);
    sizeBytes = GIB;
    try (LogTap log = new LogTap("dev.balsa.server.member")) {
      assertFalse(guard.admits(1, cluster, writes));
      active = List.of(new Alarm(MEMBER_ID, Alarm.NOSPACE));
      replies.get(0).done(new CommandOutcome.Failed(EtcdError.TIMEOUT));
      assertFalse(guard.admits(1, cluster, writes));
      assertEquals(1, alarms.size(), "a second one could follow the disarm");
      assertEquals(1, log.lines.size(), log.lines::toString);
      assertTrue(log.lines.get(0).contains("reached its quota"), log.lines::toString);
    }
  }

  @Test
  void anOverloadedMemberDoesNotLogEachRefusedWrite() {
    QuotaGuard guard = guard(GIB);
    sizeBytes = GIB;
    try (LogTap log = new LogTap("dev.balsa.server.member")) {
      for (int write = 0; write < 100; write++) {
        assertFalse(guard.admits(1, cluster, writes));
        replies.get(write).done(new CommandOutcome.Failed(EtcdError.REQUEST_TOO_MANY_REQUESTS));
      }
      assertEquals(1, log.lines.size());
      environment.advance(60 * LATER_NANOS);
      assertFalse(guard.admits(1, cluster, writes));
      assertEquals(2, log.lines.size());
    }
  }

  @Test
  void withoutAQuotaEverythingIsAdmitted() {
    sizeBytes = Long.MAX_VALUE;
    assertTrue(guard(0).admits(1, cluster, writes));
    assertTrue(guard(-1).admits(1, cluster, writes));
  }
}
