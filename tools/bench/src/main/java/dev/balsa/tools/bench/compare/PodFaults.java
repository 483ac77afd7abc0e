package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** What happens to the cluster during {@link PodsCommand}. Each call returns when it is over. */
record PodFaults(ServerGroup server, Consumer<String> report) {

  private static final long MAX_CATCH_UP_NANOS = TimeUnit.HOURS.toNanos(1);
  private static final int POLL_MILLIS = 500;

  /** A member that lacks fewer entries than this has caught up. */
  private static final long NEAR_ENTRIES = 2_000;

  /** The faults. */
  enum Kind {
    /** A follower is killed, and returns later. */
    AWAY,
    /** A follower is replaced by an empty member. */
    REPLACE,
    /** A client takes a backup. */
    BACKUP,
    /** The leader is killed, and returns at once. */
    KILL_LEADER
  }

  void run(Kind kind, double awaySeconds) throws IOException, InterruptedException {
    List<String> endpoints = server.endpoints();
    String target = endpoints.get(kind == Kind.KILL_LEADER ? 0 : endpoints.size() - 1);
    long start = System.nanoTime();
    if (kind == Kind.BACKUP) {
      try (BalsaClient client = BalsaClient.connect(target)) {
        long bytes = client.maintenance().snapshot(OutputStream.nullOutputStream()).await();
        report.accept("a backup of %,d MiB took %s".formatted(bytes >> 20, since(start)));
      }
      return;
    }
    long snapshots = server.countLogged("receiving snapshot");
    server.kill(target);
    TimeUnit.MILLISECONDS.sleep(kind == Kind.AWAY ? (long) (1_000 * awaySeconds) : 0);
    start = System.nanoTime();
    if (kind == Kind.REPLACE) {
      server.replace(target, endpoints.get(0));
    } else {
      server.restart(target);
    }
    while (!hasCaughtUp(target, endpoints)) {
      if (System.nanoTime() - start > MAX_CATCH_UP_NANOS) {
        throw new IOException(target + " has not caught up within an hour");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
    snapshots = server.countLogged("receiving snapshot") - snapshots;
    report.accept("%s: caught up after %s, snapshots: %d".formatted(kind, since(start), snapshots));
  }

  private static boolean hasCaughtUp(String member, List<String> endpoints) {
    String other = endpoints.get(endpoints.indexOf(member) == 0 ? 1 : 0);
    try (BalsaClient client = BalsaClient.connect(other, member)) {
      long applied = client.maintenance().status(member).await().raftAppliedIndex();
      return client.maintenance().status(other).await().raftIndex() - applied < NEAR_ENTRIES;
    } catch (BalsaException notServing) {
      return false;
    }
  }

  private static String since(long startNanos) {
    return TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNanos) + " s";
  }
}
