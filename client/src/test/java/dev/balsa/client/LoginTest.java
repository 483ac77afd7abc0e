package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.ServerError;
import dev.balsa.client.FakeCluster.Fault;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** When the client logs in, in virtual time. */
class LoginTest {

  private final FakeCluster cluster = new FakeCluster();
  private final VirtualTime time = cluster.time;
  private final BalsaClient client =
      cluster.client(FakeCluster.URLS[0]).user("ada", "secret").build();

  @AfterEach
  void close() {
    client.close();
  }

  private long logins() {
    return cluster.count(AuthenticateRequest.class);
  }

  private void assertWrites() {
    Reply<PutResult> put = client.kv().put("k", "v");
    time.pass(50);
    assertNotNull(put.getNow(null));
  }

  private void reconnect() {
    cluster.connections.forEach(FakeChannel::goAway);
    time.pass(1_000);
  }

  @Test
  void aTokenOutlastsItsConnectionUntilAMemberRefusesIt() {
    cluster.epoch = 7;
    assertWrites();
    reconnect();
    assertWrites();
    assertEquals(1, logins());
    cluster.expiredToken = cluster.lastToken;
    reconnect();
    assertWrites();
    assertEquals(2, logins());
  }

  @Test
  void aLoginDoesNotWaitForTheExecutorBecauseLeasesDependOnIt() {
    List<Runnable> held = new ArrayList<>();
    try (BalsaClient busy =
        cluster.client(FakeCluster.URLS[0]).user("ada", "secret").executor(held::add).build()) {
      Reply<PutResult> put = busy.kv().put("k", "v");
      time.pass(50);
      List.copyOf(held).forEach(Runnable::run); // only once, so it has to be the put's completion
      assertNotNull(put.getNow(null));
    }
  }

  @Test
  void aTokenOutlastsARestartWithALongElection() {
    cluster.epoch = 7;
    assertWrites();
    reconnect();
    cluster.members.get(0).suffer(Fault.CUT_OFF);
    Reply<?> get = client.kv().get("k");
    time.pass(8_000);
    cluster.members.get(0).suffer(Fault.NONE);
    time.pass(1_500);
    assertNotNull(get.getNow(null));
    assertEquals(1, logins());
  }

  @Test
  void aRestoredEtcdGetsNoWriteWithATokenFromTheLostPartOfItsLog() {
    cluster.lastToken = 100;
    assertWrites();
    cluster.lastToken = 0;
    reconnect();
    assertWrites();
  }

  @Test
  void noRequestFailsWhileMembersRefuseEachOthersTokens() {
    cluster.epoch = 7;
    cluster.separateKeys = true;
    cluster.quorumMillis = 3;
    try (BalsaClient all = cluster.client(FakeCluster.URLS).user("ada", "secret").build()) {
      List<Reply<?>> replies = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        replies.add(i % 3 == 0 ? all.kv().get("k") : all.kv().put("k", "v" + i));
        time.pass(i % 10);
      }
      time.pass(1_000);
      replies.forEach(reply -> assertNotNull(reply.getNow(null)));
      assertEquals(133, cluster.stored.size());
    }
  }

  @Test
  void aWatchMovesToTheMemberThatHasIssuedItsToken() {
    cluster.separateKeys = true;
    try (BalsaClient all = cluster.client(FakeCluster.URLS).user("ada", "secret").build()) {
      time.pass(1_000);
      List<Object> events = new ArrayList<>();
      var unused = all.watches().listen(Watch.key("k"), events::add);
      time.pass(1_000);
      cluster.publishEvent();
      time.pass(50);
      assertEquals(1, events.size());
      // Each member that refuses the token has to name its cluster with one of its own.
      assertTrue(logins() <= 1 + FakeCluster.URLS.length, () -> logins() + " logins");
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"AUTH_FAILED", "REQUEST_TOO_MANY_REQUESTS"})
  void failedLoginsAreRepeatedRarelyAndAtRandomTimes(ServerError error) {
    cluster.loginRefusal = Status.UNKNOWN.withDescription(error.text());
    List<Long> times = new ArrayList<>();
    Reply<?> get = client.kv().get("k");
    for (; time.now() < 9_000; time.pass(5)) {
      get = get.isDone() ? client.kv().get("k") : get;
      if (logins() > times.size()) {
        times.add(time.now());
      }
    }
    assertTrue(times.size() <= 12, times::toString);
    assertTrue(times.get(5) - times.get(4) != times.get(6) - times.get(5), times::toString);
    cluster.loginRefusal = null;
    time.pass(4_000);
    assertWrites();
    cluster.expiredToken = cluster.lastToken;
    assertWrites();
  }

  @Test
  void aSlowLoginBehindABalancerIsCopiedOnlyOnceInTwoSeconds() {
    AtomicInteger next = new AtomicInteger();
    cluster.routesCalls = true;
    cluster.route = url -> cluster.members.get(next.incrementAndGet() % 3);
    assertWrites();
    assertWrites();
    cluster.expiredToken = cluster.lastToken;
    cluster.loginMillis = 2_000;
    Reply<?> get = client.kv().get("k");
    time.pass(2_100);
    assertNotNull(get.getNow(null));
    assertEquals(3, logins());
  }
}
