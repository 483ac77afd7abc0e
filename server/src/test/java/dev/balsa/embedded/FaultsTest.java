package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.programs.Eventually;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three members and all faults that can be injected into them. */
@BalsaTest(
    members = 3,
    shared = true,
    flags = {"snapshot-count=20", "experimental-snapshot-catchup-entries=5"})
@Timeout(120)
class FaultsTest {

  private static final Duration LONG = Duration.ofMinutes(1);

  private final EmbeddedBalsa balsa;
  private final BalsaClient client;
  private final Faults faults;

  FaultsTest(EmbeddedBalsa balsa, Faults faults) {
    this.balsa = balsa;
    this.client = balsa.client();
    this.faults = faults;
  }

  @BeforeEach
  void everybodyIsReady() {
    put("before", "1");
  }

  private void put(String key, String value) {
    client.kv().put(Put.of(key, value).idempotent()).await(LONG);
  }

  private String get(String key) {
    return client.kv().get(key).await(LONG).map(kv -> kv.valueText()).orElse("nothing");
  }

  /** Reads a key from one member's own state. */
  private String has(EmbeddedMember member, String key) {
    try (BalsaClient one =
        BalsaClient.builder()
            .endpoints(member.name())
            .channels(name -> member.channelBuilder())
            .requestTimeout(LONG)
            .build()) {
      return one.kv()
          .get(Get.key(key).serializable())
          .await()
          .first()
          .map(kv -> kv.valueText())
          .orElse("nothing");
    }
  }

  /** Puts keys until a condition holds, so that the cluster keeps making progress. */
  private void await(BooleanSupplier so) {
    Eventually.until(
        "the cluster's progress",
        () -> {
          if (so.getAsBoolean()) {
            return true;
          }
          put("moment", "passes");
          return false;
        });
  }

  private EmbeddedMember leader() {
    return Eventually.present("a leader", balsa::leader);
  }

  @Test
  void acknowledgedWritesSurviveAKilledLeader() {
    EmbeddedMember leader = leader();
    put("a", "1");
    faults.kill(leader);
    assertFalse(leader.isRunning());
    assertEquals("1", get("a"));
    put("a", "2");
    leader.start();
    await(() -> has(leader, "a").equals("2"));
  }

  @Test
  void allMembersMayBeKilledAtOnce() {
    put("a", "1");
    balsa.members().forEach(faults::kill);
    faults.repair();
    assertEquals("1", get("a"));
  }

  @Test
  void aPausedLeaderIsReplacedAndFollowsWhenResumed() {
    EmbeddedMember leader = leader();
    faults.pause(leader);
    put("a", "1");
    faults.resume(leader);
    await(() -> has(leader, "a").equals("1"));
  }

  @Test
  void aPausedMemberDoesNotRespond() {
    EmbeddedMember member = balsa.member(1);
    faults.pause(member);
    try (BalsaClient one =
        BalsaClient.builder()
            .endpoints(member.name())
            .channels(name -> member.channelBuilder())
            .requestTimeout(LONG)
            .build()) {
      Reply<?> reply = one.kv().get(Get.key("before").serializable());
      put("a", "1");
      assertFalse(reply.isDone());
      faults.resume(member);
      reply.await();
    }
  }

  @Test
  void anIsolatedLeaderIsReplacedAndDropsUncommittedEntries() {
    EmbeddedMember leader = leader();
    faults.isolate(leader);
    await(() -> balsa.members().stream().anyMatch(each -> each != leader && each.isLeader()));
    put("a", "1");
    faults.heal();
    await(() -> has(leader, "a").equals("1"));
    assertEquals("1", get("a"));
  }

  @Test
  void aLeaderThatCanReceiveButNotSendIsReplaced() {
    EmbeddedMember leader = leader();
    for (EmbeddedMember other : balsa.members()) {
      if (other != leader) {
        faults.cut(leader, other);
      }
    }
    await(() -> balsa.members().stream().anyMatch(each -> each != leader && each.isLeader()));
    balsa.members().forEach(other -> faults.mend(leader, other));
    put("a", "1");
    await(() -> has(leader, "a").equals("1"));
  }

  @Test
  void aMemberFarBehindReceivesASnapshot() {
    EmbeddedMember away = balsa.member(2);
    away.stop();
    put("a", "1");
    for (int i = 0; i < 60; i++) {
      put("filler", "1"); // more entries than the log keeps in memory
    }
    away.start();
    await(() -> has(away, "a").equals("1"));
  }

  @Test
  void aLeaseCanBeExpiredImmediately() {
    Lease lease = client.leases().grant(Duration.ofMinutes(10)).await();
    lease.put("mine", "1").await();
    faults.expireLease(lease.id());
    assertEquals("nothing", get("mine"));
    assertThrows(IllegalStateException.class, () -> faults.expireLease(lease.id()));
  }

  @Test
  void timePassesWhenTheClockIsMoved() {
    long lease = client.leases().grantUnattended(Duration.ofMinutes(10)).await();
    client.kv().put(Put.of("mine", "1").withLease(lease)).await();
    // The lease counts from when the leader applies its grant, and a follower may answer sooner.
    assertTrue(client.leases().info(lease).await().remainingSeconds() > 301);
    faults.advanceClock(Duration.ofMinutes(5));
    assertEquals("1", get("mine"));
    assertTrue(client.leases().info(lease).await().remainingSeconds() <= 301);
    faults.advanceClock(Duration.ofMinutes(6));
    await(() -> client.kv().get("mine").await(LONG).isEmpty());
  }

  @Test
  void timeThatPassesWhileAllAreDownEndsExpiringKeysButNoOtherLease() {
    long lease = client.leases().grantUnattended(Duration.ofMinutes(10)).await();
    client.kv().put(Put.of("mine", "1").withLease(lease)).await();
    client.kv().put("token", "1", Duration.ofMinutes(10)).await();
    balsa.members().forEach(faults::kill);
    faults.advanceClock(Duration.ofHours(1));
    faults.repair();
    faults.advanceClock(Duration.ZERO);
    assertEquals("nothing", get("token"));
    assertEquals("1", get("mine"));
  }

  @Test
  void historyIsCompactedOnDemand() {
    long old = client.kv().put("a", "1").await().revision();
    put("a", "2");
    assertEquals(faults.compact(), faults.compact());
    assertThrows(
        CompactedException.class, () -> client.kv().get(Get.key("a").atRevision(old)).await());
    assertEquals(Optional.of("2"), client.kv().get("a").await().map(kv -> kv.valueText()));
  }

  @Test
  void aMemberWithAFullDiskStopsAndRestartsWhenSpaceIsFreed() {
    EmbeddedMember full = leader();
    faults.fillDisk(full);
    await(() -> !full.isRunning());
    assertThrows(java.io.UncheckedIOException.class, full::start);
    put("a", "1");
    faults.freeDisk(full);
    full.start();
    await(() -> has(full, "a").equals("1"));
  }

  @Test
  void faultsRequireABreakableCluster() {
    try (EmbeddedBalsa plain = EmbeddedBalsa.start()) {
      assertThrows(IllegalStateException.class, plain::faults);
    }
    assertEquals(List.of(), balsa.members().stream().filter(each -> each.id() == 0).toList());
  }
}
