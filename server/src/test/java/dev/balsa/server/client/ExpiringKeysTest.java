package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.server.SkewedClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Puts and counters with a time to live, and {@code putIfAbsent}. */
@Timeout(120)
class ExpiringKeysTest extends OnEachServer {

  private static final Duration DAY = Duration.ofDays(1);

  private RequestTap tap;
  private SkewedClock clocks;
  private BalsaClient tapped;

  @BeforeEach
  void connectTapped() {
    tap = new RequestTap();
    clocks = new SkewedClock(Duration.ZERO);
    BalsaClient.Builder builder =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(MAX_REQUEST)
            .interceptors(tap);
    clocks.applyTo(builder);
    tapped = builder.build();
    tapped.kv().get("connected").await();
    tap.drain();
  }

  @AfterEach
  void disconnectTapped() {
    tapped.close();
  }

  private KeyValue stored(String key) {
    return client.kv().get(key).await().orElseThrow();
  }

  private long leaseOfPut(String key, Duration ttl) {
    tapped.kv().put(key, "", ttl).await();
    return stored(key).lease();
  }

  private long grantedFor(Duration ttl) {
    return client.leases().info(leaseOfPut("key", ttl)).await().grantedSeconds();
  }

  @Test
  void aFurtherKeyWithTheSameTimeToLiveCostsOneCommit() {
    assertEquals(leaseOfPut("a", DAY), leaseOfPut("b", DAY));
    assertEquals(List.of("LeaseGrant", "Put", "Put"), tap.drain());
  }

  @Test
  void aLeaseLastsOnePercentLongerButBetweenASecondAndAMinute() {
    assertEquals(31, grantedFor(Duration.ofMillis(29_500)));
    assertEquals(1_010, grantedFor(Duration.ofSeconds(1_000)));
    assertEquals(DAY.toSeconds() + 60, grantedFor(DAY));
    assertEquals(9_000_000_000L, grantedFor(Duration.ofHours(2_500_000)));
  }

  @Test
  void onlyKeysWithNearlyTheSameDeadlineShareALease() {
    long lease = leaseOfPut("a", DAY);
    assertEquals(lease, leaseOfPut("b", DAY.plusSeconds(10)));
    assertNotEquals(lease, leaseOfPut("too early", DAY.plusSeconds(60)));
    assertNotEquals(lease, leaseOfPut("too late", DAY.minusSeconds(1)));
  }

  @Test
  void aLeaseWithLessThanTheTimeToLiveLeftGetsNoMoreKeys() {
    long lease = leaseOfPut("a", DAY);
    clocks.setMonotonicSkew(Duration.ofSeconds(60));
    assertNotEquals(lease, leaseOfPut("b", DAY));
  }

  @Test
  void theTimeThatAMachineHasSleptCounts() {
    long lease = leaseOfPut("a", DAY);
    clocks.setWallSkew(Duration.ofHours(1));
    assertNotEquals(lease, leaseOfPut("b", DAY));
  }

  @Test
  void theKeysOfALeaseAreLimited() {
    IntStream.range(0, 251)
        .mapToObj(i -> tapped.kv().put("seen/" + i, "", DAY))
        .toList()
        .forEach(Reply::await);
    Map<Long, Long> keysOfLeases =
        client.kv().get(Get.prefix("seen/")).await().kvs().stream()
            .collect(Collectors.groupingBy(KeyValue::lease, Collectors.counting()));
    assertTrue(keysOfLeases.size() > 1 && !keysOfLeases.containsKey(0L), keysOfLeases::toString);
  }

  @Test
  void aKeyThatIsPutAgainGetsTheNewDeadline() {
    long early = leaseOfPut("note", Duration.ofMinutes(1));
    long late = leaseOfPut("note", DAY);
    client.leases().revoke(early).await();
    assertEquals(late, stored("note").lease());
  }

  @Test
  void aPutSucceedsAfterTheSharedLeaseWasRevoked() {
    long lease = leaseOfPut("a", DAY);
    client.leases().revoke(lease).await();
    assertNotEquals(lease, leaseOfPut("b", DAY));
  }

