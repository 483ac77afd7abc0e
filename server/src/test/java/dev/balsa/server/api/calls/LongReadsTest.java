package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.node.RequestSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Clients that list everything in a loop, next to others. */
class LongReadsTest {

  private static final int THREADS = 2;

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final Map<String, UnreadResponseLimit> unread = new HashMap<>();
  private int maxTasks = 10;
  private long now;
  private boolean noThreads;
  private boolean noMemory;

  private final LongReads reads = new LongReads(this::offer, () -> now, THREADS);

  private boolean offer(Runnable task) {
    if (noMemory) {
      throw new OutOfMemoryError("Java heap space");
    } else if (noThreads) {
      throw new CompletionException(new OutOfMemoryError("unable to create native thread"));
    }
    return tasks.size() < maxTasks && tasks.add(task);
  }

  private void list(String client, long nanos) {
    RequestSource source = new RequestSource(client, client);
    Runnable read =
        () -> {
          now += nanos;
          done.add(client);
        };
    reads.add(
        source, unread.get(client), new LongReads.Read(read, () -> done.add("refused " + client)));
  }

  private void runAll() {
    while (!tasks.isEmpty()) {
      runNext();
    }
  }

  private void runNext() {
    tasks.remove().run();
  }

  @Test
  void aClientWithManyListsDelaysOnlyItself() {
    for (int i = 0; i < 1_000; i++) {
      list("busy", 1_000);
    }
    for (int i = 0; i < 100; i++) {
      runNext();
    }
    list("calm", 1_000);
    runAll();
    assertTrue(done.indexOf("calm") <= 100 + THREADS, () -> "after " + done.indexOf("calm"));
    assertEquals(1_001, done.size());
  }

  @Test
  void listsAreServedAgainAfterThreadsCouldNotBeStarted() {
    noThreads = true;
    list("first", 1);
    list("second", 1);
    noThreads = false;
    list("third", 1);
    runAll();
    assertEquals(List.of("refused first", "refused second", "third"), done);
  }

  @Test
  void listsAreServedAgainAfterAnErrorOnTheThreadsOfConnections() {
    noMemory = true;
    assertThrows(OutOfMemoryError.class, () -> list("first", 1));
    assertThrows(OutOfMemoryError.class, () -> list("second", 1));
    noMemory = false;
    list("third", 1);
    runAll();
    assertEquals(List.of("refused first", "refused second", "third"), done);
  }

  @Test
  void aSingleListTakesASingleTask() {
    list("calm", 1_000);
    runNext();
    assertEquals(List.of("calm"), done);
    assertEquals(0, tasks.size());
  }

  @Test
  void clientsShareTheTimeAndNotTheNumberOfLists() {
    for (int i = 0; i < 500; i++) {
      list("large", 9_000);
      list("small", 1_000);
    }
    runAll();
    long large = done.subList(0, 500).stream().filter("large"::equals).count();
    assertTrue(large > 40 && large < 60, () -> large + " large ones of the first 500");
  }

  @Test
  void aClientThatHasNotReceivedItsResponsesGetsNoFurtherOnes() {
    UnreadResponseLimit slow = new UnreadResponseLimit(Accounts.forUnread(1L << 30).unread());
    unread.put("slow", slow);
    assertTrue(slow.add(LongReads.MAX_UNSENT_BYTES + 1));
    list("slow", 1);
    list("other", 1);
    runAll();
    assertEquals(List.of("other"), done);
    slow.remove(LongReads.MAX_UNSENT_BYTES + 1);
    runAll();
    assertEquals(List.of("other", "slow"), done);
  }

  @Test
  void readsAreRefusedWhenThereAreTooManyOrNoThreadIsFree() {
    for (int i = 0; i <= LongReads.MAX_WAITING; i++) {
      list("busy", 1);
    }
    assertEquals(List.of("refused busy"), done);
    runAll();
    done.clear();
    maxTasks = 0;
    list("late", 1);
    assertEquals(List.of("refused late"), done);
    maxTasks = 10;
    list("next", 1);
    runAll();
    assertEquals(List.of("refused late", "next"), done);
  }
}
