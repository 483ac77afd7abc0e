package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.RequestSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Clients that list everything in a loop, next to others. */
class LongReadsTest {

  private static final int THREADS = 2;

  private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
  private final List<String> done = new ArrayList<>();
  private final Map<String, UnreadResponseLimit> unread = new HashMap<>();
  private int maxTasks = 10;
  private long now;

  private final ArrayDeque<Runnable> bulkTasks = new ArrayDeque<>();
  private final ShortRequests shortRequests = new ShortRequests(() -> now);
  private final LongReads reads =
      new LongReads(
          task -> tasks.size() < maxTasks && tasks.add(task),
          task -> tasks.size() < maxTasks && bulkTasks.add(task),
          shortRequests,
          () -> now,
          THREADS);

  private void list(String client, long nanos) {
    RequestSource source = new RequestSource(client, client);
    Runnable read =
        () -> {
          now += nanos;
          done.add(client);
        };
    reads.add(
        source,
        unread.get(client),
        new LongReads.Read(read, () -> done.add("refused " + client), () -> false));
  }

  private void runAll() {
    while (!tasks.isEmpty() || !bulkTasks.isEmpty()) {
      runNext();
    }
  }

  private void runNext() {
    (tasks.isEmpty() ? bulkTasks : tasks).remove().run();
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
  void aSingleListTakesASingleTask() {
    list("calm", 1_000);
    runNext();
    assertEquals(List.of("calm"), done);
    assertEquals(0, tasks.size() + bulkTasks.size());
  }

  @Test
  void onlyTheFirstOfManyListsRunsOnTheThreadsOfOtherClients() {
    for (int i = 0; i < 10; i++) {
      list("busy", 1_000);
    }
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
    assertEquals(List.of("busy"), done);
    list("calm", 1_000);
    tasks.remove().run();
    assertEquals(List.of("busy", "calm"), done);
    runAll();
    assertEquals(11, done.size());
  }

  @Test
  void aListThatFollowsTheAnswerToTheLastOneDoesNotCountAsOneOfSeveral() {
    Runnable answerAndGetTheNext = () -> list("calm", 1_000);
    reads.add(
        new RequestSource("calm", "calm"),
        null,
        new LongReads.Read(answerAndGetTheNext, () -> done.add("refused"), () -> true));
    runNext();
    assertEquals(0, bulkTasks.size());
    runAll();
    assertEquals(List.of("calm"), done);
  }

  @Test
  void clientsWithManyListsLeaveOneCoreToTheOthers() {
    for (int i = 0; i < 10; i++) {
      list("busy", 1_000);
      list("also busy", 1_000);
    }
    while (!tasks.isEmpty() || !bulkTasks.isEmpty()) {
      assertTrue(bulkTasks.size() < THREADS, () -> bulkTasks.size() + " threads");
      runNext();
    }
    assertEquals(20, done.size());
  }

  /** A client with many lists, after which no other request has come for long. */
  private void listAlone() {
    for (int i = 0; i < 20; i++) {
      list("busy", ShortRequests.RECENT_NANOS / 4);
    }
    while (done.size() < 8) {
      runNext();
    }
  }

  private void runOnTheThreadsOfOtherClients() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Test
  void aClientThatHasTheServerToItselfDoesNotGiveWay() {
    listAlone();
    runOnTheThreadsOfOtherClients();
    assertEquals(20, done.size());
  }

  @Test
  void aClientThatWasAloneGivesWayFromItsNextListOnWhenAShortRequestComes() {
    listAlone();
    shortRequests.note();
    runOnTheThreadsOfOtherClients();
    assertEquals(9, done.size());
    runAll();
    assertEquals(20, done.size());
  }

  @Test
  void aClientThatWasAloneGivesWayToTheListOfAnother() {
    listAlone();
    list("calm", 1_000);
    tasks.remove().run();
    tasks.remove().run();
    assertTrue(done.contains("calm"), done::toString);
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
    UnreadResponseLimit slow = new UnreadResponseLimit(new UnreadResponseLimit.Total(1L << 30));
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
