package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaException;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Migrates from a real etcd to Balsa and back: clients see no difference. The full test, with a
 * hundred thousand keys:
 *
 * <pre>
 * mvn -q -pl tools -am -Dtest=RoundTripTest -Dsurefire.failIfNoSpecifiedTests=false \
 *   -Droundtrip.keys=100000 test
 * </pre>
 */
@Needs({Program.ETCD, Program.ETCDCTL})
class RoundTripTest extends OwnDirectory {

  private static final String ROOT = "--user=root:rootpw";

  private static final long SEED = Long.getLong("roundtrip.seed", 8L);

  private static final int KEYS = Integer.getInteger("roundtrip.keys", 3_000);

  private static final int KEYS_PER_CHANGE = 60;
  private static final int KEYS_PER_LEASE = 100;

  private final long begunNanos = System.nanoTime();

  @Test
  void fromEtcdToBalsaAndBackEverythingIsKept() throws Exception {
    System.out.println("round trip: -Droundtrip.seed=" + SEED + " -Droundtrip.keys=" + KEYS);
    Random random = new Random(SEED);
    Path first = directory.resolve("from-etcd.db");
    Path second = directory.resolve("from-balsa.db");
    try (ServerProcess etcd = ServerProcess.etcd(directory.resolve("etcd1"));
        HeldState state = new HeldState(etcd.clientPort(), KEYS)) {
      fill(state, random);
      log("etcd is filled");
      Etcdctl.output(etcd.clientPort(), "user", "add", "ann:secret");
      Etcdctl.output(etcd.clientPort(), "role", "add", "reader");
      Etcdctl.output(
          etcd.clientPort(), "role", "grant-permission", "reader", "read", "/key/", "/key0");
      Etcdctl.output(etcd.clientPort(), "user", "grant-role", "ann", "reader");
      Etcdctl.output(etcd.clientPort(), "snapshot", "save", first.toString());
      log("a snapshot is taken");
      statusIsEtcdctls(first);
      UtlRun.ok("snapshot verify", first);
      UtlRun.ok(
          "snapshot restore --bump-revision=0", first, "--data-dir", directory.resolve("balsa"));
      try (BalsaServer balsa = SingleServer.onFreePort(directory.resolve("balsa")).start();
          HeldState moved = new HeldState(balsa.clientPort(), KEYS)) {
        log("Balsa runs");
        log(HeldState.same(state, moved, state.hashKv(0).compactRevision()));
        moved.change(random, 30);
        moved.compact(moved.revision() - 20);
        moved.change(random, 30);
        // Permissions apply to the copy, and the passwords from the first etcd are still valid.
        Etcdctl.output(balsa.clientPort(), "user", "add", "root:rootpw");
        Etcdctl.output(balsa.clientPort(), "auth", "enable");
        Etcdctl.output(balsa.clientPort(), "get", "/key/1", "--user=ann:secret");
        Etcdctl.output(balsa.clientPort(), "snapshot", "save", second.toString(), ROOT);
        Etcdctl.output(balsa.clientPort(), "auth", "disable", ROOT);
        log("Balsa has changed, and a snapshot is taken");
        statusIsEtcdctls(second);
        backToEtcd(second, moved);
      }
    }
  }

  private void log(String step) {
    System.out.printf("round trip: %6.2f s  %s%n", (System.nanoTime() - begunNanos) / 1e9, step);
  }

  /** Creates keys with history, deletions and leases, with a compaction in between. */
  private void fill(HeldState state, Random random) {
    state.fill(random);
    state.change(random, KEYS / KEYS_PER_CHANGE / 2);
    log("keys are put");
    for (int i = 1; i <= KEYS / KEYS_PER_LEASE; i++) {
      state.lease(1_000 + i, 10_000 + i);
      state.put("/leased/" + i, "x", 1_000 + i);
      state.put("/leased/too/" + random.nextInt(30), "y", 1_000 + i);
    }
    log("leases are granted");
    state.compact(state.revision() - KEYS_PER_LEASE / 2);
    state.change(random, KEYS / KEYS_PER_CHANGE / 2);
  }

  private static void statusIsEtcdctls(Path file) throws Exception {
    String theirs = Etcdctl.output(0, "snapshot", "status", file.toString(), "-w", "json");
    String ours = UtlRun.ok("snapshot status", file, "-w", "json");
    String keys = "\"totalKey\":\\d+"; // before 3.6, etcd counts all records instead
    String withoutBrace = theirs.substring(0, theirs.length() - 1).replaceAll(keys, "");
    assertTrue(
        ours.replaceAll(keys, "").startsWith(withoutBrace), () -> ours + " is not " + theirs);
  }

