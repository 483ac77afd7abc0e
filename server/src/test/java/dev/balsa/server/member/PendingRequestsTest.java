package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.EntryType;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingRequestsTest {

  private final List<CommandOutcome> outcomes = new ArrayList<>();

  @Test
  void aRequestIsAnsweredOnceHoweverOftenItIsCompleted() {
    PendingRequests pending = new PendingRequests(10, 1_000);
    assertTrue(pending.register(1, outcomes::add, 100, 10));
    pending.complete(1, new CommandOutcome.Done(5));
    pending.complete(1, new CommandOutcome.Done(6));
    pending.failAll(EtcdError.STOPPED);
    assertEquals(List.of(new CommandOutcome.Done(5)), outcomes);
  }

  @Test
  void oneMoreThanTheBoundIsRefusedAndLeavesNoTrace() {
    PendingRequests pending = new PendingRequests(1, 1_000);
    assertTrue(pending.register(1, outcomes::add, 100, 10));
    assertFalse(pending.register(2, outcomes::add, 100, 10));
    assertEquals(1, pending.size());
    pending.complete(1, new CommandOutcome.Done(1));
    assertTrue(pending.register(3, outcomes::add, 100, 10));
  }

  @Test
  void moreBytesThanTheBoundAreRefusedAndLeaveNoTrace() {
    PendingRequests pending = new PendingRequests(10, 100);
    assertTrue(pending.register(1, outcomes::add, 100, 60));
    assertFalse(pending.register(2, outcomes::add, 100, 60));
    pending.complete(1, new CommandOutcome.Done(1));
    assertTrue(pending.register(3, outcomes::add, 100, 100));
  }

  @Test
  void whatWaitedTooLongIsGivenUpWithAnUnknownOutcome() {
    PendingRequests pending = new PendingRequests(10, 1_000);
    assertTrue(pending.register(1, outcomes::add, 100, 10));
    assertTrue(pending.register(2, outcomes::add, 200, 10));
    assertEquals(0, pending.expire(100));
    assertEquals(1, pending.expire(101));
    assertEquals(List.of(new CommandOutcome.Failed(EtcdError.TIMEOUT)), outcomes);
    assertNull(pending.take(1));
    assertEquals(1, pending.size());
  }

  @Test
  void whatHasTakenEffectIsNeitherTooLateNorLostWhileItsAnswerIsHeldBack() {
    PendingRequests pending = new PendingRequests(10, 1_000);
    assertTrue(pending.register(1, outcomes::add, 100, 10));
    assertTrue(
        pending.markProposed(
            new NodeInbox.Proposal(1, EntryType.NORMAL, new byte[0]), ProposalFence.NONE));
    pending.markSettled(1);
    assertEquals(0, pending.expire(101));
    pending.failBefore(pending.nextEpoch(), EtcdError.LEADER_CHANGED);
    assertEquals(List.of(), outcomes);
    pending.complete(1, new CommandOutcome.Done(5));
    assertEquals(List.of(new CommandOutcome.Done(5)), outcomes);
  }
}
