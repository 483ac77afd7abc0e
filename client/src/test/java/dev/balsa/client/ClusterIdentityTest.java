package dev.balsa.client;

import static dev.balsa.client.FakeCluster.URLS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.FakeCluster.Fault;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What it costs that a client checks the cluster of each connection, and when it switches. */
class ClusterIdentityTest {

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private final FakeCluster.Member stranger = cluster.members.getLast();
  private BalsaClient client;

  @AfterEach
  void close() {
    client.close();
  }

  private Reply<?> putAndPass(long millis) {
    Reply<?> put = client.kv().put("k", "v");
    time.pass(millis);
    return put;
  }

  private void assertRefused(Reply<?> reply) {
    assertInstanceOf(UnavailableException.class, reply.exceptionNow());
    assertTrue(reply.exceptionNow().getMessage().contains("different clusters"));
  }

  @Test
  void aHealthyClientAsksEachConnectionOnce() {
    cluster.epoch = 7;
    client = cluster.client(URLS).build();
    time.pass(1_000);
    assertEquals(2 * URLS.length, cluster.requests.size());
    cluster.requests.clear();

    for (int i = 0; i < 100; i++) {
      Reply<?> read = client.kv().get("k");
      time.pass(1_000);
      assertNotNull(read.resultNow());
    }

    assertEquals(100, cluster.requests.size());
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "CUT_OFF", "BAD_GATEWAY", "NOT_FOUND"})
  void anEndpointThatIsDownDoesNotDelayTheFirstRequest(Fault fault) {
    stranger.suffer(fault);
    time.pass(5_000);
    client = cluster.client(URLS).build();

    assertNotNull(putAndPass(50).resultNow());
  }

  @Test
  void theFirstRequestFailsWithoutAnEffect() {
    stranger.clusterId = 2;
    client = cluster.client(URLS).build();

    assertRefused(putAndPass(50));
    assertEquals(List.of(), cluster.stored);
  }

  @Test
  void anElectionInOneClusterDoesNotLetTheOtherServe() {
    stranger.clusterId = 2;
    client = cluster.client(URLS[0], URLS[2]).build();
    time.pass(10_000);

    cluster.members.getFirst().suffer(Fault.CUT_OFF);
    time.pass(3_000);

    assertRefused(putAndPass(50));
  }

  @ParameterizedTest
  @EnumSource(names = {"FROZEN", "CUT_OFF"})
  void whatIsLeftOfTheOldClusterFailsNoRequestAfterARestore(Fault fault) {
    stranger.clusterId = 2;
    stranger.suffer(Fault.BAD_GATEWAY);
    client = cluster.client(URLS[0], URLS[2]).build();
    assertNotNull(putAndPass(10_000).resultNow());

    cluster.members.getFirst().suffer(fault);
    stranger.suffer(Fault.NONE);
    time.pass(1_500);

    Reply<?> read = client.kv().get("k");
    time.pass(9_000);
    assertNotNull(read.resultNow());
    assertEquals(1, client.restoresDetected());
  }

  @Test
  void aMemberOfAnotherClusterWithoutALeaderFailsNoRequest() {
    stranger.clusterId = 2;
    stranger.suffer(Fault.CUT_OFF);
    time.pass(5_000);
    client = cluster.client(URLS).build();

    for (int i = 0; i < 20; i++) {
      Reply<GetResult> read = client.kv().get(Get.key("k").serializable());
      time.pass(500);
      assertFalse(read.resultNow().header().clusterId() == stranger.clusterId);
    }
  }
}
