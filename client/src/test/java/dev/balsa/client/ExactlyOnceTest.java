package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Empty;
import dev.balsa.api.PutRequest;
import dev.balsa.api.ServerError;
import dev.balsa.api.WriteId;
import dev.balsa.client.FakeCluster.Fault;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * The IDs that the client gives its writes, and what it concludes from refusals; in virtual time.
 */
class ExactlyOnceTest {
  private static final Status EXPIRED =
      Status.FAILED_PRECONDITION.withDescription(ServerError.WRITE_ID_EXPIRED.text());

  private final FakeCluster cluster = new FakeCluster();
  private final BalsaClient client = cluster.client(FakeCluster.URLS).build();

  @BeforeEach
  void connect() {
    cluster.epoch = 7;
    cluster.quorumMillis = 20;
    cluster.time.pass(1_510);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private Reply<PutResult> put() {
    return client.kv().put("k", "v");
  }

  private FakeCall<?, ?> next(String method) {
    for (int i = 0; i < 2_000 && cluster.calls.stream().noneMatch(each -> each.is(method)); i++) {
      cluster.time.pass(1);
    }
    return cluster.call(method);
  }

  private PutResult resultOf(Reply<PutResult> put) {
    cluster.time.pass(1_000);
    assertTrue(put.isDone(), "no result after a second");
    return put.await();
  }

  private Stream<PutRequest> puts() {
    return cluster.requests.stream()
        .filter(PutRequest.class::isInstance)
        .map(PutRequest.class::cast);
  }

  private List<WriteId> ids() {
    return puts().map(WriteId::in).toList();
  }

  @Test
  void aWriteAtAFrozenMemberGoesToAnotherWithTheSameId() {
    Reply<PutResult> put = put();
    next("Put").member.suffer(Fault.FROZEN);
    resultOf(put);
    assertEquals(List.of(ids().get(0), ids().get(0)), ids());
  }

  @Test
  void writesShareOneTicketKeepTheirOrderAndUseTheirSlotsAgain() {
    cluster.time.pass(100);
    cluster.requests.clear(); // the new connections were asked for their cluster
    for (int round = 0; round < 2; round++) {
      List<Reply<PutResult>> all =
          Stream.of("a", "b", "c").map(value -> client.kv().put("k", value)).toList();
      cluster.time.pass(100);
      assertTrue(all.stream().allMatch(Reply::isDone));
    }
    assertEquals(
        "abcabc", puts().map(put -> put.getValue().toStringUtf8()).collect(Collectors.joining()));
    assertEquals(1, cluster.count(Empty.class));
    assertEquals(6, ids().stream().distinct().count());
    assertEquals(3, ids().stream().map(WriteId::slot).distinct().count());
  }

  @Test
  void aFirstWriteGetsAnIdAlsoIfAnElectionTakesMostOfItsTimeout() {
    try (BalsaClient hurried =
        cluster.client(FakeCluster.URLS).requestTimeout(Duration.ofSeconds(2)).build()) {
      cluster.time.pass(1_510);
      cluster.members.forEach(each -> each.suffer(Fault.FROZEN));
      Reply<PutResult> put = hurried.kv().put("k", "v");
      cluster.time.pass(1_300);
      cluster.members.forEach(each -> each.suffer(Fault.NONE));
      next("Put").end(Status.UNAVAILABLE);
      resultOf(put);
      assertEquals(List.of(ids().get(0), ids().get(0)), ids());
    }
  }

  @Test
  void writesThatGetNoTicketEndInTime() {
    try (BalsaClient hurried =
        cluster.client(FakeCluster.URLS).requestTimeout(Duration.ofSeconds(2)).build()) {
      cluster.time.pass(1_510);
      cluster.members.forEach(each -> each.suffer(Fault.FROZEN));
      List<Reply<PutResult>> puts = new ArrayList<>();
      for (int i = 0; i < 60; i++) {
        puts.add(hurried.kv().put("k", "v"));
        cluster.time.pass(100);
        assertTrue(i < 22 || puts.get(i - 22).isDone(), "write " + (i - 22));
      }
    }
  }

  @Test
  void anIdleClientRenewsItsTicketBeforeItWrites() {
    resultOf(put());
    cluster.time.pass(31_000);
    resultOf(put());
    assertEquals(List.of(1L, 2L), ids().stream().map(WriteId::position).toList());
  }

  @Test
  void aQuietClientWritesAfterOtherClientsHaveOverrunTheCache() {
    resultOf(put());
    cluster.horizon = cluster.revision = 22_000;
    assertEquals(22_001, resultOf(put()).revision());
  }

  @Test
  void aFailoverWithATicketFromBeforeAnOverrunLeavesTheOutcomeUnknown() {
    resultOf(put());
    cluster.horizon = cluster.revision = 22_000;
    Reply<PutResult> put = put();
    next("Put").end(Status.UNAVAILABLE);
    assertThrows(OutcomeUnknownException.class, () -> resultOf(put));
    assertEquals(22_001, resultOf(put()).revision());
  }

  @Test
  void aSteadyWriterNeverWaitsForATicket() {
    resultOf(put());
    cluster.quorumMillis = 250;
    put().cancel(false);
    cluster.time.pass(300);
    for (int i = 0; i < 50; i++) {
      long before = puts().count();
      var unused = put();
      assertEquals(before + 1, puts().count());
      cluster.time.pass(400);
    }
  }

  @Test
  void aRefusedRetryLeavesTheOutcomeUnknown() {
    for (Status refusal : List.of(EXPIRED, Status.PERMISSION_DENIED)) {
      Reply<PutResult> put = put();
      next("Put").end(Status.UNAVAILABLE);
      next("Put").end(refusal);
      assertThrows(OutcomeUnknownException.class, () -> resultOf(put));
    }
    assertEquals(4, ids().size());
  }

  @Test
  void aRecordedErrorIsTheTrueResultAlsoAfterALostResponse() {
    Reply<PutResult> put = put();
    next("Put").end(Status.UNAVAILABLE);
    next("Put").end(Status.NOT_FOUND.withDescription(ServerError.LEASE_NOT_FOUND.text()));
    assertThrows(InvalidRequestException.class, () -> resultOf(put));
  }

  @Test
  void aRetryThatMeetsAServerWithoutTheFeatureKeepsItsId() {
    Reply<PutResult> put = put();
    next("Put").end(Status.UNAVAILABLE);
    next("Put").end(Status.UNIMPLEMENTED);
    resultOf(put);
    assertEquals(List.of(ids().get(0), ids().get(0), ids().get(0)), ids());
  }

  @Test
  void aRefusedFirstAttemptStartsOverWithANewIdAndThenWithNone() {
    Reply<PutResult> put = put();
    next("Put").end(EXPIRED);
    cluster.epoch = 8;
    next("Put").end(EXPIRED);
    resultOf(put);
    assertEquals(8, ids().get(1).epoch());
    assertNull(ids().get(2));
  }

  @Test
  void behindAProxyThatDoesNotRouteTicketsAWriteIsSentOnceWithoutAnId() {
    cluster.ticketPage = Status.UNKNOWN.withDescription("HTTP status code 405");
    Reply<PutResult> put = put();
    next("Put").end(Status.UNAVAILABLE);
    assertThrows(OutcomeUnknownException.class, () -> resultOf(put));
    assertEquals(Collections.singletonList(null), ids());
  }

  @Test
  void aRunningClientBeginsToUseIdsWhenItsClusterHasThem() {
    cluster.epoch = 0;
    resultOf(put());
    cluster.epoch = 7;
    cluster.time.pass(120_000);
    resultOf(put());
    assertNull(ids().get(0));
    assertNotNull(ids().get(1));
  }
}
