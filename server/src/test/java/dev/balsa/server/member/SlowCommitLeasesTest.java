package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases while commits are slow, because the test decides when the followers' syncs end. */
class SlowCommitLeasesTest {

  private static final long SEED = Long.getLong("balsa.seed", 149);
  private static final long ID = 7;
  private static final long OTHER_ID = 8;
  private static final long SECOND = 1_000_000_000L;
  private static final long STEP = SECOND / 20;
  private static final String LOG_AGENT = "balsa-wal";

  private SimulatedCluster cluster;
  private final List<SimulatedMember> followers = new ArrayList<>();

  @BeforeEach
  void form() throws Exception {
    System.out.println("balsa.seed=" + SEED);
    cluster = SimulatedCluster.formed(SEED, 3);
    cluster.turnUntil(() -> leader().cluster().has(ClusterFeature.LEASE_CHECKPOINTS), "the format");
    followers.add(cluster.machine((cluster.leader() + 1) % 3));
    followers.add(cluster.machine((cluster.leader() + 2) % 3));
  }

  private MemberApi leader() {
    return cluster.replica(cluster.leader());
  }

  private long now() {
    return cluster.machine(cluster.leader()).environment.clock().nanoTime();
  }

  private void passUntil(BooleanSupplier condition, String what) throws Exception {
    for (long start = now(); !condition.getAsBoolean(); cluster.pass(STEP)) {
      assertTrue(now() - start < 60 * SECOND, () -> "never: " + what);
    }
  }

  private void pass(long nanos) throws Exception {
    long end = now() + nanos;
    passUntil(() -> now() >= end, "the time passes");
  }

  private void grant(long id, long ttlSeconds) throws Exception {
    List<CommandOutcome> heard = new ArrayList<>();
    byte[] grant =
        LeaseGrantRequest.newBuilder().setID(id).setTTL(ttlSeconds).build().toByteArray();
    leader().writes().propose(CommandKind.LEASE_GRANT, grant, heard::add);
    cluster.turnUntil(() -> !heard.isEmpty(), "an answer to the grant");
    assertInstanceOf(CommandOutcome.LeaseGranted.class, heard.get(0));
  }

  private List<Object> renew(long id) {
    List<Object> heard = new ArrayList<>();
    leader().leases().keepAlive(id, new RecordedReplies(heard));
    return heard;
  }

  private void stallSyncs() {
    for (SimulatedMember follower : followers) {
      follower.environment.stalledAgent = LOG_AGENT;
      follower.disk.duringSync(() -> follower.environment.stalledAgent = LOG_AGENT);
    }
  }

  /** Stalls idle disks, with most of a second until the next entry that advances the clock. */
  private void stallAfterNextTick() throws Exception {
    long index = leader().cluster().status().appliedIndex();
    passUntil(() -> leader().cluster().status().appliedIndex() > index, "a tick");
    pass(2 * STEP);
    stallSyncs();
  }

  /** Each follower writes the batch that it has begun, and stalls at the next one. */
  private void endOneSync() {
    followers.forEach(follower -> follower.environment.stalledAgent = null);
  }

  private void endStall() {
    followers.forEach(follower -> follower.disk.duringSync(() -> {}));
    endOneSync();
  }

  private long secondsLeftAfterCrash(long id) throws Exception {
    endStall();
    for (int i = 0; i < cluster.size(); i++) {
      cluster.crash(i);
    }
    return secondsLeftAfterStart(id);
  }

  private long secondsLeftAfterStart(long id) throws Exception {
    cluster.start().agree();
    List<Object> heard = new ArrayList<>();
    leader().leases().timeToLive(id, false, new RecordedReplies(heard));
    cluster.turnUntil(() -> !heard.isEmpty(), "the time to live");
    return assertInstanceOf(Long.class, heard.get(0));
  }

