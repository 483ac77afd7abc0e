package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AlarmMember;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmType;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.mvcc.KeyValue;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.services.Calls;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.GuardSettings;
import dev.balsa.server.state.apply.Alarm;
import io.grpc.Status;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member whose files were changed while it was stopped. */
class CorruptionTest extends ServerCluster {

  private Duration checkTime = Duration.ZERO;
  private boolean initialCheck;
  private boolean compactCheck;

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(GuardSettings.CORRUPT_CHECK_TIME, checkTime)
        .set(GuardSettings.COMPACT_HASH_CHECK_TIME, Duration.ofMillis(300))
        .set(
            GuardSettings.FEATURE_GATES,
            "InitialCorruptCheck=" + initialCheck + ",CompactHashCheck=" + compactCheck);
  }

  /** Changes the value of a key in the files of a stopped member. */
  static void falsify(Path dataDir, String key) {
    try (RocksBackend backend = RocksBackend.open(dataDir.resolve("member").resolve("store"))) {
      byte[] wanted = key.getBytes(StandardCharsets.UTF_8);
      Batch batch = new Batch();
      backend.scan(
          Space.KEY,
          new byte[0],
          null,
          (record, value) -> {
            KeyValue kv = KeyValue.parse(value);
            if (java.util.Arrays.equals(kv.key(), wanted)) {
              byte[] other = "falsified".getBytes(StandardCharsets.UTF_8);
              KeyValue changed =
                  KeyValue.of(
                      kv.key(),
                      kv.createRevision(),
                      kv.modRevision(),
                      kv.version(),
                      other,
                      kv.lease());
              batch.put(Space.KEY, record, changed.wire());
            }
            return true;
          });
      assertTrue(!batch.isEmpty(), "the key is not there");
      backend.write(batch);
      backend.flush();
    }
  }

  /** Starts three members and makes one member's files differ from the others'. */
  private int corruptOne() throws Exception {
    form();
    put(0, "k", "v");
    for (int i = 0; i < SIZE; i++) {
      assertEquals("v", get(i, "k"));
    }
    int victim = (leader() + 1) % SIZE;
    stop(victim);
    falsify(directory.resolve("m" + victim), "k");
    return victim;
  }

  private List<AlarmMember> awaitAlarm() throws InterruptedException {
    return Eventually.value(
        "an alarm",
        () ->
            MaintenanceGrpc.newBlockingStub(channel(0))
                .alarm(AlarmRequest.getDefaultInstance())
                .getAlarmsList(),
        alarms -> !alarms.isEmpty());
  }

  @Test
  void afterACompactionTheLeaderDetectsADivergedMember() throws Exception {
    compactCheck = true;
    int victim = corruptOne();
    start(victim);
    long revision = put(0, "other", "v");
    KVGrpc.newBlockingStub(channel(0))
        .compact(CompactionRequest.newBuilder().setRevision(revision).build());
    List<AlarmMember> alarms = awaitAlarm();
    assertEquals(1, alarms.size());
    assertEquals(AlarmType.CORRUPT, alarms.get(0).getAlarm());
    assertEquals(server(victim).memberApi().cluster().memberId(), alarms.get(0).getMemberID());
  }

  private Status putRefused(int i) {
    PutRequest put = putOf("x", "").build();
    return Calls.failureOf(() -> KVGrpc.newBlockingStub(channel(i)).put(put));
  }

  private String page(int i, String path) throws Exception {
    return HttpCalls.get(server(i).endpoint() + path).body();
  }

  private void assertCorruptEverywhere() throws Exception {
    for (int i = 0; i < SIZE; i++) {
      Eventually.value("an alarm", server(i).memberApi().cluster()::alarms, all -> !all.isEmpty());
      assertEquals(Status.Code.DATA_LOSS, putRefused(i).getCode());
      assertEquals("etcdserver: corrupt cluster", putRefused(i).getDescription());
      assertTrue(page(i, "/readyz").contains("[-]data_corruption failed"), page(i, "/readyz"));
    }
  }

  @Test
  void theLeaderFindsTheMemberWhoseDataDifferAndTheAlarmLastsUntilItIsDisarmed() throws Exception {
    checkTime = Duration.ofMillis(300);
    int victim = corruptOne();
    start(victim);
    long victimId = server(victim).memberApi().cluster().memberId();
    List<AlarmMember> alarms = awaitAlarm();
    assertEquals(1, alarms.size());
    assertEquals(victimId, alarms.get(0).getMemberID());
    assertEquals(AlarmType.CORRUPT, alarms.get(0).getAlarm());
    assertCorruptEverywhere();

    checkTime = Duration.ZERO;
    stop(victim); // stopped first: as leader it would consider the others corrupt
    for (int i = 0; i < SIZE; i++) {
      stop(i);
    }
    restartAll();
    assertEquals(
        List.of(new Alarm(victimId, Alarm.CORRUPT)), server(victim).memberApi().cluster().alarms());
    assertCorruptEverywhere();

    MaintenanceGrpc.newBlockingStub(channel(0))
        .alarm(
            AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .setMemberID(victimId)
                .setAlarm(AlarmType.CORRUPT)
                .build());
    put(0, "after", "1");
    assertEquals("ok\n", page(0, "/readyz"));
  }

  @Test
  @Tag("extended")
  void membersWithTheSameDataRaiseNoAlarm() throws Exception {
    checkTime = Duration.ofMillis(100);
    form();
    for (int i = 0; i < 300; i++) {
      put(i % SIZE, "k" + i % 10, "v" + i);
    }
    for (int i = 0; i < SIZE; i++) {
      assertEquals(List.of(), server(i).memberApi().cluster().alarms());
    }
  }

  @Test
  void theInitialCheckKeepsADivergedMemberFromServing() throws Exception {
    int victim = corruptOne();
    initialCheck = true;
    Exception e = assertThrows(java.io.UncheckedIOException.class, () -> start(victim));
    assertTrue(e.getMessage().contains("found data inconsistency with peers"), e.getMessage());
  }

  @Test
  @Tag("extended")
  void theInitialCheckStartsAMemberThatTheQuorumNeedsAndRaisesTheAlarm() throws Exception {
    int victim = corruptOne();
    start(victim);
    stop((victim + 1) % SIZE);
    int sound = (victim + 2) % SIZE;
    stop(sound);
    initialCheck = true;
    start(sound);
    List<Alarm> tie = List.of(new Alarm(0, Alarm.CORRUPT));
    Eventually.until("the alarm", () -> server(sound).memberApi().cluster().alarms().equals(tie));
  }

  @Test
  void theInitialCheckPassesWhenTheDataMatches() throws Exception {
    form();
    put(0, "k", "v");
    stop(1);
    put(0, "k", "w");
    initialCheck = true;
    start(1);
    assertEquals("w", get(1, "k"));
  }
}
