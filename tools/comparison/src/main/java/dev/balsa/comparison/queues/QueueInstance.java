package dev.balsa.comparison.queues;

import dev.balsa.comparison.process.Place;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.IntStream;

/** One instance. It answers each line of its input with a number. */
public final class QueueInstance {

  static final String BALSA = "Balsa";
  static final String DB_SCHEDULER = "db-scheduler";

  private static final int THREADS = 32;
  private static final int VALUE_BYTES = 200;
  private static final String SINGLE = "!";

  /** Lets the last task end, so that the next one finds the queue idle. */
  private static final Duration PAUSE = Duration.ofMillis(20);

  private final TaskSystem system;
  private final LongAdder handled = new LongAdder();
  private final BlockingQueue<Long> singleStarts = new LinkedBlockingQueue<>();
  private final List<String> values;

  private QueueInstance(TaskSystem system) {
    this.system = system;
    Random random = new Random(1);
    values = IntStream.range(0, 1_000).mapToObj(_ -> letters(random)).toList();
    system.work(
        THREADS,
        value -> {
          handled.increment();
          if (value.startsWith(SINGLE)) {
            singleStarts.add(System.nanoTime());
          }
        });
  }

  private static String letters(Random random) {
    return new String(random.ints(VALUE_BYTES, 'a', 'z' + 1).toArray(), 0, VALUE_BYTES);
  }

  /** Takes the system, the number of instances, and the {@link Place}. */
  public static void main(String[] args) throws Exception {
    Place place = Place.parse(List.of(args).subList(2, args.length));
    boolean alone = args[1].equals("1");
    QueueInstance instance =
        new QueueInstance(
            args[0].equals(BALSA)
                ? new BalsaTasks(place, alone)
                : new DbSchedulerTasks(place, alone));
    System.out.println(0);
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = input.readLine(); line != null; line = input.readLine()) {
      String[] words = line.split(" ", -1);
      long end = System.nanoTime() + Long.parseLong(words[1]) * 1_000_000;
      System.out.println(
          switch (words[0]) {
            case "load" -> instance.load(end);
            case "drain" -> instance.drain();
            case "single" -> instance.medianStartNanos(end);
            default -> throw new IllegalArgumentException(line);
          });
    }
    System.exit(0);
  }

  /** Returns how many tasks this instance has run meanwhile. */
  private long load(long endNanos) throws Exception {
    long before = handled.sum();
    List<Callable<Void>> producers = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      int first = i * values.size() / THREADS;
      producers.add(
          () -> {
            for (int n = first; endNanos - System.nanoTime() > 0; n++) {
              system.add(values.get(n % values.size()));
            }
            return null;
          });
    }
    try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
      for (Future<Void> each : threads.invokeAll(producers)) {
        each.get();
      }
    }
    return handled.sum() - before;
  }

  /** Waits until the queue is empty, and returns how many tasks it had. */
  private long drain() throws InterruptedException {
    long left = system.unfinished();
    while (system.unfinished() > 0) {
      Thread.sleep(10 * PAUSE.toMillis());
    }
    return left;
  }

  /** From the call that adds a task until its handler starts. */
  private long medianStartNanos(long endNanos) throws InterruptedException {
    List<Long> times = new ArrayList<>();
    while (endNanos - System.nanoTime() > 0) {
      long start = System.nanoTime();
      system.add(SINGLE + values.get(times.size() % values.size()).substring(1));
      times.add(singleStarts.take() - start);
      Thread.sleep(PAUSE);
    }
    return times.stream().sorted().toList().get(times.size() / 2);
  }
}
