package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.CompactedException;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.Watch;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Broken, refused and silent connections, and what the client does about each. */
class FaultTest extends OnEachServer {

  private Relay proxy;
  private BalsaClient far;

  @BeforeEach
  void connectThroughAProxy() {
    proxy = new Relay(server.clientPort());
    far = shortTimeouts().build();
  }

  private BalsaClient.Builder shortTimeouts() {
    return BalsaClient.builder()
        .endpoints(proxy.endpoint())
        .requestTimeout(MAX_REQUEST)
        .silenceLimit(Duration.ofMillis(300))
        .connectTimeout(Duration.ofMillis(500))
        .reconnectPause(Duration.ofMillis(20), Duration.ofMillis(200));
  }

  @AfterEach
  void closeTheProxy() {
    far.close();
    proxy.close();
  }

  @Test
  void aWatchDeliversExactlyOnceAcrossManyBrokenConnections() {
    Recorder seen = Recorder.of(far, Watch.prefix("k"));
    List<String> expected = new ArrayList<>();
    for (int i = 0; i < 60; i++) {
      client.kv().put("k" + i % 3, "" + i).await();
      expected.add("k" + i % 3 + "=" + i);
      if (i % 10 == 5) {
        proxy.drop();
      }
    }
    assertEquals(expected, seen.awaitChanges(expected.size()));
    seen.watcher().close();
    assertEquals(expected, seen.changes());
    assertTrue(seen.disconnects() >= 1);
  }

  @Test
  void changesDuringAnOutageAreDeliveredAfterwards() {
    Recorder seen = Recorder.of(far, Watch.prefix("k"));
    proxy.cut();
    seen.awaitDisconnect();
    client.kv().put("k", "1").await();
    client.kv().delete("k").await();
    proxy.restore();
    assertEquals(List.of("k=1", "-k"), seen.awaitChanges(2));
  }

  @Test
  void aHostNameIsResolvedAgainWhenItsAddressChanges() {
    try (MovingName name = new MovingName();
        Relay elsewhere = new Relay(server.clientPort())) {
      name.leadTo(proxy.port());
      try (BalsaClient named = shortTimeouts().endpoints(name.endpoint()).build()) {
        Recorder seen = Recorder.of(named, Watch.prefix("k"));
        Lease lease = named.leases().grant(Duration.ofSeconds(60)).await();
        int lookUps = name.lookUps();
        name.leadTo(elsewhere.port());
        // Nobody was told: only the end of the connection is a reason to ask again.
        proxy.cut();
        client.kv().put("k", "1").await();
        assertEquals(List.of("k=1"), seen.awaitChanges(1));
        assertEquals("1", named.kv().get("k").await().orElseThrow().valueText());
        lease.put("alive", "yes").await();
        assertTrue(name.lookUps() > lookUps);
        assertTrue(elsewhere.connections() > 0);
        lease.close();
      }
    }
  }

  @Test
  void oneReachableAddressOfAHostNameIsEnough() {
    try (MovingName name = new MovingName();
        Relay dead = new Relay(server.clientPort())) {
      dead.cut();
      name.leadTo(dead.port(), proxy.port());
      try (BalsaClient named = shortTimeouts().endpoints(name.endpoint()).build()) {
        named.kv().put("k", "1").await();
        name.leadTo(proxy.port(), dead.port());
        proxy.drop();
        assertEquals("1", named.kv().get("k").await().orElseThrow().valueText());
        assertTrue(dead.connections() > 0);
      }
    }
  }

  @Test
  void aCompactionWhileDisconnectedIsReportedWithItsRevision() {
    Recorder seen = Recorder.of(far, Watch.prefix("k"));
    proxy.cut();
    seen.awaitDisconnect();
    client.kv().put("k", "1").await();
    long last = client.kv().put("k", "2").await().revision();
    client.kv().compact(last).await();
    awaitEveryMember();
    proxy.restore();
    CompactedException end = assertInstanceOf(CompactedException.class, seen.awaitEnd());
    assertEquals(last, end.compactRevision());
    assertEquals(List.of(), seen.changes());
  }

  @Test
  void aBlackholedConnectionIsDetectedAndReplaced() {
    Recorder seen = Recorder.of(far, Watch.prefix("k"));
    proxy.swallow();
    client.kv().put("k", "1").await();
    seen.awaitDisconnect();
    proxy.restore();
    assertEquals(List.of("k=1"), seen.awaitChanges(1));
  }

