package dev.balsa.client;

import static dev.balsa.client.FakeCluster.URLS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.client.FakeCluster.Fault;
import io.grpc.Status;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests of the real client while members and networks fail, in virtual time. */
class RequestFailoverTest {

  private static final String GOAWAY = "Abrupt GOAWAY closed sent stream. HTTP/2 error code: ";

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private BalsaClient client;
  private long longestRead;
  private int failedWrites;

  private void connect(BalsaClient.Builder builder) {
    client = builder.build();
    time.pass(1_510);
    cluster.requests.clear(); // the new connections were asked for their cluster
    client.kv().put("k", "learns that there are no tickets").cancel(false);
    time.pass(100);
  }

  @AfterEach
  void close() {
    client.close();
  }

  /** Sends 50 reads and 50 writes a second, and waits for their results. */
  private void work(int seconds) {
    for (int i = 0; i < 50 * seconds; i++) {
      long start = time.now();
      var unused =
          client
              .kv()
              .get("k")
              .whenComplete(
                  (found, failure) ->
                      longestRead =
                          Math.max(
                              longestRead, failure == null ? time.now() - start : Long.MAX_VALUE));
      var unusedToo =
          client
              .kv()
              .put("k", "v")
              .whenComplete((put, failure) -> failedWrites += failure == null ? 0 : 1);
      time.pass(20);
    }
    time.pass(11_000);
  }

  private void assertAtMost(long readMillis, int writes) {
    assertTrue(
        longestRead <= readMillis && failedWrites <= writes,
        "longest read: " + longestRead + " ms, failed writes: " + failedWrites);
  }