  @Test
  void aPutSucceedsAfterARestoreHasEndedAllLeasesThatItCouldShare() {
    long first = leaseOfPut("a", DAY.minusSeconds(10));
    long second = leaseOfPut("b", DAY.minusSeconds(20));
    client.leases().revoke(first).await();
    client.leases().revoke(second).await();
    assertNotEquals(0, leaseOfPut("d", DAY));
  }

  @Test
  void aRefusedPutRevokesItsLeaseOnlyIfNoOtherKeyHasIt() {
    Put refused = Put.of("absent", "").keepingValue();
    assertThrows(InvalidRequestException.class, () -> tapped.kv().put(refused, DAY).await());
    long lease = leaseOfPut("a", DAY);
    assertThrows(InvalidRequestException.class, () -> tapped.kv().put(refused, DAY).await());
    assertEquals(lease, leaseOfPut("b", DAY));
    assertEquals(1, tap.drain().stream().filter("LeaseRevoke"::equals).count());
  }

  @Test
  void mistakesInTheTimeToLiveAreReported() {
    Put put = Put.of("note", "");
    assertThrows(IllegalArgumentException.class, () -> client.kv().put(put, Duration.ZERO).await());
    assertThrows(
        IllegalArgumentException.class, () -> client.kv().put(put.withLease(7), DAY).await());
    assertThrows(IllegalArgumentException.class, () -> client.kv().counter("c", DAY.negated()));
    Duration endless = Duration.ofSeconds(Long.MAX_VALUE);
    Throwable refused = client.kv().put(put, endless).handle((ok, e) -> e).join();
    assertInstanceOf(InvalidRequestException.class, refused);
  }

  @Test
  void aTransactionPutsKeysWithATimeToLiveTogetherWithOthersInOneCommit() {
    Txn once =
        Txn.when(Compare.absent("seen/42"))
            .then(Put.of("seen/42", "").withTtl(DAY), Put.of("orders/42", "tea"));
    assertTrue(tapped.kv().commit(once).await().succeeded());
    assertFalse(tapped.kv().commit(once).await().succeeded());
    assertEquals(List.of("LeaseGrant", "Txn", "Txn"), tap.drain());
    assertEquals(stored("seen/42").modRevision(), stored("orders/42").modRevision());
    assertEquals(0, stored("orders/42").lease());
    assertEquals(DAY.toSeconds() + 60, grantedSecondsOf("seen/42"));
  }

  @Test
  void eachPutOfATransactionHasItsOwnTimeToLiveAlsoIfItIsNestedOrItsLeaseHasEnded() {
    client.leases().revoke(leaseOfPut("earlier", DAY)).await();
    Txn inner = Txn.of(Put.of("inner", "").withTtl(Duration.ofSeconds(1_000)).returningPrevious());
    Txn outer =
        Txn.when(Compare.exists("absent"))
            .then(Put.of("skipped", "").withTtl(Duration.ofSeconds(500)))
            .orElse(inner, Put.of("outer", "").withTtl(DAY).idempotent());
    assertFalse(tapped.kv().commit(outer).await().succeeded());
    assertEquals(1_010, grantedSecondsOf("inner"));
    assertEquals(DAY.toSeconds() + 60, grantedSecondsOf("outer"));
    assertThrows(IllegalArgumentException.class, () -> Put.of("k", "").withTtl(DAY).withLease(7));
    assertThrows(IllegalArgumentException.class, () -> Put.of("k", "").keepingLease().withTtl(DAY));
  }

  private long grantedSecondsOf(String key) {
    return client.leases().info(stored(key).lease()).await().grantedSeconds();
  }

  @Test
  void putIfAbsentWithATimeToLiveCostsOneCommitAndLeavesAnExistingKeyAlone() {
    assertTrue(tapped.kv().putIfAbsent("a", "first", DAY).await());
    assertTrue(tapped.kv().putIfAbsent("b", "first", DAY).await());
    KeyValue first = stored("a");
    assertFalse(tapped.kv().putIfAbsent("a", "second", DAY).await());
    assertFalse(client.kv().putIfAbsent("a", "third", DAY).await());
    assertEquals(first, stored("a"));
    assertEquals(List.of("LeaseGrant", "Txn", "Txn", "Range"), tap.drain());
  }

