package dev.balsa.client;

import static dev.balsa.client.FakeCluster.URLS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.MemberListRequest;
import dev.balsa.client.FakeCluster.Fault;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A client that only watches while members and networks fail, in virtual time. */
class WatchFailoverTest {

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private final List<Long> seen = new ArrayList<>();
  private BalsaClient client;

  private Watcher watch(BalsaClient.Builder builder) {
    client = builder.build();
    time.pass(1_510);
    // A start in the future, as after a read, keeps a server from answering progress requests.
    Watcher watcher =
        client
            .watches()
            .listen(Watch.key("k").fromRevision(2), batch -> seen.add(batch.revision()));
    time.pass(10);
    return watcher;
  }

  @AfterEach
  void close() {
    client.close();
  }

  private void assertEventWithin(long millis) {
    cluster.publishEvent();
    time.pass(millis);
    assertEquals(cluster.events, seen);
  }

  /** Lets the watch's member fail at every moment between two checks. */
  private void failAgainAndAgain(Fault fault, long maxMillis) {
    for (int offset = 0; offset < 4_000; offset += 100) {
      time.pass(20_000 + offset);
      FakeCluster.Member member = cluster.call("Watch").member;
      member.suffer(fault);
      assertEventWithin(maxMillis);
      member.suffer(Fault.NONE);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "CUT_OFF"})
  void anEventArrivesWithinThreeSeconds(Fault fault) {
    watch(cluster.client(URLS));
    failAgainAndAgain(fault, 2_700);
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "CUT_OFF"})
  void behindOneAddressAnEventArrivesWithinFiveSeconds(Fault fault) {
    cluster.routeToHealthy();
    watch(cluster.client(URLS[0]));
    failAgainAndAgain(fault, 4_700);
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "CUT_OFF"})
  void aStreamIsJudgedByItselfIfOtherCallsReachAnotherMember(Fault fault) {
    cluster.routeToHealthy();
    cluster.routesCalls = true;
    watch(cluster.client(URLS[0]));
    failAgainAndAgain(fault, 4_700);
  }

  @Test
  void aQuietWatchSurvivesACompactionAndTheEndOfItsStream() {
    watch(cluster.client(URLS[0]));
    cluster.revision = 100;
    time.pass(4_000);
    cluster.compacted = 100;
    cluster.call("Watch").end(Status.INTERNAL.withDescription("RST_STREAM closed stream"));
    assertEventWithin(100);
  }

  @Test
  void afterAGoAwayAWatchStaysOnItsConnectionUntilThatFallsSilent() {
    watch(cluster.client(URLS[0]));
    FakeCall<?, ?> stream = cluster.call("Watch");
    stream.channel.goAway();
    time.pass(30_000);
    assertEquals(stream, cluster.call("Watch"));
    stream.forgotten = true;
    assertEventWithin(2_700);
  }

  @Test
  void anIdleClientAsksLittleAndNothingThatNeedsTheLeader() {
    watch(cluster.client(URLS));
    FakeCall<?, ?> stream = cluster.call("Watch");
    time.pass(60_000);
    assertEquals(stream, cluster.call("Watch"));
    assertEquals(URLS.length, cluster.count(MemberListRequest.class), "one for each connection");
    assertTrue(
        cluster.requests.size() <= 70 + 2 * URLS.length, cluster.requests.size() + " requests");
  }

  @ParameterizedTest
  @CsvSource({"1,1.5", "3,2"})
  void eachCheckOfAQuietWatchTakesTwoTicksAndFewRequests(int addresses, double requests) {
    watch(cluster.client(Arrays.copyOf(URLS, addresses)));
    time.pass(9_000);
    cluster.requests.clear();
    time.timerRuns = 0;
    time.pass(10 * 1_800);
    assertEquals(10 * 2, time.timerRuns);
    assertEquals(10 * requests, cluster.requests.size());
  }

  @Test
  void aPauseOfAnIdleClientRightAfterARequestMakesNoMemberLookLate() {
    watch(cluster.client(URLS));
    cluster.rangeMillis = 150;
    for (int offset = 0; offset < 2_000; offset += 100) {
      time.pass(5_000 + offset);
      Reply<?> read = client.kv().get("k");
      time.pause(1_500);
      time.pass(200);
      assertTrue(read.isDone());
    }
    assertEquals(URLS.length, cluster.count(MemberListRequest.class), "one for each connection");
  }

  @Test
  void behindOneAddressAWatchLeavesAMemberThatOnlyReportsItsStatus() {
    cluster.routeToHealthy();
    watch(cluster.client(URLS[0]));
    failAgainAndAgain(Fault.STALLED, 4_800);
  }

  @Test
  void aWatchThatRequiresNoLeaderStaysOnAMemberThatIsCutOff() {
    watch(cluster.client(URLS).requireLeader(false));
    FakeCall<?, ?> stream = cluster.call("Watch");
    stream.member.suffer(Fault.CUT_OFF);
    cluster.publishEvent();
    time.pass(30_000);
    assertEquals(stream, cluster.call("Watch"));
  }

  @ParameterizedTest
  @CsvSource({"3.3.27,2", "3.4.23,2", "3.4.31,101", "3.5.7,2", "3.5.13,101", "3.7.0,101"})
  void progressIsNotTrustedWhereItCanOvertakeEvents(String version, long next) {
    cluster.members.forEach(each -> each.version = version);
    Watcher watcher = watch(cluster.client(URLS));
    cluster.revision = 100;
    time.pass(10_000);
    assertEquals(next, watcher.nextRevision());
  }

  @Test
  void theVersionOfAnotherMemberBehindTheSameAddressDoesNotAllowProgressRequests() {
    cluster.routesCalls = true;
    cluster.members.get(0).version = "3.5.7";
    Watcher watcher = watch(cluster.client(URLS[0]));
    cluster.route = url -> cluster.members.get(1);
    cluster.revision = 100;
    time.pass(10_000);
    assertEquals(2, watcher.nextRevision());
  }

  @Test
  void aQuietWatchBecomesCurrentSoonAlthoughFewCallsReachItsMember() {
    AtomicInteger turn = new AtomicInteger();
    cluster.routesCalls = true;
    Watcher watcher = watch(cluster.client(URLS[0]));
    cluster.route = url -> cluster.members.get(turn.incrementAndGet() % 6 == 0 ? 0 : 1);
    cluster.revision = 100;
    time.pass(4_000);
    assertEquals(101, watcher.nextRevision());
  }

  @Test
  void aQuietWatchStaysCurrentAlthoughNoCallReachesItsMemberAfterAnEarlyGoAway() {
    Watcher watcher = watch(cluster.client(URLS[0]));
    cluster.route = url -> cluster.members.get(1);
    cluster.call("Watch").channel.goAway();
    cluster.revision = 100;
    time.pass(4_000);
    assertEquals(101, watcher.nextRevision());
  }

  @Test
  void aWatchOnAnOlderEtcdOutlastsTheTokenOfItsStream() {
    cluster.members.forEach(each -> each.version = "3.5.5");
    watch(cluster.client(URLS));
    cluster.call("Watch").tokenExpired = true;
    time.pass(10_000);
    assertEventWithin(100);
  }

  @Test
  void theChecksOfAnOlderEtcdNeedNoTokenOnceItsVersionIsKnown() {
    cluster.members.forEach(each -> each.version = "3.5.5");
    watch(cluster.client(URLS));
    cluster.revision = 100;
    cluster.compacted = 100;
    time.pass(3_000);
    cluster.call("Watch").tokenExpired = true;
    time.pass(10_000);
    assertEventWithin(100);
    failAgainAndAgain(Fault.CUT_OFF, 2_700);
  }

  @Test
  void aCompactedWatchDoesNotHoldBackTheProgressOfTheOthers() {
    Watcher quiet = watch(cluster.client(URLS));
    cluster.revision = 100;
    cluster.compacted = 50;
    Watcher late = client.watches().listen(Watch.key("k").fromRevision(5), batch -> {});
    time.pass(10_000);
    assertTrue(late.ended().isCompletedExceptionally());
    assertEquals(101, quiet.nextRevision());
  }

  @Test
  void theAnswerToAProgressRequestDoesNotAdvanceALaterWatch() {
    Watcher first = watch(cluster.client(URLS));
    cluster.revision = 100;
    FakeCall<?, ?> stream = cluster.call("Watch");
    time.pass(3_000);
    stream.forgotten = true;
    time.pass(600);
    Watcher later = client.watches().listen(Watch.key("k").fromRevision(5), batch -> {});
    stream.respond(stream.about(WatchIds.FIRST + 1).setCreated(true).build());
    stream.respond(stream.about(-1).build());
    time.pass(1);
    assertEquals(List.of(101L, 5L), List.of(first.nextRevision(), later.nextRevision()));
  }
}
