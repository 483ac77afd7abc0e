package dev.balsa.comparison;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * An application with a member inside. It prints 0 after its first write, and then answers each
 * command on standard input with a number.
 */
public final class Instance {

  private final Coordinator coordinator;
  private final ExecutorService threads = Executors.newCachedThreadPool();

  private interface Operation {
    void run() throws Exception;
  }

  private Instance(Coordinator coordinator) {
    this.coordinator = coordinator;
  }

  /** Takes the system, the member's index, its directory, and the ports of all members. */
  public static void main(String[] args) throws Exception {
    var ports = Arrays.stream(args).skip(3).map(Integer::valueOf).toList();
    var place = new Coordinator.Place(Integer.parseInt(args[1]), ports, Path.of(args[2]));
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      Instance instance = new Instance(start(Product.valueOf(args[0]), place));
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

  private static Coordinator start(Product product, Coordinator.Place place) throws Exception {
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
      case "hold" -> nanosFor(1, coordinator::lock);
      case "first" -> nanosFor(Integer.parseInt(command[1]), this::lockAndUnlock);
      case "write" -> repeat(command, coordinator::write);
      case "lock" -> repeat(command, this::lockAndUnlock);
      case "increment" -> repeat(command, coordinator::increment);
      default -> throw new IllegalArgumentException("unknown command: " + command[0]);
    };
  }

  private void lockAndUnlock() throws Exception {
    coordinator.lock();
    coordinator.unlock();
  }

  private static long nanosFor(int times, Operation operation) throws Exception {
    long startNanos = System.nanoTime();
    for (int i = 0; i < times; i++) {
      operation.run();
    }
    return System.nanoTime() - startNanos;
  }

  /** Runs {@code NAME THREADS MILLIS}, and returns the number of operations. */
  private long repeat(String[] command, Operation operation) throws Exception {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[2]));
    Callable<Long> loop =
        () -> {
          long count = 0;
          do {
            operation.run();
            count++;
          } while (System.nanoTime() - endNanos < 0);
          return count;
        };
    long total = 0;
    for (Future<Long> each :
        threads.invokeAll(Collections.nCopies(Integer.parseInt(command[1]), loop))) {
      total += each.get();
    }
    return total;
  }
}
