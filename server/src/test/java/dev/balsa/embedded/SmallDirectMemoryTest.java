package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.Tls;
import dev.balsa.programs.ChildJvm;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.LongAccumulator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three members and their clients in one JVM with the direct memory of Spring Boot's images. */
@Tag("extended")
@Timeout(600)
class SmallDirectMemoryTest {
  private static final int THREADS = 8;
  private static final int ROUNDS = 5;

  @ParameterizedTest
  @ValueSource(strings = {"plain", "tls"})
  void largeValuesAndListsNeedLittleDirectMemory(String variant, @TempDir Path directory)
      throws Exception {
    ChildJvm.Result application =
        ChildJvm.quick("-Xmx768m", "-XX:MaxDirectMemorySize=10M")
            .run(Application.class, variant, directory);
    String output = application.output();
    output.lines().filter(line -> line.startsWith("direct")).forEach(System.out::println);
    assertEquals(0, application.exitCode(), output);
    assertEquals(-1, output.indexOf("OutOfMemoryError"), output);
  }

  /** Puts and reads values of 1 MB through the embedded client and through a remote one. */
  static final class Application {
    private Application() {}

    public static void main(String[] args) throws Exception {
      boolean tls = args[0].equals("tls");
      EmbeddedBalsa.Builder members =
          EmbeddedBalsa.builder().members(3).directory(Path.of(args[1])).listen();
      ExecutorService threads = Executors.newFixedThreadPool(THREADS);
      try (EmbeddedBalsa balsa = (tls ? members.flag("auto-tls", "true") : members).start();
          BalsaClient remote = remoteClient(balsa, tls)) {
        LongAccumulator peak = new LongAccumulator(Math::max, 0);
        List<Future<?>> work = new ArrayList<>();
        for (int i = 0; i < THREADS; i++) {
          BalsaClient client = i % 2 == 0 ? balsa.client() : remote;
          String prefix = "k/" + i + "/";
          work.add(threads.submit(() -> putAndRead(client, prefix, peak)));
        }
        for (Future<?> each : work) {
          each.get();
        }
        assertEquals(THREADS * ROUNDS, remote.kv().get(Get.prefix("k/")).await().kvs().size());
        System.out.println("direct memory, " + args[0] + ": " + (peak.get() >> 10) + " KiB");
      } finally {
        threads.shutdownNow();
      }
    }

    private static BalsaClient remoteClient(EmbeddedBalsa balsa, boolean tls) {
      BalsaClient.Builder builder =
          BalsaClient.builder()
              .endpoints(balsa.endpoints().toArray(String[]::new))
              .requestTimeout(Duration.ofMinutes(1));
      return (tls ? builder.tls(Tls.insecureSkipVerify()) : builder).build();
    }

    private static void putAndRead(BalsaClient client, String prefix, LongAccumulator peak) {
      for (int round = 0; round < ROUNDS; round++) {
        client.kv().put(prefix + round, "v".repeat(1_000_000)).await();
        assertEquals(round + 1, client.kv().get(Get.prefix(prefix)).await().kvs().size());
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
          peak.accumulate(pool.getName().equals("direct") ? pool.getMemoryUsed() : 0);
        }
      }
    }
  }
}
