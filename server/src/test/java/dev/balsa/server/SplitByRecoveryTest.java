package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.UnavailableException;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client uses neither side of a {@code --force-new-cluster} while both have leaders. */
class SplitByRecoveryTest extends ServerCluster {

  private static final String FORCE = "--force-new-cluster";

  private static BalsaClient connect(String... endpoints) {
    return BalsaClient.builder().endpoints(endpoints).requestTimeout(Duration.ofMinutes(1)).build();
  }

  private BalsaClient connectToAll() {
    return connect(clientUrl(0), clientUrl(1), clientUrl(2));
  }

  private void awaitRefusal(BalsaClient client) {
    Eventually.passes(
        () -> {
          String message =
              assertThrows(UnavailableException.class, () -> client.kv().get("key").await())
                  .getMessage();
          assertTrue(message.contains(clientUrl(0) + " (cluster "), message);
          assertTrue(message.contains(clientUrl(1) + " (cluster "), message);
        });
    assertThrows(UnavailableException.class, () -> client.kv().put("key", "lost").await());
  }

  @Test
  void aRunningAndANewClientRefuseBothSidesOfFixedMembers() throws Exception {
    form();
    try (BalsaClient running = connectToAll()) {
      running.kv().put("key", "shared").await();

      startBalsa(0, FORCE);

      awaitRefusal(running);
      try (BalsaClient fresh = connectToAll()) {
        awaitRefusal(fresh);
      }
      stop(0);
      Eventually.succeeds(UnavailableException.class, () -> running.kv().get("key").await());
      assertEquals(0, running.restoresDetected(), "it has never used the other side");
    }
  }

  @Test
  @Tag("extended")
  void aClientRefusesBothSidesOfMembersWithAJoinList() {
    startThree();
    awaitVoters("a", "b", "c");
    long id = cluster("a").memberId();
    kill("a");
    Eventually.until(
        "another leader", () -> !List.of(0L, id).contains(cluster("b").status().leaderId()));
    put("b", "original");
    kill("b", "c");
    start("a", 0, FORCE);
    put("a", "recovered");
    start("b", 1);
    start("c", 2);
    assertEquals("original", get("b"));

    try (BalsaClient client = connectToAll()) {
      awaitRefusal(client);
    }
  }

  @Test
  @Tag("extended")
  void anOrdinaryRecoveryEndsNoLease() throws Exception {
    form();
    try (BalsaClient client = connectToAll()) {
      Lease lease = client.leases().grant(Duration.ofMinutes(5)).await();
      put(0, "key", "seen by the survivor");
      stop(2);
      stop(0);
      // Member 1 keeps running without a leader, so the client still has its member list.
      startBalsa(0, FORCE);

      client.kv().put(Put.of("key", "recovered").withLease(lease)).await();

      assertEquals("recovered", get(0, "key"));
      assertEquals(0, client.restoresDetected());
    }
  }

  @Test
  void aConnectionThatOpensAfterAChangeOfMembersTakesWork() throws Exception {
    form();
    try (Relay early = new Relay(URI.create(clientUrl(0)).getPort());
        Relay late = new Relay(URI.create(clientUrl(1)).getPort())) {
      late.cut();
      try (BalsaClient client = connect(early.endpoint(), late.endpoint())) {
        client.kv().put("key", "before").await();
        long leaving = server(2).memberApi().cluster().memberId();
        Eventually.passes(() -> assertDoesNotThrow(() -> client.cluster().remove(leaving).await()));

        late.restore();

        long id = server(1).memberApi().cluster().memberId();
        Eventually.until(
            "an answer of the second member",
            () -> client.kv().get(Get.key("key")).await().header().memberId() == id);
        assertEquals(0, client.restoresDetected());
      }
    }
  }
}
