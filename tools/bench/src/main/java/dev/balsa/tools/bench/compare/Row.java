package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.CallMaker;
import dev.balsa.tools.bench.load.LoadFigures;
import dev.balsa.tools.bench.load.LoadPlan;
import dev.balsa.tools.bench.load.LoadProgress;
import dev.balsa.tools.bench.load.LoadRun;
import dev.balsa.tools.bench.load.WatchPlan;
import dev.balsa.tools.bench.load.WatchRun;
import dev.balsa.tools.bench.wire.Login;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A load of the comparison.
 *
 * @param id its name on the command line
 * @param name its name in the report
 * @param rate requests per second; 0: as many as are answered. With a fixed rate, the latency is
 *     the result
 * @param toLeader whether requests go to the leader or to a follower
 * @param maker creates the calls; null for watchers
 */
record Row(
    String id,
    String name,
    int connections,
    int inFlight,
    double rate,
    boolean toLeader,
    Function<LoadPlan, CallMaker> maker) {
  static final long KEYS = 100_000;
  static final String PREFIX = "bench/";
  static final String WATCHED_PREFIX = "watched/";
  private static final int VALUE_BYTES = 100;
  private static final int TTL_SECONDS = 600;
  private static final int WATCHERS = 1_000;
  private static final int WATCH_STREAMS = 10;
  private static final int WATCH_WINDOW = 20;

  /**
   * Puts per second, with a thousand events each: half of the maximum that etcd 3.4 delivers on two
   * cores.
   */
  private static final double WATCH_RATE = 100;

  /** Fills the key space before the other rows. */
  static final Row FILL = row("fill", "fill", 10, 200, CallMaker::puts);

  private static final Row PUT_1 = row("put-1", "put, 1 in flight", 1, 1, CallMaker::puts);
  static final Row PUT_100 =
      row("put-100", "put, 100 in flight (10 × 10)", 10, 100, CallMaker::puts);
  private static final Row PUT_1024 =
      row("put-1024", "put, 1,024 in flight (32 × 32)", 32, 1_024, CallMaker::puts);
  private static final Row GET =
      row("get", "get, linearizable, 100 in flight", 10, 100, plan -> reads(plan, 1));

  private static final Row TXN =
      row("txn", "update txn, 100 in flight", 10, 100, CallMaker::updates);
  private static final Row MIXED =
      row("mixed", "3 gets to 1 put, 100 in flight", 10, 100, plan -> CallMaker.mixed(plan, 3));
  static final Row WATCH = row("watch", "watch events, 1,000 watchers", 10, 20, null);
  private static final Row GRANT =
      row(
          "lease-grant",
          "lease grant, 100 in flight",
          10,
          100,
          plan -> CallMaker.grants(TTL_SECONDS));
  private static final Row KEEP_ALIVE =
      row(
          "lease-keepalive",
          "lease keepalive, 100 in flight",
          10,
          100,
          plan -> CallMaker.keepAlives(TTL_SECONDS));

  /** The loads for one member. */
  static final List<Row> ALONE =
      List.of(
          PUT_1,
          PUT_100,
          PUT_1024,
          GET,
          row(
              "get-serializable",
              "get, serializable, 100 in flight",
              10,
              100,
              plan -> CallMaker.reads(plan, 1, true)),
          TXN,
          MIXED,
          row("list", "list of 500 keys, 10 in flight", 10, 10, p -> reads(p, 500)),
          row(
              "list-page",
              "page of 500 of all keys, 10 in flight",
              10,
              10,
              p -> CallMaker.pages(p, 500)),
          WATCH,
          new Row("watch-age", "age of watch events, 100,000/s", 10, 20, WATCH_RATE, true, null),
          GRANT,
          KEEP_ALIVE);

  /** The loads for several members. */
  static final List<Row> SEVERAL =
      List.of(
          PUT_1,
          PUT_100,
          PUT_1024,
          PUT_1.onFollower("put-1", "put to a follower, 1 in flight"),
          PUT_1024.onFollower("put-1024", "put to a follower, 1,024 in flight"),
          GET,
          GET.onFollower("get", "get on a follower, 100 in flight"),
          TXN,
          MIXED,
          WATCH,
          GRANT,
          KEEP_ALIVE);

  private static Row row(
      String id, String name, int connections, int inFlight, Function<LoadPlan, CallMaker> maker) {
    return new Row(id, name, connections, inFlight, 0, true, maker);
  }

  private Row onFollower(String what, String label) {
    return new Row("follower-" + what, label, connections, inFlight, rate, false, maker);
  }

  private static CallMaker reads(LoadPlan plan, int width) {
    return CallMaker.reads(plan, width, false);
  }

  /**
   * Runs the load on a cluster.
   *
   * @param count number of requests, with keys in order; 0: limited by time, with random keys
   */
  LoadFigures run(
      ServerGroup servers, Optional<Login> login, double seconds, double warmup, long count)
      throws IOException, InterruptedException {
    List<String> all = servers.endpoints();
    List<String> endpoints = List.of(all.get(toLeader ? 0 : all.size() - 1));
    String prefix = maker == null ? WATCHED_PREFIX : PREFIX;
    ServerLoad load = new ServerLoad(connections, inFlight, rate, prefix, KEYS, VALUE_BYTES);
    LoadPlan plan =
        (count > 0
                ? load.once(endpoints, servers.pids())
                : load.during(seconds, warmup, endpoints, servers.pids()))
            .with(login);
    if (maker == null) {
      WatchPlan watch = new WatchPlan(WATCHERS, WATCH_STREAMS, false, WATCH_WINDOW);
      return WatchRun.run(name, plan, watch, LoadProgress.SILENT).events();
    }
    return LoadRun.run(name, plan, maker);
  }

  /** Whether the load has a fixed rate, so that latencies are compared. */
  boolean isPaced() {
    return rate > 0;
  }
}
