package dev.balsa.comparison.stores;

import dev.balsa.comparison.process.Place;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * An application with a member inside. It prints 0 after its first write, and then answers each
 * command on standard input with a number.
 */
public final class StoreInstance {

  static final String BALSA = "balsa";
  static final String RHEAKV = "rheakv";

  private static final int KEYS = 10_000;

  /** Longer latencies count as this. */
  private static final int MAX_LATENCY_MILLIS = 10_000;

  /** RheaKV fails a write if the election takes longer than its retries. */
  private static final int FIRST_WRITE_ATTEMPTS = 100;

  private final Store store;
  private int nextKey;

  /** How many requests of the last load took each number of whole milliseconds. */
  private AtomicIntegerArray latencies = new AtomicIntegerArray(MAX_LATENCY_MILLIS + 1);

  private StoreInstance(Store store) {
    this.store = store;
  }

  /** Takes the system, and the words of a {@link Place}. */
  public static void main(String[] args) throws Exception {
    PrintStream answers = System.out;
    System.setOut(System.err); // RheaKV prints there
    Place place = Place.parse(List.of(args).subList(1, args.length));
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try {
      var instance =
          new StoreInstance(args[0].equals(BALSA) ? new BalsaStore(place) : new RheaKvStore(place));
      instance.writeFirst();
      answers.println(0);
      for (String line = commands.readLine(); line != null; line = commands.readLine()) {
        answers.println(instance.answer(line.split(" ", -1)));
      }
    } catch (Exception | Error e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1); // the member's threads would keep the process alive
    }
    Runtime.getRuntime().halt(0);
  }

  private void writeFirst() throws InterruptedException, ExecutionException {
    for (int attempt = 1; ; attempt++) {
      try {
        store.put(key()).toCompletableFuture().get();
        return;
      } catch (ExecutionException e) {
        if (attempt == FIRST_WRITE_ATTEMPTS) {
          throw e;
        }
        System.err.println("the first write failed: " + e.getCause());
        TimeUnit.MILLISECONDS.sleep(20);
      }
    }
  }

  private String key() {
    nextKey = (nextKey + 1) % KEYS;
    return "key/".concat(Integer.toString(nextKey));
  }

  private long answer(String[] command) throws InterruptedException, ExecutionException {
    if (command[0].equals("leads")) {
      return store.isLeader() ? 1 : 0;
    }
    if (command[0].equals("compacted")) {
      return store.compactRevision();
    }
    int argument = Integer.parseInt(command[1]);
    if (command[0].equals("at-least")) {
      return IntStream.rangeClosed(argument, MAX_LATENCY_MILLIS).mapToLong(latencies::get).sum();
    }
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Long.parseLong(command[2]));
    return switch (command[0]) {
      case "latency" -> medianPutNanos(argument, endNanos);
      case "put" -> count(store::put, argument, endNanos);
      case "shared" -> count(store::putShared, argument, endNanos);
      case "get" -> count(store::get, argument, endNanos);
      default -> throw new IllegalArgumentException("unknown command: " + command[0]);
    };
  }

  private long medianPutNanos(int pauseMillis, long endNanos)
      throws InterruptedException, ExecutionException {
    List<Long> nanos = new ArrayList<>();
    do {
      long startNanos = System.nanoTime();
      store.put(key()).toCompletableFuture().get();
      nanos.add(System.nanoTime() - startNanos);
      TimeUnit.MILLISECONDS.sleep(pauseMillis);
    } while (System.nanoTime() - endNanos < 0);
    nanos.sort(null);
    return nanos.get(nanos.size() / 2);
  }

  /** Returns how many requests have succeeded; throws if any has failed. */
  private long count(Function<String, CompletionStage<?>> request, int inFlight, long endNanos)
      throws InterruptedException, ExecutionException {
    Semaphore room = new Semaphore(inFlight);
    AtomicReference<Throwable> failure = new AtomicReference<>();
    latencies = new AtomicIntegerArray(MAX_LATENCY_MILLIS + 1);
    long count = 0;
    for (; System.nanoTime() - endNanos < 0; count++) {
      room.acquire();
      long startNanos = System.nanoTime();
      var unused =
          request
              .apply(key())
              .whenComplete(
                  (result, thrown) -> {
                    if (thrown != null) {
                      failure.set(thrown);
                    }
                    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
                    latencies.incrementAndGet((int) Math.min(millis, MAX_LATENCY_MILLIS));
                    room.release();
                  });
    }
    room.acquire(inFlight);
    if (failure.get() != null) {
      throw new ExecutionException(failure.get());
    }
    return count;
  }
}
