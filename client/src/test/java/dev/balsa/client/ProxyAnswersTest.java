package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.PutRequest;
import dev.balsa.api.ServerError;
import dev.balsa.api.WriteId;
import dev.balsa.client.FakeCluster.Fault;
import io.grpc.Status;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the client concludes from the answers of proxies, in virtual time. */
class ProxyAnswersTest {

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private BalsaClient client;

  private void connect(String... urls) {
    client = cluster.client(urls).build();
    time.pass(1_510);
  }

  @AfterEach
  void close() {
    client.close();
  }

  private <T> T within(long millis, Reply<T> reply) {
    time.pass(millis);
    assertTrue(reply.isDone(), "no result after " + millis + " ms");
    return reply.await();
  }

  private Reply<PutResult> putEndedWith(Status status) {
    within(1_000, client.kv().put("k", "first"));
    Reply<PutResult> put = client.kv().put("k", "v");
    cluster.call("Put").end(status);
    return put;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "HTTP status code 404",
        "RBAC: access denied",
        "Channel shutdown invoked",
        "RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM",
        "Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR"
      })
  void noAnswerOfAProxyShowsThatAWriteHadNoEffect(String text) {
    connect(cluster.urls());
    for (Status.Code code : Status.Code.values()) {
      long before = cluster.count(PutRequest.class);
      Reply<PutResult> put = putEndedWith(code.toStatus().withDescription(text));
      assertThrows(OutcomeUnknownException.class, () -> within(1_000, put), code.name());
      assertEquals(before + 2, cluster.count(PutRequest.class), code.name());
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Channel shutdown invoked",
        "GOAWAY closed buffered stream. HTTP/2 error code: NO_ERROR"
      })
  void aWriteThatAClosingConnectionHasNotSentIsSentOnAnother(String text) {
    connect(cluster.urls());
    within(1_000, client.kv().put("k", "first"));
    cluster.unsent = Status.UNAVAILABLE.withDescription(text);
    within(1_000, client.kv().put("k", "second"));
    assertEquals(List.of("first", "second"), cluster.stored);
  }

  @Test
  void aProxyThatDoesNotRouteTheMemberListDelaysNoWrite() {
    cluster.unrouted = Set.of("Ticket", "MemberList", "Status");
    connect(cluster.urls()[0]);
    for (int i = 0; i < 3; i++) {
      within(500, client.kv().put("k", "v"));
      time.pass(3_000);
    }
  }

  @Test
  void aMembersRefusalIsDefiniteAlthoughEtcdsProxyDropsItsCode() {
    connect(cluster.urls());
    Reply<PutResult> put =
        putEndedWith(Status.UNKNOWN.withDescription(ServerError.LEASE_NOT_FOUND.text()));
    assertThrows(InvalidRequestException.class, () -> within(10, put));
    Reply<?> get = client.kv().get("k");
    cluster.call("Range").end(Status.UNKNOWN.withDescription(ServerError.COMPACTED.text()));
    assertThrows(CompactedException.class, () -> within(10, get));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aWithdrawnRouteFailsNoRequestEndsNoWatchAndKeepsTheWriteIds(int dead) {
    cluster.epoch = 7;
    connect(cluster.urls());
    cluster.members.get(dead).suffer(Fault.NOT_FOUND);
    for (int i = 0; i < 12; i++) {
      try (Watcher watcher = client.watches().listen(Watch.key("k"), batch -> {})) {
        within(400, watcher.started());
        within(400, client.kv().put("k", "v"));
        within(400, client.kv().get("k"));
      }
    }
    assertEquals(12, cluster.executed.size());
  }

  @Test
  void writeIdsOutlastATimeInWhichTheOnlyAddressHasNoRoute() {
    cluster.epoch = 7;
    connect(cluster.urls()[0]);
    cluster.members.get(0).suffer(Fault.NOT_FOUND);
    time.in(2_000, () -> cluster.members.get(0).suffer(Fault.NONE));
    within(4_000, client.kv().put("k", "v"));
    assertEquals(1, cluster.executed.size());
  }

  @Test
  void aProxyThatNeverRoutesTicketsDelaysTheFirstWriteBriefly() {
    cluster.epoch = 7;
    cluster.unrouted = Set.of("Ticket");
    connect(cluster.urls());
    within(500, client.kv().put("k", "v"));
    assertFalse(
        cluster.requests.stream()
            .anyMatch(each -> each instanceof PutRequest put && WriteId.in(put) != null));
  }

  @Test
  void aWatchThatIsNeverRoutedEndsWithTheProxysAnswer() {
    cluster.unrouted = Set.of("Watch");
    connect(cluster.urls()[0]);
    Watcher watcher = client.watches().listen(Watch.key("k"), batch -> {});
    var failure = assertThrows(InvalidRequestException.class, () -> within(2_000, watcher.ended()));
    assertTrue(failure.getMessage().contains("404"), failure.getMessage());
  }

  /** A member that keeps restarting can answer a probe between two refusals of its proxy. */
  @Test
  void aWatchThatHasBeenRoutedOutlastsRefusalsBetweenWhichTheMemberAnswers() {
    connect(cluster.urls()[0]);
    Watcher watcher = client.watches().listen(Watch.key("k"), batch -> {});
    within(400, watcher.started());
    cluster.unrouted = Set.of("Watch");
    cluster.call("Watch").end(Status.UNAVAILABLE);
    time.pass(5_000);
    cluster.unrouted = Set.of();
    time.pass(5_000);
    assertFalse(watcher.ended().isDone());
  }

  @Test
  void aWatchWhoseRouteIsGoneForGoodEndsWithTheProxysAnswer() {
    connect(cluster.urls()[0]);
    Watcher watcher = client.watches().listen(Watch.key("k"), batch -> {});
    within(400, watcher.started());
    cluster.unrouted = Set.of("Watch");
    cluster.call("Watch").end(Status.UNAVAILABLE);
    var failure =
        assertThrows(InvalidRequestException.class, () -> within(30_000, watcher.ended()));
    assertTrue(failure.getMessage().contains("404"), failure.getMessage());
  }

  @Test
  void writesWithoutIdsLeaveAConnectionBeforeNginxEndsIt() {
    cluster.serverHeader = "nginx/1.22.1";
    connect(cluster.urls()[0]);
    var puts = Stream.generate(() -> client.kv().put("k", "v")).limit(3_000).toList();
    time.pass(1_000);
    puts.forEach(each -> within(0, each));
    assertEquals(4, cluster.connections.size());
  }

  @Test
  void aNewConnectionToNginxIsLimitedBeforeItsFirstAnswer() {
    cluster.serverHeader = "nginx/1.22.1";
    connect(cluster.urls()[0]);
    within(500, client.kv().put("k", "v"));
    cluster.connections.get(0).goAway();
    time.pass(20);
    cluster.quorumMillis = 100;
    var puts = Stream.generate(() -> client.kv().put("k", "v")).limit(1_024).toList();
    FakeChannel second = cluster.connections.get(1);
    assertEquals(900, cluster.calls.stream().filter(each -> each.channel == second).count());
    time.pass(1_000);
    puts.forEach(each -> within(0, each));
  }
}
