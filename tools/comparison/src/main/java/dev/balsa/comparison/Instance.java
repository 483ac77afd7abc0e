package dev.balsa.comparison;

import dev.balsa.comparison.Coordinator.Mutex;
import dev.balsa.comparison.Coordinator.Operation;
import dev.balsa.comparison.process.Place;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * An application with a member inside. It prints 0 after its first write, and then answers each
 * command on standard input with a number.
 */
public final class Instance {

  private final Coordinator coordinator;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final int index;
  private final RecordLoads records;

  /** The lock that all threads and instances compete for. */
  private final Mutex shared;

  private Instance(Coordinator coordinator, int index) {
    this.coordinator = coordinator;
    this.index = index;
    records = new RecordLoads(coordinator.records(), index);
    shared = coordinator.mutex("lock");
  }

  /** Takes the system, and the words of a {@link Place}. */
  public static void main(String[] args) throws Exception {
    Place place = Place.parse(List.of(args).subList(1, args.length));
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      Instance instance = new Instance(start(Product.valueOf(args[0]), place), place.index());
      instance.coordinator.write();
      System.out.println(0);
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        System.out.println(instance.answer(line.split(" ", -1)));
      }
    } catch (Exception | Error e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1); // the member's threads would keep the process alive
    }
    Runtime.getRuntime().halt(0);
  }

  private static Coordinator start(Product product, Place place) throws Exception {
    return switch (product) {
      case BALSA -> new BalsaCoordinator(place);
      case ZOOKEEPER -> new ZooKeeperCoordinator(place);
      case HAZELCAST -> new HazelcastCoordinator(place);
    };
  }

  private long answer(String[] command) throws Exception {
    return switch (command[0]) {
      case "leads" -> coordinator.isLeader() ? 1 : 0;
      case "counter" -> coordinator.counter();
      case "hold" -> nanosFor(1, shared.lock());
      case "first" -> nanosFor(Integer.parseInt(command[1]), shared::lockAndUnlock);
      case "write" -> repeat(command, thread -> coordinator::write);
      case "lock" -> repeat(command, thread -> shared::lockAndUnlock);
      case "distinct" ->
          repeat(
              command, thread -> coordinator.mutex("job-" + index + "-" + thread)::lockAndUnlock);
      case "compiled" -> ManagementFactory.getCompilationMXBean().getTotalCompilationTime();
      case "increment" -> repeat(command, thread -> coordinator::increment);
      case "prepare" -> records.prepare();
      case "total" -> records.total();
      case "remove" -> records.removeCreated();
      default -> repeat(command, thread -> records.of(Row.valueOf(command[0])));
    };
  }

  private static long nanosFor(int times, Operation operation) throws Exception {
    long startNanos = System.nanoTime();
    for (int i = 0; i < times; i++) {
      operation.run();
    }
    return System.nanoTime() - startNanos;
  }

  /** Runs {@code NAME THREADS MILLIS}, and returns the number of operations. */
  private long repeat(String[] command, IntFunction<Operation> ofThread) throws Exception {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[2]));
    List<Callable<Long>> loops = new ArrayList<>();
    for (int thread = 0; thread < Integer.parseInt(command[1]); thread++) {
      Operation operation = ofThread.apply(thread);
      loops.add(
          () -> {
            long count = 0;
            do {
              operation.run();
              count++;
            } while (System.nanoTime() - endNanos < 0);
            return count;
          });
    }
    long total = 0;
    for (Future<Long> each : threads.invokeAll(loops)) {
      total += each.get();
    }
    return total;
  }
}
