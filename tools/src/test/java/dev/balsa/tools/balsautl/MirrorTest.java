package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.WatchEvent;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.tools.mirror.ExpiringKeys;
import dev.balsa.tools.mirror.Mirror;
import dev.balsa.tools.mirror.MirrorConfig;
import dev.balsa.tools.mirror.MirrorException;
import dev.balsa.tools.mirror.MirrorWatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Mirrors a cluster under load with mirrors that are soon killed. */
@Needs({Program.ETCD, Program.ETCDCTL})
class MirrorTest extends OwnDirectory {

  private static final String POSITIONS = "balsa.mirror/";
  private static final int TXN_OPS = 128;
  private static final int DEATHS = 5;

  /**
   * Each write has sixty changes, so that a mirror never completes its work before it is killed.
   */
  private static final int WRITES_PER_RUN = 12;

  private static final int CHANGES_PER_RUN = 400;
  private static final long TIMEOUT_SECONDS = 120;

  private final long seed = Long.getLong("fuzz.seed", System.nanoTime());
  private final Random random = new Random(seed);

  /** One run of a mirror between two servers. */
  private static final class Run implements MirrorWatcher {
    private final BalsaClient from;
    private final BalsaClient to;
    private final CompletableFuture<Void> ended;
    private final CompletableFuture<Void> enough = new CompletableFuture<>();
    private final long maxChanges;
    private final List<String> messages = new ArrayList<>();

    Run(int fromPort, int toPort, MirrorConfig config, long maxChanges) {
      this.maxChanges = maxChanges;
      from = BalsaClient.connect("http://127.0.0.1:" + fromPort);
      to = BalsaClient.connect("http://127.0.0.1:" + toPort);
      ended =
          CompletableFuture.runAsync(
              () -> new Mirror(from, to, config, this).run(), task -> new Thread(task).start());
    }

    @Override
    public boolean isStopped() {
      return false;
    }

    @Override
    public synchronized void onMessage(String text) {
      messages.add(text);
    }

    synchronized String messages() {
      return String.join("\n", messages);
    }

    @Override
    public void progress(Progress progress) {
      if (progress.changes() >= maxChanges) {
        enough.complete(null);
      }
    }

    /** Simulates kill -9: the connections end, while pending requests may still be executed. */
    void die() throws Exception {
      CompletableFuture.anyOf(enough, ended).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      from.close();
      to.close();
      Throwable why =
          assertThrows(ExecutionException.class, () -> ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS))
              .getCause();
      assertTrue(why instanceof ClientClosedException, () -> messages() + why);
    }

