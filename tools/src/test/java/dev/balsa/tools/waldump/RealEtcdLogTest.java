package dev.balsa.tools.waldump;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The log of a real etcd, written with a real etcdctl; skipped with a message if they are not
 * installed.
 */
@Needs({Program.ETCD, Program.ETCDCTL})
class RealEtcdLogTest {

  @TempDir private Path temp;

  @Test
  @Tag("extended")
  void dumpsTheRequestsInARealEtcdLog() throws Exception {
    Path data = temp.resolve("etcd.data");
    runEtcdWith(data);

    DumpRun run = DumpRun.of(data);
    assertEquals(0, run.exitCode(), run.out());
    assertTrue(run.hasLine("metadata", "member=", "cluster="), run.out());
    assertTrue(run.hasLine("conf-change 1 1", "change=add-node", "peerURLs"), run.out());
    assertTrue(run.hasLine("put 2 ", "key=\"name\" value=\"balsa\""), run.out());
    assertTrue(run.hasLine("txn 2 ", "compare=[", "request_put"), run.out());
    assertTrue(run.hasLine("delete-range 2 ", "key=\"name\""), run.out());
    assertTrue(run.hasLine("lease-grant 2 ", "TTL=100"), run.out());
    assertTrue(run.hasLine("compaction 2 ", "revision=3"), run.out());
    assertTrue(run.hasLine("v2 2 ", "method=\"PUT\"", "/attributes"), run.out());
    assertEquals(1, DumpRun.of(data, "--type=delete-range", "--json").count("\"kind\""));
  }

  private static void runEtcdWith(Path data) throws Exception {
    try (ServerProcess etcd = ServerProcess.etcd(data)) {
      int port = etcd.clientPort();
      Etcdctl.output(port, "put", "name", "balsa");
      Etcdctl.output(port, "put", "other", "thing");
      String txn = "value(\"other\") = \"thing\"\n\nput other thing2\n\n\n";
      assertEquals(0, new Etcdctl("127.0.0.1:" + port).runWithInput(txn, "txn").exit());
      Etcdctl.output(port, "del", "name");
      Etcdctl.output(port, "lease", "grant", "100");
      Etcdctl.output(port, "compaction", "3");
    }
  }
}