  private <T> T within(long millis, Reply<T> reply) {
    time.pass(millis);
    assertTrue(reply.isDone(), "no result after " + millis + " ms");
    return reply.await();
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "CUT_OFF"})
  void aSilentFollowerDelaysReadsByLessThanASecondAndFailsOnlyTheFirstWrites(Fault fault) {
    connect(cluster.client(URLS));
    cluster.members.get(0).suffer(fault);
    work(16);
    assertAtMost(700, 5);
  }

  @Test
  void writesWaitForTheElectionInsteadOfGoingToTheFrozenLeader() {
    connect(cluster.client(URLS));
    cluster.members.get(0).suffer(Fault.FROZEN);
    for (FakeCluster.Member follower : cluster.members.subList(1, 3)) {
      follower.suffer(Fault.CUT_OFF);
      time.in(1_900, () -> follower.suffer(Fault.NONE));
    }
    time.in(4_000, () -> assertEquals(3, cluster.connections.size()));
    work(8);
    assertAtMost(1_900 + 200, 5);
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "CUT_OFF"})
  void behindOneAddressTheClientLeavesAUselessMemberAndKeepsItsLease(Fault fault) {
    cluster.routeToHealthy();
    connect(cluster.client(URLS[0]));
    Lease lease = within(2_000, client.leases().grant(Duration.ofSeconds(5)));
    cluster.members.get(0).suffer(fault);
    work(8);
    assertAtMost(1_000, 15);
    assertTrue(lease.isAlive());
    assertEquals(2, cluster.connections.size());
    assertTrue(cluster.connections.get(0).isShutdown());
  }

  @Test
  void theFirstWriteAfterAQuietTimeIsNotLostOnAMemberWithoutALeader() {
    cluster.routeToHealthy();
    connect(cluster.client(URLS[0]));
    cluster.members.get(0).suffer(Fault.CUT_OFF);
    time.pass(10_000);
    assertEquals(2, within(1_000, client.kv().put("k", "v")).revision());
  }

  @Test
  void theProxyOfADeadMemberGetsNoWorkUntilTheMemberIsBack() {
    connect(cluster.client(URLS));
    cluster.members.get(0).suffer(Fault.BAD_GATEWAY);
    work(10);
    cluster.members.get(0).suffer(Fault.NONE);
    time.pass(1_100);
    cluster.members.subList(1, 3).forEach(each -> each.suffer(Fault.BAD_GATEWAY));
    work(1);
    assertAtMost(100, 3);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void behindAProxyThatBalancesEachCallReadsGetPastAFrozenMember(int first) {
    AtomicInteger turn = new AtomicInteger();
    cluster.routesCalls = true;
    cluster.route = url -> cluster.members.get(turn.incrementAndGet() % 3);
    connect(cluster.client(URLS[0]));
    turn.set(first);
    cluster.members.get(0).suffer(Fault.FROZEN);
    for (int i = 0; i < 9; i++) {
      assertEquals(Optional.empty(), within(1_100, client.kv().get("k")));
    }
  }

  @Test
  void aReadForOneAddressGetsPastAFrozenMemberBehindIt() {
    AtomicInteger turn = new AtomicInteger();
    cluster.routesCalls = true;
    cluster.route = url -> cluster.members.get(turn.incrementAndGet() % 3);
    connect(cluster.client(URLS[0]));
    for (int i = 0; i < 2; i++) {
      within(100, client.kv().get("k"));
    }
    cluster.members.get(0).suffer(Fault.FROZEN);
    for (int i = 0; i < 6; i++) {
      assertEquals("3.6.0", within(1_100, client.maintenance().status(URLS[0])).version());
    }
  }

  @Test
  void aWriteThatWasNotSentBeforeAGoAwayIsSentAfterIt() {
    connect(cluster.client(URLS[0]));
    for (int revision = 2; revision < 10; revision++) {
      Reply<PutResult> put = putAcrossGoAway("Abrupt GOAWAY closed unsent stream");
      assertEquals(revision, within(150, put).revision());
    }
  }

  @Test
  void aGoAwayWithAnErrorLeavesTheOutcomeUnknown() {
    connect(cluster.client(URLS[0]));
    Reply<PutResult> put = putAcrossGoAway(GOAWAY + "INTERNAL_ERROR");
    assertThrows(OutcomeUnknownException.class, () -> within(100, put));
  }

  private Reply<PutResult> putAcrossGoAway(String description) {
    Reply<PutResult> put = client.kv().put("k", "v");
    cluster.call("Put").channel.goAway();
    cluster.call("Put").end(Status.UNAVAILABLE.withDescription(description));
    return put;
  }

  @Test
  void aLongWriteOutlastsAGoAway() {
    connect(cluster.client(URLS[0]));
    cluster.quorumMillis = 8_000;
    Reply<PutResult> put = client.kv().put("k", "v");
    cluster.call("Put").channel.goAway();
    assertEquals(2, within(8_100, put).revision());
  }

  @Test
  void aLargeResponseArrivesOverASlowLinkAtTheFirstAttempt() {
    connect(cluster.client(URLS).requestTimeout(Duration.ofMinutes(1)));
    cluster.transferMillis = 20_000;
    assertEquals(Optional.empty(), within(20_100, client.kv().get("k")));
    assertEquals(1, cluster.requests.size());
    assertEquals(3, cluster.connections.size());
  }

  @Test
  void aLargeRequestHasTimeToCrossASlowLink() {
    connect(cluster.client(URLS[0]).requestTimeout(Duration.ofMinutes(1)));
    cluster.connections.get(0).busyUntil = time.now() + 40_000;
    assertEquals(2, within(40_100, client.kv().put("k", "v".repeat(1 << 20))).revision());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void anUploadThatPassedForSilenceGetsMoreTimeWhenItIsRepeated(int endpoints) {
    cluster.epoch = 7;
    connect(cluster.client(Arrays.copyOf(URLS, endpoints)).requestTimeout(Duration.ofMinutes(5)));
    cluster.uploadMillis = 60_000;
    assertEquals(2, within(125_000, client.kv().put("k", "v".repeat(200_000))).revision());
    assertEquals(1, cluster.stored.size());
  }

  @Test
  void anUploadThatPassedForSilenceAndCannotBeRepeatedNamesTheRemedy() {
    connect(cluster.client(URLS[0]).requestTimeout(Duration.ofMinutes(5)));
    cluster.uploadMillis = 60_000;
    Reply<PutResult> put = client.kv().put("k", "v".repeat(200_000));
    String message =
        assertThrows(OutcomeUnknownException.class, () -> within(30_000, put)).getMessage();
    assertTrue(message.contains("raise silenceLimit"), message);
  }

  @Test
  void anExpensiveReadIsSentOnce() {
    connect(cluster.client(URLS));
    cluster.rangeMillis = 9_000;
    assertEquals(Optional.empty(), within(9_100, client.kv().get("k")));
    assertEquals(1, cluster.count(RangeRequest.class));
  }

  @ParameterizedTest
  @ValueSource(ints = {500, 1_500, 4_000})
  void aBusyClusterGetsFewExtraRequestsAndConnections(int latency) {
    connect(cluster.client(URLS));
    cluster.quorumMillis = latency;
    work(20);
    assertAtMost(latency + 100, 0);
    assertTrue(cluster.requests.size() <= 2_000 * 1.15, cluster.requests.size() + " requests");
    assertTrue(cluster.connections.size() <= 6, cluster.connections.size() + " connections");
  }

  @Test
  void aPauseOfTheClientRaisesNoSuspicion() {
    connect(cluster.client(URLS));
    cluster.quorumMillis = 50;
    Reply<PutResult> put = client.kv().put("k", "v");
    time.pause(8_000);
    assertEquals(2, within(1_000, put).revision());
    assertEquals(1, cluster.requests.size());
  }

  @Test
  void aFalseSuspicionNeitherFailsNorRepeatsAWrite() {
    connect(cluster.client(URLS));
    Reply<PutResult> put = client.kv().put(Put.of("k", "v").idempotent());
    FakeCluster.Member member = cluster.call("Put").member;
    member.suffer(Fault.FROZEN);
    time.in(4_500, () -> member.suffer(Fault.NONE));
    assertEquals(2, within(4_600, put).revision());
    assertEquals(1, cluster.count(PutRequest.class));
  }

  @Test
  void aRefusedCopyOfAWriteDoesNotPromiseThatTheFirstHadNoEffect() {
    connect(cluster.client(URLS));
    cluster.quorumMillis = 200;
    Reply<Long> grant = client.leases().grantUnattended(Duration.ofSeconds(5));
    cluster.call("LeaseGrant").member.suffer(Fault.FROZEN);
    time.pass(650);
    cluster.call("LeaseGrant").end(Status.PERMISSION_DENIED);
    assertThrows(OutcomeUnknownException.class, () -> within(10, grant));
    assertTrue(cluster.calls.stream().noneMatch(each -> each.is("LeaseGrant")));
  }

  @Test
  void aLongLossOfTheQuorumCostsFewConnectionsAndProbes() {
    connect(cluster.client(URLS[0]));
    cluster.members.forEach(each -> each.suffer(Fault.CUT_OFF));
    assertThrows(UnavailableException.class, () -> within(60_000, client.kv().get("k")));
    assertTrue(cluster.connections.size() <= 12, cluster.connections.size() + " connections");
    assertTrue(cluster.requests.size() <= 200, cluster.requests.size() + " requests");
  }

  @Test
  void anEmbeddedClientUsesTheOtherMembersWhileItsOwnIsCutOff() {
    connect(cluster.client(URLS[0]).channels(new FakeLocalMember()));
    cluster.members.get(0).suffer(Fault.CUT_OFF);
    work(5);
    assertAtMost(1_000, 15);
    assertEquals(List.of(URLS[0]), client.endpoints());
    cluster.members.get(0).suffer(Fault.NONE);
    time.pass(12_000);
    assertEquals(
        List.of(false, true, true),
        cluster.connections.stream().map(FakeChannel::isShutdown).toList());
  }

  @Test
  void anAddressWhoseChannelCannotBeBuiltDoesNotHoldUpTheOthers() {
    connect(cluster.client(URLS));
    cluster.unreadableCertificate = true;
    cluster.connections.get(0).goAway();
    cluster.members.get(1).suffer(Fault.FROZEN);
    work(2);
    assertAtMost(700, 8);
  }
}