  /** Like etcd's Go client, the holder renews after a third of the TTL and gives up after all. */
  @ParameterizedTest(name = "TTL {0}")
  @ValueSource(longs = {15, 30})
  void aHolderKeepsItsLeaseWhileSyncsTakeFourSeconds(long ttlSeconds) throws Exception {
    grant(OTHER_ID, 600);
    pass(5 * SECOND);
    grant(ID, ttlSeconds);
    long answeredNanos = now();
    long syncedNanos = now();
    int waited = 0;
    List<Object> heard = null;
    stallSyncs();
    for (long end = now() + 60 * SECOND; now() < end; cluster.pass(STEP)) {
      assertTrue(now() - answeredNanos < ttlSeconds * SECOND, "the holder has given up");
      if (now() - syncedNanos >= 4 * SECOND) {
        syncedNanos = now();
        cluster.put(cluster.leader(), "key", outcome -> {});
        endOneSync();
      }
      if (heard != null && heard.contains(ttlSeconds)) {
        waited += now() - answeredNanos > (ttlSeconds / 3 + 1) * SECOND ? 1 : 0;
        answeredNanos = now();
        heard = null;
      } else if (heard == null
          ? now() - answeredNanos >= ttlSeconds * SECOND / 3
          : !heard.isEmpty()) {
        heard = renew(ID);
      }
    }
    assertTrue(waited <= 1, waited + " renewals waited for the disk");
  }

  @Test
  void aRenewalDoesNotWaitForTheEntryThatAdvancesTheClock() throws Exception {
    grant(ID, 60);
    pass(10 * SECOND);
    stallAfterNextTick();
    cluster.put(cluster.leader(), "key", outcome -> {});
    pass(3 * SECOND / 2);
    List<Object> heard = renew(ID);
    for (int sync = 0; sync < 2; sync++) {
      pass(SECOND);
      assertEquals(List.of(), heard);
      endOneSync();
    }
    pass(SECOND);
    assertEquals(List.of(60L), heard);
    assertTrue(secondsLeftAfterCrash(ID) >= 59);
  }

  @Test
  void aRenewalThatTimedOutAndWasCommittedLaterServesTheNextAttempt() throws Exception {
    grant(ID, 60);
    pass(10 * SECOND);
    stallAfterNextTick();
    cluster.put(cluster.leader(), "key", outcome -> {});
    pass(2 * STEP);
    List<Object> first = renew(ID);
    pass(4 * SECOND);
    endOneSync();
    passUntil(() -> !first.isEmpty(), "an answer");
    assertEquals(List.of(EtcdError.TIMEOUT), first);
    // A follower takes one batch at a time, so the first attempt is committed without the second.
    List<Object> second = renew(ID);
    pass(SECOND / 2);
    assertEquals(List.of(), second);
    endOneSync();
    pass(SECOND / 2);
    assertEquals(List.of(60L), second);
    assertTrue(secondsLeftAfterCrash(ID) >= 59);
  }

  /** The first entry moves a checkpoint to the time before the wait, and the second follows it. */
  @Test
  void theWaitOfARenewalDoesNotCountAgainstItsLeaseAfterACrash() throws Exception {
    grant(ID, 60);
    grant(OTHER_ID, 60);
    pass(10 * SECOND);
    stallAfterNextTick();
    List<Object> first = renew(ID);
    pass(3 * SECOND / 2);
    List<Object> second = renew(OTHER_ID);
    pass(2 * STEP);
    endStall();
    passUntil(() -> !first.isEmpty() && !second.isEmpty(), "both answers");
    assertEquals(List.of(List.of(60L), List.of(60L)), List.of(first, second));
    assertTrue(cluster.machine(cluster.leader()).store.leases().stamp(ID) > 0);
    assertTrue(secondsLeftAfterCrash(ID) >= 59);
  }

  /** Why such a renewal has to wait: an answer would promise more time than a crash leaves. */
  @Test
  void aRenewalThatNoDiskHasStoredIsNotAnsweredBecauseACrashForgetsIt() throws Exception {
    grant(ID, 60);
    pass(20 * SECOND);
    stallAfterNextTick();
    cluster.machine(cluster.leader()).environment.stalledAgent = LOG_AGENT;
    List<Object> heard = renew(ID);
    pass(5 * SECOND);
    assertEquals(List.of(), heard);
    for (int i = 0; i < cluster.size(); i++) {
      cluster.crash(i);
      cluster.machine(i).environment.stalledAgent = null;
    }
    endStall();
    assertEquals(39, (double) secondsLeftAfterStart(ID), 2);
  }

  @Test
  void leasesAreRecordedAgainOnceCommitsAreFast() throws Exception {
    grant(ID, 60);
    pass(10 * SECOND);
    stallSyncs();
    List<Object> heard = renew(ID);
    pass(2 * SECOND);
    List<Object> again = renew(ID);
    pass(3 * SECOND);
    endStall();
    passUntil(() -> !heard.isEmpty() && !again.isEmpty(), "both answers");
    pass(20 * SECOND);
    assertEquals(39, (double) secondsLeftAfterCrash(ID), 2);
  }
}