    void awaitEnd() throws Exception {
      try {
        ended.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      } finally {
        from.close();
        to.close();
      }
    }
  }

  private static MirrorConfig config(String prefix, String target, int txnOps, boolean untilEqual) {
    return new MirrorConfig(
        Bytes.of(prefix),
        Bytes.of(target),
        txnOps,
        true,
        false,
        untilEqual,
        0,
        ExpiringKeys.permanent);
  }

  @Test
  void aRepeatedlyKilledMirrorReplicatesEveryEtcdChangeOnceAndInOrder() throws Exception {
    System.out.println("mirror: -Dfuzz.seed=" + seed);
    try (ServerProcess etcd = ServerProcess.etcd(directory.resolve("etcd"));
        BalsaServer balsa = SingleServer.onFreePort(directory.resolve("balsa")).start();
        HeldState source = new HeldState(etcd.clientPort());
        HeldState target = new HeldState(balsa.clientPort())) {
      source.change(random, 20);
      Random writes = new Random(random.nextLong());
      for (int death = 0; death < DEATHS; death++) {
        CompletableFuture<Void> writer =
            CompletableFuture.runAsync(() -> source.change(writes, WRITES_PER_RUN));
        MirrorConfig endless = config("", "", TXN_OPS, false);
        long life = 1L + random.nextInt(CHANGES_PER_RUN);
        new Run(etcd.clientPort(), balsa.clientPort(), endless, life).die();
        writer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      }
      MirrorConfig last = config("", "", TXN_OPS, true);
      new Run(etcd.clientPort(), balsa.clientPort(), last, Long.MAX_VALUE).awaitEnd();
      assertEquals(contents(source, ""), contents(target, ""));
      sameChanges(source, target);
    }
  }

  /**
   * The first position after the copy contains the copy's revision; from there on, all changes must
   * be equal.
   */
  private static void sameChanges(HeldState source, HeldState target) {
    List<WatchEvent> seen = target.events(2, target.revision());
    long copied = 0;
    List<String> repeated = new ArrayList<>();
    for (WatchEvent event : seen) {
      String key = event.kv().keyText();
      String value = event.kv().valueText();
      if (copied == 0 && key.startsWith(POSITIONS) && value.startsWith("follow")) {
        copied = Long.parseLong(value.split(" ", -1)[2]);
      } else if (copied > 0 && !key.startsWith(POSITIONS)) {
        repeated.add(text(event));
      }
    }
    List<String> made =
        source.events(copied + 1, source.revision()).stream().map(MirrorTest::text).toList();
    assertFalse(made.isEmpty());
    assertEquals(made, repeated);
  }

  private static String text(WatchEvent event) {
    return event.type() + " " + event.keyText() + " " + event.kv().value().hashCode();
  }

  private static SortedMap<String, Integer> contents(HeldState state, String prefix) {
    SortedMap<String, Integer> contents = new TreeMap<>();
    for (KeyValue kv : state.keys(0)) {
      String key = kv.keyText();
      if (key.startsWith(prefix) && !key.startsWith(POSITIONS)) {
        contents.put(key.substring(prefix.length()), kv.value().hashCode());
      }
    }
    return contents;
  }

  @Test
  @Tag("extended")
  void copiesAgainIntoEtcdAfterMissedChangesWereCompacted() throws Exception {
    System.out.println("mirror: -Dfuzz.seed=" + seed);
    try (BalsaServer balsa = SingleServer.onFreePort(directory.resolve("balsa")).start();
        ServerProcess etcd = ServerProcess.etcd(directory.resolve("etcd"));
        HeldState source = new HeldState(balsa.clientPort());
        HeldState target = new HeldState(etcd.clientPort())) {
      target.put("own", "stays", 0);
      source.put("/other", "is not asked for", 0);
      source.lease(7, 1_000);
      source.put("/key/leased", "has a lease", 7);
      source.change(random, 6);
      // A revision with sixty changes needs several transactions of sixteen operations.
      MirrorConfig small = config("/key/", "/copy/", 16, true);
      new Run(balsa.clientPort(), etcd.clientPort(), small, Long.MAX_VALUE).awaitEnd();
      source.change(random, 6);
      source.compact(source.revision() - 1);
      Run again = new Run(balsa.clientPort(), etcd.clientPort(), small, Long.MAX_VALUE);
      again.awaitEnd();
      assertTrue(again.messages().contains("compacted"), again.messages());
      assertEquals(contents(source, "/key/"), contents(target, "/copy/"));
      assertEquals("stays", value(target, "own"));
      assertEquals("has a lease", value(target, "/copy/leased"));
      try (ServerProcess stranger =
          ServerProcess.etcd(directory.resolve("stranger"), "--initial-cluster-token=stranger")) {
        strangersAreRefused(balsa.clientPort(), stranger.clientPort(), etcd.clientPort());
      }
    }
  }

  private static String value(HeldState state, String key) {
    return state.keys(0).stream()
        .filter(kv -> kv.keyText().equals(key))
        .map(kv -> kv.valueText())
        .findFirst()
        .orElse("");
  }

  private static void strangersAreRefused(int from, int stranger, int to) {
    Run intoFull = new Run(from, to, config("", "", TXN_OPS, true), Long.MAX_VALUE);
    Throwable full = assertThrows(ExecutionException.class, intoFull::awaitEnd);
    assertTrue(full.getCause() instanceof MirrorException, full.toString());
    assertTrue(full.getMessage().contains("keys in this range"), full.getMessage());
    Run another = new Run(stranger, to, config("/key/", "/copy/", 16, true), Long.MAX_VALUE);
    Throwable other = assertThrows(ExecutionException.class, another::awaitEnd);
    assertTrue(other.getMessage().contains("from another cluster"), other.getMessage());
  }
}