  private void backToEtcd(Path file, HeldState balsa) throws Exception {
    Path data = directory.resolve("etcd2");
    Etcdctl.output(0, "snapshot", "restore", file.toString(), "--data-dir", data.toString());
    try (ServerProcess etcd = ServerProcess.etcd(data);
        HeldState state = new HeldState(etcd.clientPort(), KEYS)) {
      Etcdctl.output(etcd.clientPort(), "get", "/key/1", "--user=ann:secret");
      String refused =
          assertThrows(BalsaException.class, () -> state.put("/key/1", "x", 0)).getMessage();
      assertTrue(refused.contains("user name is empty"), refused);
      Etcdctl.output(etcd.clientPort(), "auth", "disable", ROOT);
      log("etcd runs");
      log(HeldState.same(balsa, state, balsa.hashKv(0).compactRevision()));
      assertTrue(Etcdctl.output(etcd.clientPort(), "user", "get", "ann").contains("reader"));
      assertTrue(
          Etcdctl.output(etcd.clientPort(), "role", "get", "reader").contains("[/key/, /key0)"));
      state.put("goes", "on", 0);
      assertEquals(balsa.revision() + 1, state.revision());
    }
  }

  @Test
  @Tag("extended")
  void theDataOfAnEtcdThatWasKilledIsTakenOverWithTheEndOfItsLog() throws Exception {
    Random random = new Random(SEED);
    Path data = directory.resolve("etcd");
    // This etcd only writes its bbolt file on a compaction: later changes exist only in the log.
    try (ServerProcess etcd =
            ServerProcess.etcd(
                data, "--backend-batch-interval=1h", "--backend-batch-limit=1000000");
        HeldState state = new HeldState(etcd.clientPort(), KEYS)) {
      fill(state, random);
      String running =
          UtlRun.refused("migrate --from-data-dir", data, "--data-dir", directory.resolve("b"));
      assertTrue(running.contains("a server is running on"), running);
      state.change(random, 20);
      etcd.kill();
    }
    UtlRun run =
        UtlRun.of("migrate --from-data-dir", data, "--data-dir", directory.resolve("balsa"));
    assertEquals(0, run.exit(), run.toString());
    assertTrue(run.err().matches("(?s).*\\b[1-9]\\d+ log entries are newer .*"), run.err());
    UtlRun.ok("check", directory.resolve("balsa"));
    try (ServerProcess etcd = ServerProcess.etcd(data);
        HeldState state = new HeldState(etcd.clientPort(), KEYS);
        BalsaServer balsa = SingleServer.onFreePort(directory.resolve("balsa")).start();
        HeldState moved = new HeldState(balsa.clientPort(), KEYS)) {
      log(HeldState.same(state, moved, state.hashKv(0).compactRevision()));
    }
  }

  @Test
  void migratingTheLogTailIncludesAuthenticatedRequests() throws Exception {
    Path data = directory.resolve("etcd");
    try (ServerProcess etcd =
        ServerProcess.etcd(
            data,
            "--backend-batch-interval=1h",
            "--backend-batch-limit=1000000",
            "--bcrypt-cost=4")) {
      Etcdctl.output(etcd.clientPort(), "user", "add", "root:rootpw");
      Etcdctl.output(etcd.clientPort(), "role", "add", "writer");
      Etcdctl.output(
          etcd.clientPort(), "role", "grant-permission", "writer", "readwrite", "a", "c");
      Etcdctl.output(etcd.clientPort(), "user", "add", "ann:secret");
      Etcdctl.output(etcd.clientPort(), "user", "grant-role", "ann", "writer");
      Etcdctl.output(etcd.clientPort(), "auth", "enable");
      Etcdctl.output(etcd.clientPort(), "put", "b", "ann's", "--user=ann:secret");
      Etcdctl.output(etcd.clientPort(), "put", "z", "root's", ROOT);
      etcd.kill();
    }
    UtlRun.ok("migrate --from-data-dir", data, "--data-dir", directory.resolve("balsa"));
    try (BalsaServer balsa = SingleServer.onFreePort(directory.resolve("balsa")).start()) {
      assertEquals("b\nann's", Etcdctl.output(balsa.clientPort(), "get", "b", "--user=ann:secret"));
      assertEquals("z\nroot's", Etcdctl.output(balsa.clientPort(), "get", "z", ROOT));
    }
  }
}
