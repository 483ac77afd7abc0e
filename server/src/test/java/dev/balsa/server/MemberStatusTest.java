package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.StatusResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** One page can show all members, because each member can query the others' status. */
class MemberStatusTest extends ServerTrio {

  @Test
  void aMemberTellsTheOthersHowItIsUntilItIsGone() throws Exception {
    form();
    put(0, "a", "1");
    long asked = servers[1].memberApi().cluster().memberId();
    StatusResponse told = ask(asked);
    assertEquals("3.7.0", told.getVersion());
    assertEquals(status(0).getLeader(), told.getLeader());
    assertTrue(told.getRaftIndex() >= told.getRaftAppliedIndex());
    assertTrue(told.getDbSize() > 0);
    stop(1);
    assertNull(ask(asked));
    assertNull(ask(12345), "nobody has this id");
  }

  private StatusResponse ask(long memberId) throws Exception {
    CompletableFuture<StatusResponse> answer = new CompletableFuture<>();
    servers[0].memberApi().membership().queriesTo(memberId).status(answer::complete);
    return answer.get(30, TimeUnit.SECONDS);
  }
}
