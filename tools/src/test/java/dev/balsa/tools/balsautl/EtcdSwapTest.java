package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaException;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Balsa can be started on the data directory of an etcd and continues as that etcd, and vice versa.
 * Servers are killed under load here; every other seed stops them gracefully. To use another etcd
 * and more histories:
 *
 * <pre>
 * mvn -q -pl tools -am -Dtest=EtcdSwapTest -Dsurefire.failIfNoSpecifiedTests=false \
 *   -Dswap.etcd=/opt/etcd-3.7.1/etcd -Dswap.histories=50 -Dswap.seed=random test
 * </pre>
 */
@Needs({Program.ETCD, Program.ETCDCTL})
class EtcdSwapTest extends OwnDirectory {

  private static final Path ETCD = Path.of(System.getProperty("swap.etcd", "etcd"));
  private static final int HISTORIES = Integer.getInteger("swap.histories", 1);
  private static final int KEYS = 100;

  private static long firstSeed() {
    String given = System.getProperty("swap.seed", "2");
    return given.equals("random") ? new Random().nextInt(1_000_000) : Long.parseLong(given);
  }

  @Test
  void balsaResumesFromEtcdsDirectoryAndEtcdFromBalsas() throws Exception {
    long first = firstSeed();
    for (long seed = first; seed < first + HISTORIES; seed++) {
      System.out.println("etcd swap: -Dswap.seed=" + seed + " -Dswap.etcd=" + ETCD);
      swap(new Random(seed), directory.resolve("seed" + seed), seed % 2 == 0);
    }
  }

  @Test
  void rollbackStillWorksAfterEtcdWasStartedByMistake() throws Exception {
    Path data = directory.resolve("mistake");
    try (ServerProcess etcd = start(data, "--snapshot-count=10");
        HeldState state = new HeldState(etcd.clientPort(), KEYS)) {
      for (int i = 0; i < 30; i++) {
        state.put("a", "etcd" + i, 0);
      }
      etcd.terminate();
    }
    try (BalsaServer balsa = SingleServer.onFreePort(data).start();
        HeldState state = new HeldState(balsa.clientPort(), KEYS)) {
      state.put("a", "balsa", 0);
    }
    Path store = data.resolve("member/snap/db");
    Files.delete(store.getParent()); // this file would stop the etcd before it creates a store
    assertThrows(IOException.class, () -> start(data).close());
    assertTrue(Files.exists(store));
    String refused =
        UtlRun.refused("migrate --data-dir", directory.resolve("new"), "--from-data-dir", data);
    assertTrue(refused.contains("by mistake; no data was lost: start Balsa on it"), refused);
    String output = UtlRun.ok("convert-to-etcd --data-dir", data);
    assertTrue(output.contains(data.toString()), output);
    try (ServerProcess etcd = start(data)) {
      assertEquals("a\nbalsa", Etcdctl.output(etcd.clientPort(), "get", "a").strip());
    }
  }

  private static ServerProcess start(Path data, String... flags) throws Exception {
    List<String> all = new ArrayList<>(List.of(flags));
    // A single member need not wait for others.
    all.addAll(List.of("--heartbeat-interval=10", "--election-timeout=100", "--bcrypt-cost=4"));
    ServerProcess etcd = new ServerProcess(ETCD, data, all.toArray(String[]::new));
    etcd.start();
    return etcd;
  }

  private static void swap(Random random, Path data, boolean killed) throws Exception {
    Path copy = data.resolveSibling(data.getFileName() + ".copy");
    String members;
    // With a long interval, etcd rarely commits its store, so much is only in the log.
    String interval = "--backend-batch-interval=" + (random.nextBoolean() ? "1h" : "10ms");
    String marks = "--snapshot-count=" + (10 + random.nextInt(100));
    try (ServerProcess etcd = start(data, interval, "--backend-batch-limit=1000000", marks);
        HeldState state = new HeldState(etcd.clientPort(), KEYS)) {
      write(random, state);
      Etcdctl.output(etcd.clientPort(), "user", "add", "ann:secret");
      Etcdctl.output(etcd.clientPort(), "role", "add", "reader");
      Etcdctl.output(etcd.clientPort(), "user", "grant-role", "ann", "reader");
      members = members(etcd);
      if (killed) {
        killUnderLoad(random, etcd, state);
      } else {
        etcd.terminate();
      }
    }
    copy(data, copy);
    try (ServerProcess etcd = start(copy);
        HeldState expected = new HeldState(etcd.clientPort(), KEYS);
        BalsaServer balsa = SingleServer.onFreePort(data).start();
        HeldState state = new HeldState(balsa.clientPort(), KEYS)) {
      HeldState.same(expected, state, expected.hashKv(0).compactRevision());
      assertEquals(members, members(balsa.clientPort()));
      write(random, state);
      HeldState.same(state, state, state.hashKv(0).compactRevision());
    }
    String refused =
        UtlRun.refused("migrate --from-data-dir", data, "--data-dir", data.resolveSibling("new"));
    assertTrue(refused.contains("was already taken over by Balsa"), refused);
    // Balsa's store contains all changes, so etcd must serve the same.
    copy(data, data.resolveSibling("again"));
    String output = UtlRun.ok("convert-to-etcd --data-dir", data);
    assertTrue(output.contains(data.toString()), output);
    try (ServerProcess etcd = start(data);
        HeldState state = new HeldState(etcd.clientPort(), KEYS);
        BalsaServer balsa = SingleServer.onFreePort(data.resolveSibling("again")).start();
        HeldState expected = new HeldState(balsa.clientPort(), KEYS)) {
      HeldState.same(expected, state, expected.hashKv(0).compactRevision());
      assertEquals(members, members(etcd));
      state.put("goes", "on", 0);
    }
    Scratch.delete(data.resolveSibling("again"));
  }

  /** Kills the server while clients write, so the outcome of the last writes is unknown. */
  private static void killUnderLoad(Random random, ServerProcess etcd, HeldState state)
      throws InterruptedException {
    Random choices = new Random(random.nextLong());
    Thread writer =
        new Thread(
            () -> {
              try {
                state.change(choices, Integer.MAX_VALUE);
              } catch (BalsaException dead) {
                // as intended
              }
            },
            "writer");
    writer.start();
    for (int i = random.nextInt(50); i >= 0; i--) {
      state.put("/acknowledged", "" + i, 0);
    }
    etcd.kill();
    state.close(); // otherwise its client would keep retrying
    writer.join();
  }

  private static void write(Random random, HeldState state) {
    state.change(random, 5 + random.nextInt(20));
    long lease = 1L + random.nextInt(1_000_000);
    state.lease(lease, 1_000);
    state.put("/leased", "x", lease);
    state.compact(state.revision() - random.nextInt(5));
    state.change(random, random.nextInt(10));
  }

  private static String members(ServerProcess etcd) {
    return members(etcd.clientPort());
  }

  /**
   * IDs, names and peer addresses; not client addresses, which a member announces at each start.
   */
  private static String members(int port) {
    String list = Etcdctl.output(port, "member", "list");
    assertFalse(list.isEmpty());
    String[] fields = list.split(", ", -1);
    return fields[0] + " " + fields[2] + " " + fields[3];
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> paths = Files.walk(from)) {
      for (Path path : paths.toList()) {
        Files.copy(path, to.resolve(from.relativize(path).toString()));
      }
    }
  }
}
