package dev.balsa.tools.bench.series;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.tools.bench.compare.ServerLoad;
import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadProgress;
import dev.balsa.tools.bench.load.WatchPlan;
import dev.balsa.tools.bench.load.WatchRun;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** A scaling curve: one quantity grows while everything else stays the same. */
enum Curve {
  IN_FLIGHT("Requests in flight", 1, 4, 7) {
    @Override
    void measure(Probe probe, long at) throws IOException, InterruptedException {
      int connections = (int) Math.min(at, 32);
      ServerLoad load = new ServerLoad(connections, (int) at, 0, "flight/", 100_000, 100);
      if (at == 1) {
        probe.fill(new ServerLoad(10, 200, 0, "flight/", 100_000, 100), 1);
      }
      probe.run("put", load, CallMaker::puts);
      probe.run("get, linearizable", load, plan -> CallMaker.reads(plan, 1, false));
    }
  },

  KEYS("Keys in the store", 10_000, 10, 4) {
    @Override
    void measure(Probe probe, long at) throws IOException, InterruptedException {
      ServerLoad load = new ServerLoad(10, 100, 0, "keys/", at, 64);
      probe.fill(load, 1);
      probe.run("put", load, CallMaker::puts);
      probe.run("get, linearizable", load, plan -> CallMaker.reads(plan, 1, false));
      ServerLoad lists = new ServerLoad(10, 10, 0, "keys/", at, 64);
      probe.run("list of 100", lists, plan -> CallMaker.reads(plan, 100, false));
    }
  },

  WATCHERS("Watchers", 1, 10, 6) {
    @Override
    void measure(Probe probe, long at) throws IOException, InterruptedException {
      int streams = (int) Math.min(at, 10);
      int window = (int) Math.max(1, Math.min(100, 20_000 / at));
      watch(probe, "of one prefix", at, new WatchPlan(at, streams, false, window));
      watch(probe, "of a key each", at, new WatchPlan(at, streams, true, 100));
    }
  },

  VALUE_SIZE("Size of a value", 16, 16, 5) {
    @Override
    void measure(Probe probe, long at) throws IOException, InterruptedException {
      long keys = Math.min(10_000, (64 << 20) / at);
      ServerLoad load = new ServerLoad(4, 32, 0, "v" + at + "/", keys, (int) at);
      probe.fillRandom(load);
      probe.run("put", load, CallMaker::randomPuts);
      probe.run("get, linearizable", load, plan -> CallMaker.reads(plan, 1, false));
    }
  },

  HISTORY("Versions of every key", 1, 10, 5) {
    @Override
    void measure(Probe probe, long at) throws IOException, InterruptedException {
      long keys = Math.min(20_000, (probe.isBrief() ? 500_000 : 2_000_000) / at);
      ServerLoad load = new ServerLoad(10, 100, 0, "h" + at + "/", keys, 64);
      probe.fill(load, 1);
      long oldest = revision(probe);
      probe.fill(load, at - 1);
      probe.run("get, newest", load, plan -> CallMaker.reads(plan, 1, false));
      probe.run("get, oldest", load, plan -> CallMaker.readsAt(plan, oldest));
      probe.run("put", load, CallMaker::puts);
    }
  };

  private final String title;
  private final long first;
  private final int factor;
  private final int count;

  Curve(String title, long first, int factor, int count) {
    this.title = title;
    this.first = first;
    this.factor = factor;
    this.count = count;
  }

  /** Its name for {@code --only}. */
  String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  String title() {
    return title;
  }

  /** The measured values of the quantity, ascending. */
  List<Long> places() {
    return LongStream.iterate(first, at -> at * factor).limit(count).boxed().toList();
  }

  abstract void measure(Probe probe, long at) throws IOException, InterruptedException;

  private static void watch(Probe probe, String name, long keys, WatchPlan watch)
      throws IOException, InterruptedException {
    ServerLoad load = new ServerLoad(watch.streams(), 100, 0, "watched/", keys, 64);
    probe.note(WatchRun.run(name, probe.plan(load), watch, LoadProgress.SILENT).events());
  }

  private static long revision(Probe probe) {
    try (BalsaClient client = BalsaClient.connect(probe.endpoint())) {
      return client.kv().get(Get.key("none")).await().header().revision();
    }
  }
}
