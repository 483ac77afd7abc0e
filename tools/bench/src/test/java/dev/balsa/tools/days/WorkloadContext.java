package dev.balsa.tools.days;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The clients and keys of one workload, and its ways to wait for results. */
final class WorkloadContext implements AutoCloseable {
  /** Applications do not all start in the same instant. */
  private static final int CONNECTING_AT_ONCE = 20;

  final int leaseSeconds;
  final Publisher publisher;
  final ExecutorService background = Executors.newSingleThreadExecutor();

  /** Calls count as unanswered when none of them has completed for this long. */
  private final int patienceSeconds;

  private final String prefix;
  private final RealClient.Factory library;
  private final List<String> endpoints;
  private final List<RealClient> clients = new ArrayList<>();

  WorkloadContext(
      Workload workload,
      RealClient.Factory library,
      List<String> endpoints,
      Publisher publisher,
      int leaseSeconds) {
    this.leaseSeconds = leaseSeconds;
    this.patienceSeconds = workload.isHeavy() ? 600 : Math.max(120, leaseSeconds);
    this.prefix = workload + "/";
    this.library = library;
    this.endpoints = endpoints;
    this.publisher = publisher;
  }

  /** A key, which is also the prefix of all keys with further numbers. They sort by number. */
  String key(int... numbers) {
    StringBuilder key = new StringBuilder(prefix);
    for (int number : numbers) {
      key.append(Integer.toString(1_000_000 + number).substring(1)).append('/');
    }
    return key.toString();
  }

  /** A client with one address, as behind the chart's Service. */
  RealClient connect() throws InterruptedException {
    return connect(1).get(0);
  }

  /** Such clients, which have all reached the first member. */
  List<RealClient> connect(int count) throws InterruptedException {
    return connect(count, i -> endpoints.subList(0, 1));
  }

  private List<RealClient> connect(int count, IntFunction<List<String>> addresses)
      throws InterruptedException {
    List<RealClient> added = new ArrayList<>();
    while (added.size() < count) {
      int batch = Math.min(CONNECTING_AT_ONCE, count - added.size());
      added.addAll(all("log-ins", batch, i -> library.connect(addresses.apply(added.size() + i))));
    }
    clients.addAll(added);
    return added;
  }

  /** Clients that know all members, and name different ones first. */
  List<RealClient> connectToAll(int count) throws InterruptedException {
    return connect(
        count,
        i -> {
          List<String> rotated = new ArrayList<>(endpoints);
          Collections.rotate(rotated, i);
          return rotated;
        });
  }

  void recover() throws InterruptedException {
    all("reconnections", clients.size(), i -> clients.get(i).recover());
  }

  /** Opens streams, and waits until they have begun. */
  List<StreamProgress> open(int count, IntFunction<StreamProgress> stream)
      throws InterruptedException {
    List<StreamProgress> streams = IntStream.range(0, count).mapToObj(stream).toList();
    all("new streams", count, i -> streams.get(i).reach(0));
    return streams;
  }

  /** Waits until each watch has delivered exactly what is expected. */
  void expectEvents(List<StreamProgress> watches, IntFunction<Digest> expected)
      throws InterruptedException {
    all(
        "watches",
        watches.size(),
        i -> expect(expected.apply(i), watches.get(i).reach(expected.apply(i).count())));
  }

  static CompletableFuture<?> expect(Digest expected, CompletableFuture<Digest> result) {
    return result.thenAccept(
        actual -> {
          if (!actual.equals(expected)) {
            throw new WorkloadFailure("got " + actual + " instead of " + expected);
          }
        });
  }

  /** Waits for one call. */
  <T> T one(String what, CompletableFuture<T> call) throws InterruptedException {
    return all(what, 1, i -> call).get(0);
  }

  /** Makes calls at once, and returns their results. Fails if any of them does. */
  <T> List<T> all(String what, int count, IntFunction<CompletableFuture<? extends T>> call)
      throws InterruptedException {
    List<CompletableFuture<? extends T>> calls = IntStream.range(0, count).mapToObj(call).toList();
    List<T> results = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(patienceSeconds);
    for (CompletableFuture<? extends T> each : calls) {
      boolean waits = !each.isDone();
      try {
        results.add(each.get(end - System.nanoTime(), TimeUnit.NANOSECONDS));
        end = waits ? System.nanoTime() + TimeUnit.SECONDS.toNanos(patienceSeconds) : end;
      } catch (ExecutionException e) {
        failures.add(e.getCause().getMessage());
      } catch (TimeoutException e) {
        failures.add("still waiting after " + patienceSeconds + " s");
      }
    }
    if (!failures.isEmpty()) {
      String examples = failures.stream().distinct().limit(2).collect(Collectors.joining("; "));
      throw new WorkloadFailure(
          "%d of %d %s: %s".formatted(failures.size(), count, what, examples));
    }
    return results;
  }

  @Override
  public void close() {
    background.shutdownNow();
  }
}
