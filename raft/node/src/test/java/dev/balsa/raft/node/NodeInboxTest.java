package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Reads that race with the shutdown of a member. */
class NodeInboxTest {

  private static final int READS = 20_000;

  /** Counts answers. */
  private record CountedReply(AtomicInteger answers, List<Failure> errors)
      implements ReadCallback<Void> {

    @Override
    public void ready(Void view) {
      throw new AssertionError("no read is confirmed here");
    }

    @Override
    public synchronized void onFailure(Failure error) {
      answers.incrementAndGet();
      errors.add(error);
    }
  }

  @Test
  void aReadAfterTheStopFails() {
    NodeInbox<Void> inbox = new NodeInbox<>(16, () -> {});
    inbox.closeReads();
    List<Failure> errors = new ArrayList<>();
    assertTrue(inbox.offer(new CountedReply(new AtomicInteger(), errors)));
    assertEquals(List.of(Failure.STOPPED), errors);
  }

  @Test
  void everyReadThatRacesWithTheEndIsAnsweredOnce() throws InterruptedException {
    NodeInbox<Void> inbox = new NodeInbox<>(16, () -> {});
    AtomicInteger[] answers = new AtomicInteger[READS];
    CountDownLatch half = new CountDownLatch(READS / 2);
    Thread reader =
        new Thread(
            () -> {
              for (int i = 0; i < READS; i++) {
                answers[i] = new AtomicInteger();
                assertTrue(inbox.offer(new CountedReply(answers[i], new ArrayList<>())));
                half.countDown();
              }
            });
    reader.start();
    half.await();
    inbox.closeReads();
    reader.join();
    for (int i = 0; i < READS; i++) {
      assertEquals(1, answers[i].get(), "read " + i);
    }
  }
}
