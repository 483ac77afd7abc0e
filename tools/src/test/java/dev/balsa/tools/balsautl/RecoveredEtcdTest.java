package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerCluster;
import dev.balsa.server.SingleServer;
import dev.balsa.tools.balsactl.Operator;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** An etcd that was once started with {@code --force-new-cluster} can move to Balsa. */
@Needs({Program.ETCD, Program.ETCDCTL})
class RecoveredEtcdTest extends ServerCluster {

  private final Operator operator = new Operator(this);

  @Test
  void aLogWhoseUncommittedEndWasReplacedInTheSameTermIsTakenOverAndMigrated() throws Exception {
    founders = 1;
    peerAutoTls = true;
    startEtcds();
    operator.ok(0, "put", "key", "committed");
    // A second voter that never starts: the leader still takes a write, but cannot commit it.
    operator.ok(0, "member", "add", "m1", "--peer-urls=" + peerUrl(1));
    assertNotEquals(0, operator.run(0, "put", "key", "lost", "--command-timeout=500ms").exit());
    stop(0);
    startEtcds("--force-new-cluster");
    operator.ok(0, "put", "other", "afterwards");
    stop(0);

    Path migrated = directory.resolve("migrated");
    UtlRun.ok("migrate --from-data-dir", data(0), "--data-dir", migrated);
    try (BalsaServer balsa = SingleServer.onFreePort(migrated).start()) {
      assertEquals("key\ncommitted", Etcdctl.output(balsa.clientPort(), "get", "key").strip());
    }
    startBalsa(0);
    assertEquals("key\ncommitted\nother\nafterwards\n", operator.ok(0, "get", "a", "z"));
    assertEquals(1, operator.ok(0, "member", "list").lines().count());
  }
}