  @Test
  void exactlyOneOfManyRivalsWins() {
    List<Reply<Boolean>> expiring = new ArrayList<>();
    List<Reply<Boolean>> lasting = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      BalsaClient rival = i % 2 == 0 ? client : tapped;
      expiring.add(rival.kv().putIfAbsent("expiring", "same", DAY));
      lasting.add(rival.kv().putIfAbsent("lasting", "same"));
    }
    assertEquals(1, expiring.stream().filter(Reply::await).count());
    assertEquals(1, lasting.stream().filter(Reply::await).count());
  }

  @Test
  void withoutWriteIdsALostResponseLeavesTheOutcomeOfEveryCreationUnknown() {
    SharedMap<String> map = tapped.kv().map("map/", ValueCodec.text());
    List<Supplier<Reply<Boolean>>> calls =
        List.of(
            () -> tapped.kv().putIfAbsent("expiring", "same", DAY),
            () -> tapped.kv().putIfAbsent("lasting", "same"),
            () -> map.putIfAbsent("expiring", "same", DAY),
            () -> map.putIfAbsent("lasting", "same"));
    for (Supplier<Reply<Boolean>> call : calls) {
      tap.loseNextTransactionResponse();
      assertThrows(OutcomeUnknownException.class, call.get()::await);
      assertFalse(call.get().await());
    }
  }

  @Test
  void aKeyCanBeWonAgainAfterItWasDeleted() {
    assertTrue(tapped.kv().putIfAbsent("a", "first", DAY).await());
    client.kv().delete("a").await();
    assertTrue(tapped.kv().putIfAbsent("a", "second", DAY).await());
    assertEquals("second", stored("a").valueText());
  }

  @Test
  void putIfAbsentWithoutATimeToLiveCostsOneCommitAndLeavesNoLease() {
    List<Long> before = client.leases().list().await();
    assertTrue(tapped.kv().putIfAbsent("name", "blue").await());
    assertFalse(tapped.kv().putIfAbsent("name", "green").await());
    assertEquals(List.of("Txn", "Range"), tap.drain());
    assertEquals("blue", stored("name").valueText());
    assertEquals(0, stored("name").lease());
    awaitEveryMember();
    assertTrue(before.containsAll(client.leases().list().await()));
  }

  @Test
  void allOfACounterExpiresWithItsFirstAdditionAndStartsAgain() {
    List<Reply<Long>> results = new ArrayList<>();
    for (int round = 0; round < 10; round++) {
      results.add(tapped.kv().counter("calls", DAY).incrementAndGet());
      results.add(client.kv().counter("calls", Duration.ofHours(1)).incrementAndGet());
      results.forEach(Reply::await);
    }
    assertEquals(
        LongStream.rangeClosed(1, 20).boxed().toList(),
        results.stream().map(Reply::await).sorted().toList());
    long lease = client.kv().get(Get.prefix("calls#/")).await().kvs().get(0).lease();
    client.leases().revoke(lease).await();
    assertEquals(0, tapped.kv().counter("calls", DAY).get().await());
    assertEquals(1, tapped.kv().counter("calls", DAY).incrementAndGet().await());
    assertNotEquals(0, client.kv().get(Get.prefix("calls#/")).await().kvs().get(0).lease());
  }

  @Test
  @Tag("extended")
  @Timeout(60)
  void aCounterOfOneSecondEndsBeforeTheShortestLeaseDoes() {
    client.kv().counter("window", Duration.ofSeconds(1)).incrementAndGet().await();
    // Keeps the lease alive, so that only the client can end the counter.
    List<Lease> kept =
        client.kv().get(Get.prefix("window#/")).await().kvs().stream()
            .map(cell -> client.leases().keep(cell.lease()).await())
            .toList();
    var counter = client.kv().counter("window", Duration.ofSeconds(1));
    assertEquals(
        0, StoreChanges.await(client, "window#/", () -> counter.get().await(), sum -> sum == 0));
    kept.forEach(Lease::close);
  }
}
