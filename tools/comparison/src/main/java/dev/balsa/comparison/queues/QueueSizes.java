package dev.balsa.comparison.queues;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Op;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.comparison.process.WorkDirectory;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Measures a worker of 32 threads beside a thousand and a million tasks. Each task that runs adds
 * another, so the queue keeps its size. A thousand more tasks are always due.
 */
public final class QueueSizes {

  private static final int THREADS = 32;
  private static final int FEW = 1_000;
  private static final int MANY = 1_000_000;
  private static final int BATCH = 100;
  private static final Duration WARM_UP = Duration.ofSeconds(40);
  private static final Duration LOAD = Duration.ofSeconds(10);
  private static final NewTask<String> TASK = NewTask.of("x".repeat(200));

  private record Kind(String title, IntFunction<NewTask<String>> task) {}

  private static final List<Kind> KINDS =
      List.of(
          new Kind("due", _ -> TASK),
          new Kind("delayed", _ -> TASK.dueIn(Duration.ofDays(1))),
          new Kind("in one group", _ -> TASK.inGroup("one")),
          new Kind("in a group each", n -> TASK.inGroup("g" + n)));

  private QueueSizes() {}

  /** Prints a table in Markdown. */
  public static void main(String[] args) throws IOException, InterruptedException {
    WorkDirectory work = WorkDirectory.create();
    String unused = measure(work.folder("warm-up"), KINDS.getLast(), FEW, WARM_UP);
    System.out.println("| tasks | ms until 32 run | heap, kB | tasks a second |\n|---|--:|--:|--:|");
    for (Kind kind : KINDS) {
      for (int size : List.of(FEW, MANY)) {
        System.out.println(measure(work.folder(kind.title() + size), kind, size, LOAD));
      }
    }
    work.finish(false);
  }

  private static String measure(Path directory, Kind kind, int size, Duration load)
      throws InterruptedException {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(directory).start()) {
      WorkQueue<String> queue = WorkQueue.of(balsa.client(), "queues/bench", String.class);
      fill(balsa.client(), queue, size, kind.task());
      fill(balsa.client(), queue, FEW, _ -> TASK);
      CountDownLatch running = new CountDownLatch(THREADS);
      CountDownLatch go = new CountDownLatch(1);
      LongAdder handled = new LongAdder();
      long heapBefore = usedHeap();
      long start = System.nanoTime();
      try (Worker _ =
          queue.work(
              THREADS,
              task -> {
                running.countDown();
                go.await();
                var added = queue.add(task.group().map(TASK::inGroup).orElse(TASK));
                handled.increment();
              })) {
        running.await();
        double startMillis = (System.nanoTime() - start) / 1e6;
        long heap = usedHeap() - heapBefore;
        go.countDown();
        Thread.sleep(load);
        return "| %,d %s | %.0f | %,d | %,d |"
            .formatted(size, kind.title(), startMillis, heap / 1_000, handled.sum() / load.toSeconds());
      }
    }
  }

  private static void fill(
      BalsaClient client, WorkQueue<String> queue, int size, IntFunction<NewTask<String>> task) {
    for (int first = 0; first < size; first += BATCH) {
      Op[] batch =
          IntStream.range(first, first + BATCH).mapToObj(task).map(queue::addOp).toArray(Op[]::new);
      client.kv().commit(Txn.of(batch)).await();
    }
  }

  private static long usedHeap() {
    System.gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }
}
