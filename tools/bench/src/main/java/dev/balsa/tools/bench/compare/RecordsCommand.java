package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapIndex;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code bench records}. */
@Command(
    name = "records",
    description =
        "Measures the time and the client's heap for each record of a map that is stored, iterated, cached, loaded again, indexed, looked up and cleared, and what caches add to a write.")
public final class RecordsCommand implements Callable<Integer> {
  private static final int VALUE_BYTES = 100;
  private static final int ID_DIGITS = 10;
  private static final int RECORDS_A_KEY = 10;
  private static final int HEAP_SAMPLES = 5;
  private static final int TIMED_WRITES = 100_000;

  /** More events than a watch buffers, so that one whose reader is blocked falls behind. */
  private static final int MIN_RECORDS = 20_000;

  @Spec private CommandSpec spec;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "The server to start (default: Balsa).")
  private String server;

  @Option(
      names = "--records",
      paramLabel = "N",
      split = ",",
      defaultValue = "100000,1000000",
      description = "The sizes of the map (default: ${DEFAULT-VALUE}).")
  private List<Integer> sizes;

  @Mixin private DataPlace disk;

  // The codec samples the live heap, because it runs all through a step.
  private final AtomicLong conversions = new AtomicLong();
  private final AtomicLong peakBytes = new AtomicLong();
  private final AtomicLong samplingNanos = new AtomicLong();
  private volatile int records;
  private volatile CompletableFuture<Void> decoding = CompletableFuture.completedFuture(null);

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (sizes.stream().anyMatch(each -> each < MIN_RECORDS)) {
      throw new ParameterException(spec.commandLine(), "--records must be at least " + MIN_RECORDS);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(ComparedServer.of(server).version());
    out.println(ComparedServer.machine());
    try (ScratchDirectory data = disk.fresh();
        ServerGroup group = new ServerGroup(server, 1, data.path())) {
      group.start();
      try (BalsaClient client =
          BalsaClient.builder()
              .endpoints(group.endpoints().get(0))
              .requestTimeout(Duration.ofMinutes(10))
              .build()) {
        out.printf("%n%-10s %16s%n", "caches", "CPU µs a write");
        for (int caches : List.of(10, 10, 1_000, 10, 1_000)) { // the first row is a warm-up
          measureWrites(client, caches, group);
        }
        out.printf(
            "%n%-10s %10s %14s %24s%n", "", "records", "µs a record", "added heap, B a record");
        sizes.forEach(each -> measureMap(client, each));
      }
    }
    return 0;
  }

  private static Map<String, String> recordsOf(int count, String letter) {
    Map<String, String> all = new HashMap<>();
    for (int i = 0; i < count; i++) {
      all.put(Integer.toString(i), valueOf(i, letter));
    }
    return all;
  }

  private static String valueOf(int id, String letter) {
    String digits = Integer.toString(id);
    return letter.repeat(VALUE_BYTES - ID_DIGITS)
        + "0".repeat(ID_DIGITS - digits.length())
        + digits;
  }

  private static int idOf(String value) {
    return Integer.parseInt(value, VALUE_BYTES - ID_DIGITS, VALUE_BYTES, 10);
  }

  private void measureWrites(BalsaClient client, int count, ServerGroup group) throws IOException {
    List<MapCache<String>> caches = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      caches.add(client.kv().map("cached/" + i + "/", ValueCodec.text()).cache().await());
    }
    SharedMap<String> map = client.kv().map("cached/5-written/", ValueCodec.text());
    Map<String, String> all = recordsOf(TIMED_WRITES / 10, "a");
    ProcessUsage before = ProcessUsage.now(group.pids());
    for (int i = 0; i < 10; i++) {
      map.putAll(all).await();
    }
    double seconds = ProcessUsage.now(group.pids()).since(before).clientCpuSeconds();
    print("%-10d %16.1f%n", count, seconds * 1e6 / TIMED_WRITES);
    caches.forEach(MapCache::close);
  }

  private void measureMap(BalsaClient client, int count) {
    records = count;
    String prefix = "records/" + count + "/";
    SharedMap<String> plain = client.kv().map(prefix, ValueCodec.text());
    SharedMap<String> map =
        client.kv().map(prefix, ValueCodec.ofText(this::convert, this::convert));
    Map<String, String> all = recordsOf(count, "a");
    var unused = measure("putAll", () -> map.putAll(all).await());
    require(measure("iteration", () -> map.asMap().values().stream().count()) == count);
    try (MapCache<String> cache = measure("load", () -> map.cache().await())) {
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      decoding = resumed;
      plain.putAll(recordsOf(count, "b")).await();
      long last = plain.put("0", valueOf(0, "b")).await();
      client.kv().compact(last, true).await();
      unused =
          measure(
              "reload",
              () -> {
                resumed.complete(null);
                return cache.awaitRevision(last).await();
              });
      require(cache.snapshot().values().stream().filter(it -> it.startsWith("b")).count() == count);
      measureIndex(cache);
    }
    unused =
        measure(
            "clear",
            () -> {
              try {
                map.asMap().clear();
              } catch (OutcomeUnknownException slow) { // etcd answers within 7 s, and works on
                print("clear: %s; repeating it%n", slow.getMessage());
                map.asMap().clear();
              }
              return null;
            });
    require(map.asMap().isEmpty());
  }

  /** There are as many look-ups as records, each of a random key that ten records have. */
  private void measureIndex(MapCache<String> cache) {
    int keys = records / RECORDS_A_KEY;
    MapIndex<Integer, String> index =
        measure(
            "index",
            () -> cache.index(it -> idOf(it) % keys, MapIndex.descending(RecordsCommand::idOf)));
    long found =
        measure(
            "look-up",
            () -> new Random(1).ints(records, 0, keys).mapToLong(it -> index.get(it).size()).sum());
    require(found >= (long) records * RECORDS_A_KEY && index.count(keys) == 0);
  }

  private static void require(boolean expected) {
    if (!expected) {
      throw new IllegalStateException("the map does not have the records that were written");
    }
  }

  private String convert(String text) {
    decoding.join();
    if (conversions.incrementAndGet() % (records / HEAP_SAMPLES) == 0) {
      sampleHeap();
    }
    return text;
  }

  private void sampleHeap() {
    long began = System.nanoTime();
    ManagementFactory.getMemoryMXBean().gc();
    long used = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    peakBytes.accumulateAndGet(used, Math::max);
    samplingNanos.addAndGet(System.nanoTime() - began);
  }

  private <T> T measure(String row, Supplier<T> step) {
    peakBytes.set(0);
    sampleHeap();
    long before = peakBytes.get();
    conversions.set(0);
    samplingNanos.set(0);
    long began = System.nanoTime();
    T result = step.get();
    sampleHeap();
    double micros = (System.nanoTime() - began - samplingNanos.get()) / 1e3 / records;
    print("%-10s %10d %14.1f %24d%n", row, records, micros, (peakBytes.get() - before) / records);
    return result;
  }

  private void print(String format, Object... cells) {
    spec.commandLine().getOut().printf(Locale.ROOT, format, cells).flush();
  }
}
