package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.Members;
import dev.balsa.raft.RaftStatus;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A node that fails says why, and leaves its cluster alone. It releases its log and ends all
 * waiting calls, whatever is thrown while it stops.
 */
@Timeout(60)
class FailedNodeTest {

  private final Error full = new InternalError("as for a full heap, which would abort JUnit");
  @AutoClose private final CounterCluster cluster = new CounterCluster();

  private RaftNode<Long, Long> withoutQuorum() throws IOException {
    return cluster.found(1, Members.ofVoters(1L, 2L, 3L));
  }

  private void throwError(long nowNanos) {
    Thread.currentThread().setUncaughtExceptionHandler((thread, expected) -> {});
    throw full;
  }

  /** The first task ends the apply agent, and the second one fails while that closes. */
  private void failTwice(RaftNode<Long, Long> node, Runnable between) {
    node.execute(
        now -> {
          node.execute(this::throwError);
          between.run();
          throwError(now);
        });
    assertSame(full, node.failure().join());
  }

  @Test
  void callersAndTheLogLearnWhatTheStateMachineThrew() throws IOException {
    Logger log = Logger.getLogger(RaftNode.class.getName());
    CompletableFuture<Throwable> logged = new CompletableFuture<>();
    log.setFilter(line -> !logged.complete(line.getThrown()));
    try {
      RaftNode<Long, Long> node = cluster.found(1, Members.ofVoters(1L));
      Throwable ofCommand = causeOfStop(node.propose(new byte[0])); // the counter reads one byte
      assertInstanceOf(BufferUnderflowException.class, ofCommand);
      assertSame(ofCommand, causeOfStop(node.propose(new byte[] {1})));
      assertSame(ofCommand, causeOfStop(node.read()));
      assertSame(ofCommand, logged.join());
    } finally {
      log.setFilter(null);
    }
  }

  private static Throwable causeOfStop(CompletableFuture<Long> request) {
    Throwable thrown = assertThrows(CompletionException.class, request::join).getCause();
    assertEquals(Failure.STOPPED, assertInstanceOf(RequestFailedException.class, thrown).failure());
    return thrown.getCause();
  }

  @Test
  void aLeaderThatHasFailedLetsTheOthersGoOnAlthoughItIsNotClosed() throws IOException {
    Members members = Members.ofVoters(1L, 2L, 3L);
    for (long id = 1; id <= 3; id++) {
      cluster.found(id, members);
    }
    long first = awaitLeaderOtherThan(0, cluster.node(1));
    RaftNode<Long, Long> failed = cluster.node(first);
    failed.execute(
        now -> {
          throw new IllegalStateException("a bug in the state machine");
        });
    failed.failure().join();
    CompletableFuture<RaftStatus> halted = new CompletableFuture<>();
    failed.awaitRaftStatus(any -> true, halted::complete);
    halted.join();
    assertFalse(failed.status().leader());

    RaftNode<Long, Long> other = cluster.node(first % 3 + 1);
    assertNotEquals(first, awaitLeaderOtherThan(first, other));
    assertEquals(0, other.read().join());
  }

  private static long awaitLeaderOtherThan(long former, RaftNode<Long, Long> node) {
    CompletableFuture<RaftStatus> elected = new CompletableFuture<>();
    node.awaitRaftStatus(now -> now.leaderId() != 0 && now.leaderId() != former, elected::complete);
    return elected.join().leaderId();
  }

  @Test
  void aReadThatWaitsEndsWithTheFailure() throws IOException {
    RaftNode<Long, Long> node = withoutQuorum();
    CompletableFuture<Long> read = node.read();
    node.fail(full);
    assertSame(full, causeOfStop(read));
  }

  @Test
  void aSingleMemberStartsAgainAfterAnErrorWhileItClosed() throws IOException {
    RaftNode<Long, Long> node = cluster.found(1, Members.ofVoters(1L));
    assertEquals(5, node.propose(new byte[] {5}).join());
    failTwice(node, () -> {});
    assertEquals(6, cluster.restart(1).propose(new byte[] {1}).join());
  }

  @Test
  void tasksBehindOneThatThrowsStillRun() throws IOException {
    RaftNode<Long, Long> node = cluster.found(1, Members.ofVoters(1L));
    CompletableFuture<Long> ran = new CompletableFuture<>();
    failTwice(node, () -> node.execute(ran::complete));
    node.close();
    assertTrue(ran.isDone());
  }

  @Test
  void callsThatArriveBetweenTheFailureAndTheCloseEnd() throws IOException {
    RaftNode<Long, Long> node = cluster.found(1, Members.ofVoters(1L));
    CompletableFuture<Object> status = new CompletableFuture<>();
    failTwice(node, () -> {});
    node.awaitRaftStatus(any -> false, status::complete);
    node.close();
    assertTrue(status.isDone());
  }

  @Test
  void everyWaitingProposalEndsAlthoughEachCallbackThrows() throws IOException {
    RaftNode<Long, Long> node = withoutQuorum();
    AtomicInteger ended = new AtomicInteger();
    for (int i = 0; i < 10; i++) {
      node.propose(
          SimpleCodec.encode(node.nextRequestId(), new byte[] {1}),
          new ProposalCallback<>() {
            @Override
            public void done(Long result) {
              throw new AssertionError("there is no quorum");
            }

            @Override
            public void onFailure(Failure reason) {
              ended.incrementAndGet();
              throw full;
            }
          });
    }
    assertSame(full, assertThrows(InternalError.class, () -> node.fail(full)));
    assertEquals(10, ended.get());
  }

  @Test
  void everyWaitingReadEndsAlthoughEachCallbackThrows() throws IOException {
    RaftNode<Long, Long> node = withoutQuorum();
    AtomicInteger ended = new AtomicInteger();
    for (int i = 0; i < 10; i++) {
      node.read(
          ReadCallback.of(
              view -> {},
              reason -> {
                ended.incrementAndGet();
                throwError(0);
              }));
    }
    node.close();
    assertEquals(10, ended.get());
  }

  @Test
  void anInterruptedCallerClosesTheNodeAndStaysInterrupted() throws IOException {
    RaftNode<Long, Long> node = cluster.found(1, Members.ofVoters(1L));
    Thread.currentThread().interrupt();
    node.close();
    assertTrue(Thread.interrupted());
    assertFalse(node.failure().isDone());
  }
}
