package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.Histogram;

/**
 * Measures four {@code etcdctl get --prefix} of all values at once, and the latency of another
 * client meanwhile, which sends three gets to each put. All of them use the leader.
 */
final class LargeLists {

  private static final int LISTS = 4;
  private static final int VALUE_BYTES = 100_000;
  private static final String PREFIX = "large/";
  private static final ServerLoad OTHER = new ServerLoad(1, 200, 400, "other/", 1_000, 100);

  /** The other client's load runs in slices, until the lists have ended. */
  private static final double SLICE_SECONDS = 0.5;

  private LargeLists() {}

  static List<ServerTurn.Reading> measure(
      String command, int members, Path directory, long megabytes, double runIn)
      throws IOException, InterruptedException {
    try (ServerGroup servers = new ServerGroup(command, members, directory)) {
      servers.start();
      List<String> leader = servers.endpoints().subList(0, 1);
      ServerLoad values = new ServerLoad(1, 4, 0, PREFIX, megabytes * 10, VALUE_BYTES);
      LoadFigures fill = LoadRun.run("fill", values.once(leader, List.of()), CallMaker::randomPuts);
      if (fill.failed() > 0) {
        throw new IOException("failed to write the values: " + fill.errors());
      }
      LoadRun.run("fill", OTHER.once(leader, List.of()), CallMaker::puts);
      other(leader, runIn);
      List<ServerTurn.Reading> readings = new ArrayList<>();
      list("first", servers, readings);
      list("repeated", servers, readings);
      return readings;
    }
  }

  private static LoadFigures other(List<String> leader, double seconds)
      throws IOException, InterruptedException {
    LoadPlan plan = OTHER.during(seconds, 0, leader, List.of());
    return LoadRun.run("other", plan, each -> CallMaker.mixed(each, 3));
  }

  private static void list(String round, ServerGroup servers, List<ServerTurn.Reading> readings)
      throws IOException, InterruptedException {
    List<String> leader = servers.endpoints().subList(0, 1);
    ProcessUsage before = ProcessUsage.now(servers.pids());
    long start = System.nanoTime();
    AtomicLong end = new AtomicLong();
    List<Process> lists = new ArrayList<>();
    Histogram latency = new Histogram(3);
    long failed = 0;
    try {
      for (int i = 0; i < LISTS; i++) {
        lists.add(etcdctl(leader.get(0)));
      }
      CompletableFuture<Void> ended =
          CompletableFuture.allOf(
                  lists.stream().map(Process::onExit).toArray(CompletableFuture<?>[]::new))
              .thenRun(() -> end.set(System.nanoTime()));
      while (!ended.isDone()) {
        LoadFigures slice = other(leader, SLICE_SECONDS);
        latency.add(slice.latency());
        failed += slice.failed();
      }
    } finally {
      lists.forEach(Process::destroyForcibly);
    }
    failed += lists.stream().filter(list -> list.exitValue() != 0).count();
    String name = LISTS + " large lists, " + round;
    readings.add(new ServerTurn.Reading(name, "s", (end.get() - start) / 1e9));
    readings.add(
        new ServerTurn.Reading(name, "others' p99 ms", latency.getValueAtPercentile(99) / 1e6));
    double cpu = ProcessUsage.now(servers.pids()).since(before).serverCpuSeconds();
    readings.add(new ServerTurn.Reading(name, "servers' CPU s", cpu));
    readings.add(new ServerTurn.Reading(name, "failed requests", (double) failed));
  }

  private static Process etcdctl(String endpoint) throws IOException {
    return new ProcessBuilder(
            "etcdctl", "--endpoints=" + endpoint, "--command-timeout=5m", "get", "--prefix", PREFIX)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .redirectError(ProcessBuilder.Redirect.INHERIT)
        .start();
  }
}
