package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.HeldLock;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.KeyRangeCache;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The training run for the JDK's AOT cache or class archive, for a build that has no other
 * instances. Three members found a cluster on the loopback interface, serve the usual requests, and
 * one of them restarts. They contact nothing else, and their temporary files are deleted.
 *
 * <pre>
 * java -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:AOTCacheOutput=app.aot \
 *   -cp app.jar dev.balsa.embedded.TrainingRun
 * java -XX:AOTCache=app.aot -jar app.jar
 * </pre>
 *
 * <p>Without the first two options, Java 25 stores machine code, which crashes on a processor with
 * fewer instructions. Record the cache again in every build: Java 25 may not notice changed jars,
 * and then runs the old classes.
 *
 * <p>On two cores with Temurin 25, three new instances had each written a key after 3.5 to 4.2 s
 * instead of 7.0 to 7.9 s; those of a Spring application had started after 11 s instead of 22 s.
 */
public final class TrainingRun {

  /** Generous, because a JVM that records is slow, and so is a build under emulation. */
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private static final int ROUNDS = 20;

  private final Path directory;
  private final Path secret;
  private final List<Integer> ports = FreePorts.choose(3);

  private TrainingRun(Path directory) throws IOException {
    this.directory = directory;
    this.secret =
        Files.writeString(
            directory.resolve("secret"),
            HexFormat.of()
                .formatHex(("the training run in " + directory).getBytes(StandardCharsets.UTF_8)));
  }

  /** Trains Balsa's classes alone. */
  public static void main(String[] arguments) throws IOException {
    run();
  }

  /** Trains Balsa's classes as part of the application's own run; returns when all has stopped. */
  public static void run() throws IOException {
    try (ScratchDirectory scratch =
        ScratchDirectory.create(Path.of(System.getProperty("java.io.tmpdir")))) {
      new TrainingRun(scratch.path()).runCluster();
    }
  }

  private void runCluster() throws IOException {
    try (EmbeddedBalsa first = member(0).startAsync();
        EmbeddedBalsa second = member(1).startAsync();
        EmbeddedBalsa third = member(2).start()) {
      for (EmbeddedBalsa each : List.of(first, second, third)) {
        use(each.ready().join());
      }
      third.member(0).stop();
      third.member(0).start();
      use(third);
    }
  }

  private EmbeddedBalsa.Builder member(int index) {
    return EmbeddedBalsa.builder()
        .join(ports.stream().map(port -> "127.0.0.1:" + port).collect(Collectors.joining(",")))
        .port(ports.get(index))
        .flag(EmbeddedSettings.LISTEN_CLIENT_URLS, "http://127.0.0.1:0")
        .clusterName(directory.getFileName().toString())
        .joinSecret(secret)
        .directory(directory.resolve("member-" + index))
        .startTimeout(TIMEOUT)
        .log(new FilteredLog(System.Logger.Level.ERROR));
  }

  private static void use(EmbeddedBalsa balsa) throws IOException {
    try (BalsaClient client = balsa.clientBuilder().requestTimeout(TIMEOUT).build();
        KeyRangeCache cache = KeyRangeCache.follow(client, KeyRange.prefix("keys/"));
        Lease lease = client.leases().grant(TIMEOUT).await()) {
      cache.ready().toCompletableFuture().join();
      client.elections().campaign("election", lease, "training").await().resign().await();
      client.kv().counter("counter").incrementAndGet().await();
      for (int i = 0; i < ROUNDS; i++) {
        try (HeldLock lock = client.locks().acquire("lock", TIMEOUT).await()) {
          client.kv().commit(Txn.when(lock.held()).then(Put.of("keys/fenced", "value"))).await();
        }
        client.kv().put("keys/" + i, "value").await();
        client.kv().get(Get.prefix("keys/")).await();
        client.kv().delete("keys/" + i).await();
      }
    }
    MemberMonitor monitor = balsa.member(0).monitor();
    var unused = List.of(monitor.status(), monitor.metrics());
    monitor.writeMetrics(Writer.nullWriter());
  }
}
