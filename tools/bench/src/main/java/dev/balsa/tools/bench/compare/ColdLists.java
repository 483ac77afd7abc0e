package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Lists and gets of 200 MB of values, more than a server caches in its own memory. Repeated reads
 * choose keys at random, so nearly all of them were read before; first reads read each value once.
 */
final class ColdLists {
  static final String LIST_CPU = "a repeated list's processor time";
  static final String FIRST_LIST_CPU = "a first list's processor time";
  static final String GET_CPU = "a get's processor time";
  static final String MEMORY = "resident memory after both";
  private static final long KEYS = 200_000;
  private static final int VALUE_BYTES = 1_024;
  private static final int WIDTH = 500;
  private static final int FILLING = 200;
  private static final int READING = 10;
  private static final double MEBIBYTE = 1 << 20;

  private ColdLists() {}

  static List<ServerTurn.Reading> measure(
      String command, Path directory, double seconds, double warmup)
      throws IOException, InterruptedException {
    try (ServerGroup server = new ServerGroup(command, 1, directory)) {
      server.start();
      List<String> endpoints = server.endpoints();
      LoadRun.run("fill", load(FILLING).once(endpoints, server.pids()), CallMaker::randomPuts);
      LoadPlan plan = load(READING).during(seconds, warmup, endpoints, server.pids());
      LoadFigures lists = LoadRun.run("lists", plan, each -> CallMaker.reads(each, WIDTH, false));
      LoadFigures gets = LoadRun.run("gets", plan, each -> CallMaker.reads(each, 1, false));
      // Last, when the server has compiled its code.
      fillUnread(endpoints, KEYS);
      IdleWait.await(server.pids());
      LoadFigures first = firstReads(endpoints, server.pids(), KEYS);
      server.stop();
      return List.of(
          new ServerTurn.Reading("list of 500 keys of 1 KB, first read", "/s", first.perSecond()),
          new ServerTurn.Reading(FIRST_LIST_CPU, "µs", first.serverMicros()),
          new ServerTurn.Reading("the same of 200,000 keys, repeated", "/s", lists.perSecond()),
          new ServerTurn.Reading(LIST_CPU, "µs", lists.serverMicros()),
          new ServerTurn.Reading("get of one of them, 10 in flight", "/s", gets.perSecond()),
          new ServerTurn.Reading(GET_CPU, "µs", gets.serverMicros()),
          new ServerTurn.Reading(MEMORY, "MiB", gets.usage().serverResidentBytes() / MEBIBYTE));
    }
  }

  /** Puts keys that no other load reads. */
  static void fillUnread(List<String> endpoints, long keys)
      throws IOException, InterruptedException {
    ServerLoad fill = new ServerLoad(10, FILLING, 0, "first/", keys, VALUE_BYTES);
    LoadRun.run("fill", fill.once(endpoints, List.of()), CallMaker::randomPuts);
  }

  /** Lists each of those keys once. */
  static LoadFigures firstReads(List<String> endpoints, List<Long> pids, long keys)
      throws IOException, InterruptedException {
    ServerLoad lists = new ServerLoad(10, READING, 0, "first/", keys / WIDTH, VALUE_BYTES);
    return LoadRun.run(
        "first lists", lists.once(endpoints, pids), plan -> CallMaker.disjointReads(plan, WIDTH));
  }

  private static ServerLoad load(int inFlight) {
    return new ServerLoad(10, inFlight, 0, "bench/", KEYS, VALUE_BYTES);
  }
}