  @Test
  @Tag("extended")
  void aResponseThatTakesFarLongerThanTheSilenceLimitArrives() {
    String value = "v".repeat(1_400_000);
    client.kv().put("k", value).await();
    proxy.throttleResponses(400_000);
    assertEquals(value, far.kv().get("k").await().orElseThrow().valueText());
  }

  @Test
  @Tag("extended")
  void checksNeitherMoveNorChangeAQuietWatch() {
    RequestTap tap = new RequestTap();
    try (BalsaClient tapped =
        BalsaClient.builder().endpoints(proxy.endpoint()).interceptors(tap).build()) {
      long next = client.kv().put("k", "1").await().revision() + 1;
      Recorder seen = Recorder.of(tapped, Watch.prefix("k").fromRevision(next));
      assertThrows(
          OutcomeUnknownException.class, () -> seen.watcher().ended().await(Duration.ofSeconds(6)));
      client.kv().put("k", "2").await();
      assertEquals(List.of("k=2"), seen.awaitChanges(1));
      assertEquals(1, tap.watchesCreated());
    }
  }

  @Test
  void aSilentConnectionIsReplacedAlsoIfEachRequestTimesOutBefore() {
    Duration timeout = Duration.ofMillis(500);
    try (BalsaClient hasty =
        shortTimeouts().requestTimeout(timeout).silenceLimit(timeout.multipliedBy(2)).build()) {
      awaitResponse(hasty);
      proxy.forgetConnections();
      awaitResponse(hasty);
    }
  }

  @Test
  void aWatchLeavesASilentServerAlsoIfThatWasRemovedFromTheEndpoints() {
    try (BalsaClient patient = shortTimeouts().requestTimeout(Duration.ofHours(1)).build()) {
      Recorder seen = Recorder.of(patient, Watch.prefix("k"));
      proxy.forgetConnections();
      patient.setEndpoints(client.endpoints());
      client.kv().put("k", "1").await();
      assertEquals(List.of("k=1"), seen.awaitChanges(1));
    }
  }

  @Test
  @Timeout(120)
  void aLockThatIsHeldAgainIsNotMistakenForARestoredOne() {
    RequestTap tap = new RequestTap();
    try (BalsaClient tapped = shortTimeouts().interceptors(tap).build()) {
      Lease lease = tapped.leases().grant(Duration.ofSeconds(6)).await();
      tapped.locks().acquire("job", lease).await().unlock().await();
      HeldLock again = tapped.locks().acquire("job", lease).await();
      // Leases are checked one after another, so a request for the second ends the first's check.
      tapped.locks().acquire("other", Duration.ofMinutes(1)).await().unlock().await();
      proxy.drop();
      List<String> requests = new ArrayList<>();
      Eventually.until(
          "two checks of the lease",
          () -> {
            requests.addAll(tap.drain());
            assertEquals(0, tapped.restoresDetected());
            return Collections.frequency(requests, "LeaseTimeToLive") >= 2;
          });
      assertTrue(again.isHeld());
    }
  }

  private static void awaitResponse(BalsaClient from) {
    Eventually.succeeds(BalsaException.class, () -> from.kv().get("k").await());
  }

  @Test
  void aReadIsRetriedUntilTheServerIsBack() {
    client.kv().put("k", "1").await();
    assertTrue(far.kv().get("k").await().isPresent());
    proxy.cut();
    var reply = far.kv().get("k");
    proxy.restore();
    assertEquals("1", reply.await().orElseThrow().valueText());
  }

  @Test
  void aWriteThatWasNeverSentIsSentWhenTheServerIsBack() {
    far.kv().get("k").await();
    proxy.cut();
    Reply<?> first = far.kv().put("k", "1");
    proxy.restore();
    try {
      first.await();
    } catch (OutcomeUnknownException cutInFlight) {
      // The cut was not noticed yet when the write was sent. It is now.
      far.kv().put("k", "1").await();
    }
    assertEquals("1", client.kv().get("k").await().orElseThrow().valueText());
  }

