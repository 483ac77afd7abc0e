package dev.balsa.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.alerts.AlertRules;
import dev.balsa.server.config.CommandLine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The alerts about the JVM, on a real member in an application that misbehaves. */
@Tag("extended")
@Needs({Program.PROMTOOL, Program.SH})
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class JvmAlertsTest extends MonitoredCluster {

  @Test
  void pausesADeadlockAndLeaksRaiseTheirAlerts() throws Exception {
    List<String> command =
        ChildJvm.quick("-Xmx256m", "-XX:+UseG1GC")
            .command(
                Application.class,
                "--data-dir=" + data(0),
                "--listen-peer-urls=" + peerUrl(0),
                "--initial-advertise-peer-urls=" + peerUrl(0),
                "--initial-cluster=default=" + peerUrl(0),
                "--listen-client-urls=" + clientUrl(0),
                "--advertise-client-urls=" + clientUrl(0));
    command.addAll(0, List.of("sh", "-c", "ulimit -n 1024 && exec \"$@\"", "sh"));
    Process application =
        new ProcessBuilder(command).redirectError(directory.resolve("log").toFile()).start();
    try {
      targets.add(0);
      assertEquals("ready", application.inputReader(UTF_8).readLine());
      silent();
      firesDuring(() -> order(application, "collect"), "BalsaGarbageCollectionPauses/warning");
      order(application, "deadlock");
      fires("BalsaDeadlockedThreads/critical");
      order(application, "leak");
      fires(
          "BalsaDeadlockedThreads/critical",
          "BalsaFileDescriptorsLow/warning",
          "BalsaHeapNearlyFull/warning");
    } finally {
      application.destroyForcibly().waitFor();
    }
  }

  private static void order(Process application, String fault) throws IOException {
    application.outputWriter(UTF_8).append(fault).append('\n').flush();
    assertEquals("ready", application.inputReader(UTF_8).readLine());
  }

  /** Runs a member, and causes the faults that its input names. */
  static final class Application {
    private final List<Object> leaked = new ArrayList<>();

    public static void main(String[] flags) throws IOException {
      BalsaServer server = BalsaServer.start(CommandLine.parse(List.of(flags), Map.of()).config());
      Application application = new Application();
      try (server;
          var input = new BufferedReader(new InputStreamReader(System.in, UTF_8))) {
        System.out.println("ready");
        for (String fault = input.readLine(); fault != null; fault = input.readLine()) {
          switch (fault) {
            case "collect" -> collect();
            case "deadlock" -> deadlock();
            case "leak" -> application.leak();
            default -> throw new IllegalArgumentException(fault);
          }
          System.out.println("ready");
        }
      }
    }

    private static void collect() {
      long end = System.nanoTime() + AlertRules.INTERVAL.toNanos() / 6;
      while (System.nanoTime() - end < 0) {
        System.gc();
      }
    }

    private static void deadlock() {
      List<ReentrantLock> locks = List.of(new ReentrantLock(), new ReentrantLock());
      Phaser both = new Phaser(2);
      for (int first : List.of(0, 1)) {
        Thread thread =
            new Thread(
                () -> {
                  locks.get(first).lock();
                  both.arriveAndAwaitAdvance();
                  locks.get(1 - first).lock();
                });
        thread.setDaemon(true);
        thread.start();
      }
    }

    private void leak() throws IOException {
      var system = ManagementFactory.getPlatformMXBean(UnixOperatingSystemMXBean.class);
      for (long open = system.getOpenFileDescriptorCount();
          open < system.getMaxFileDescriptorCount() * 9 / 10;
          open++) {
        leaked.add(Files.newInputStream(Path.of("pom.xml")));
      }
      System.gc();
      var heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
      for (long used = heap.getUsed(); used < heap.getMax() * 91 / 100; used += 4_096) {
        leaked.add(new byte[4_096]);
      }
    }
  }
}
