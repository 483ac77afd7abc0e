package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.StatusResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** One page can show all members, because each member can query the others' status. */
class MemberStatusTest extends ServerCluster {

  @Test
  void aMemberReportsItsStatusToPeersUntilItStops() throws Exception {
    form();
    put(0, "a", "1");
    long asked = server(1).memberApi().cluster().memberId();
    StatusResponse received = send(asked);
    assertEquals("3.7.0", received.getVersion());
    assertEquals(status(0).getLeader(), received.getLeader());
    assertTrue(received.getRaftIndex() >= received.getRaftAppliedIndex());
    assertTrue(received.getDbSize() > 0);
    stop(1);
    assertNull(send(asked));
    assertNull(send(12345), "nobody has this id");
  }

  private StatusResponse send(long memberId) throws Exception {
    CompletableFuture<StatusResponse> response = new CompletableFuture<>();
    server(0).memberApi().membership().queriesTo(memberId).status(response::complete);
    return response.get(30, TimeUnit.SECONDS);
  }
}