  @Test
  void inAnOlderClusterALostResponseMeansAnUnknownOutcomeUnlessTheWriteIsIdempotent() {
    far.close();
    far = shortTimeouts().interceptors(new OlderCluster()).build();
    far.kv().put("k", "1").await();
    proxy.dropResponses();
    Reply<?> once = far.kv().put("once", "1");
    Reply<?> again = far.kv().put(Put.of("again", "1").idempotent());
    assertThrows(OutcomeUnknownException.class, once::await);
    proxy.restore();
    again.await();
    assertEquals(1, client.kv().get("once").await().orElseThrow().version());
    assertTrue(client.kv().get("again").await().orElseThrow().version() >= 1);
  }

  @Test
  void withoutAnyServerARequestFailsInTimeAndCertainlyHadNoEffect() {
    proxy.cut();
    try (BalsaClient hasty = shortTimeouts().requestTimeout(Duration.ofMillis(300)).build()) {
      assertThrows(UnavailableException.class, () -> hasty.kv().put("k", "1").await());
      assertThrows(UnavailableException.class, () -> hasty.kv().get("k").await());
    }
  }

  @Test
  void theReconnectBackoffStaysBounded() {
    far.kv().get("k").await();
    proxy.cut();
    int before = proxy.connections();
    // The network library's own pauses would have grown to minutes by the twelfth attempt.
    Eventually.value(
        "twelve attempts", TIMEOUT, () -> proxy.connections() - before, attempts -> attempts >= 12);
    proxy.restore();
    assertEquals(Optional.empty(), far.kv().get("k").await());
  }

  @Test
  void requestsInFlightFailWhenTheClientIsClosed() {
    client.kv().get("k").await();
    proxy.cut();
    var waiting = far.kv().get("k");
    var pausing = far.kv().put("k", "1");
    far.close();
    assertThrows(ClientClosedException.class, waiting::await);
    assertThrows(BalsaException.class, pausing::await);
  }

  @Test
  void aClosedClientLeaksNothing() throws Exception {
    far.close();
    BalsaClient one = BalsaClient.connect(proxy.endpoint());
    one.watches().listen(Watch.prefix("k"), new Recorder()).started().await();
    one.leases().grant(Duration.ofSeconds(10)).await();
    assertTrue(clientThreads() > 0);
    one.close();
    client.close();
    client = null;
    for (Thread each : Thread.getAllStackTraces().keySet()) {
      if (isOfTheClient(each.getName())) {
        assertTrue(each.isDaemon());
        each.join(TIMEOUT.toMillis());
      }
    }
    assertEquals(0, clientThreads(), FaultTest::clientStacks);
  }

  private static String clientStacks() {
    StringBuilder stacks = new StringBuilder();
    Thread.getAllStackTraces()
        .forEach(
            (thread, stack) -> {
              if (isOfTheClient(thread.getName())) {
                stacks.append(thread).append(Arrays.toString(stack)).append('\n');
              }
            });
    return stacks.toString();
  }

  /** The server's threads have similar names. */
  private static boolean isOfTheClient(String thread) {
    return thread.matches("balsa-client-(timer|\\d+)");
  }

  private static long clientThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(each -> each.isAlive() && isOfTheClient(each.getName()))
        .count();
  }

  @Test
  void aRequestCanBeCancelled() {
    proxy.cut();
    var reply = far.kv().get("k");
    assertTrue(reply.cancel(true));
    assertThrows(CancellationException.class, reply::join);
  }

  @Test
  void aLeaseIsRenewedAcrossBrokenConnections() {
    Lease lease = far.leases().grant(Duration.ofSeconds(6)).await();
    lease.put("alive", "yes").await();
    for (int i = 0; i < 2; i++) {
      proxy.drop();
      Renewals.awaitNext(lease);
    }
    assertTrue(lease.isAlive());
    assertEquals("yes", client.kv().get("alive").await().orElseThrow().valueText());
    lease.close();
  }

  @Test
  void theOwnerKnowsThatItsLeaseIsLostBeforeTheServerRemovesItsKeys() {
    Lease lease = far.leases().grant(Duration.ofSeconds(3)).await();
    lease.put("alive", "yes").await();
    awaitEveryMember();
    Recorder seen = Recorder.of(client, Watch.key("alive"));
    proxy.cut();
    LeaseLostException lost = lease.lost().await(TIMEOUT);
    assertTrue(lost.getMessage().contains("in time"), lost.getMessage());
    assertEquals(List.of("-alive"), seen.awaitChanges(1));
  }
}
