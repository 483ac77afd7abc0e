package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A server with many keys: the time to fill it, to restart after a stop and after a kill, and to
 * read page by page, and the memory after each step.
 *
 * @param randomValues whether the values are incompressible
 */
record ManyKeys(long keys, int valueBytes, boolean randomValues) {
  static final String FILLED = "resident memory when filled";
  static final String RESTART = "restart to the line that says it serves";
  static final String RESTARTED = "resident memory after the restart";
  private static final String PREFIX = "bench/";
  private static final int MAX_PAGE_KEYS = 10_000;
  private static final int PAGE_BYTES = 4 << 20;
  private static final double MEBIBYTE = 1 << 20;

  List<ServerTurn.Reading> measure(String command, Path directory)
      throws IOException, InterruptedException {
    List<ServerTurn.Reading> readings = new ArrayList<>();
    try (ServerGroup server = new ServerGroup(command, 1, directory)) {
      server.start();
      LoadPlan plan =
          new ServerLoad(10, 200, 0, PREFIX, keys, valueBytes)
              .once(server.endpoints(), server.pids());
      double filled =
          LoadRun.run("fill", plan, randomValues ? CallMaker::randomPuts : CallMaker::puts)
              .seconds();
      readings.add(new ServerTurn.Reading("%,d keys put in".formatted(keys), "s", filled));
      readings.add(memory(FILLED, server));
      server.stop();
      readings.add(
          new ServerTurn.Reading(RESTART, "s", server.startUntilLogged(ServerGroup.READY)));
      readings.add(memory(RESTARTED, server));
      server.killAndWait();
      double back = server.startUntilLogged(ServerGroup.READY);
      readings.add(new ServerTurn.Reading("the same after a kill -9", "s", back));
      readings.add(memory("resident memory after that", server));
      readings.add(new ServerTurn.Reading("all keys read by pages", "s", read(server)));
      readings.add(memory("resident memory after those", server));
      server.stop();
    }
    return readings;
  }

  private static ServerTurn.Reading memory(String name, ServerGroup server) throws IOException {
    return new ServerTurn.Reading(
        name, "MiB", ProcessUsage.residentBytes(server.pids().get(0)) / MEBIBYTE);
  }

  /** Reads all keys of one revision page by page, as a client with little memory does. */
  private double read(ServerGroup server) throws IOException {
    long begin = System.nanoTime();
    try (BalsaClient client = BalsaClient.connect(server.endpoints().get(0))) {
      KeyRange all = KeyRange.prefix(PREFIX);
      int limit = Math.max(1, Math.min(MAX_PAGE_KEYS, PAGE_BYTES / Math.max(1, valueBytes)));
      GetResult page = client.kv().get(Get.range(all).limit(limit)).await();
      long revision = page.header().revision();
      long came = page.kvs().size();
      while (page.more()) {
        KeyRange rest =
            KeyRange.between(page.kvs().get(page.kvs().size() - 1).key().plus("\0"), all.end());
        page = client.kv().get(Get.range(rest).limit(limit).atRevision(revision)).await();
        came += page.kvs().size();
      }
      if (came != keys) {
        throw new IOException("the pages had " + came + " keys, not " + keys);
      }
    }
    return (System.nanoTime() - begin) / 1e9;
  }
}
