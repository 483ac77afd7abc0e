package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.OnPath;
import dev.balsa.server.BalsaServer;
import dev.balsa.tools.balsactl.OperatedCluster;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** An etcd that was once started with {@code --force-new-cluster} can move to Balsa. */
class RecoveredEtcdTest extends OwnDirectory {

  @Test
  void aLogWhoseUncommittedEndWasReplacedInTheSameTermIsTakenOverAndMigrated() throws Exception {
    OnPath.assume("etcd", "etcdctl");
    try (OperatedCluster cluster = OperatedCluster.withPeerTls(directory, "a")) {
      cluster.startEtcds("a");
      cluster.ok("a", "put", "key", "committed");
      // A second voter that never starts: the leader still takes a write, but cannot commit it.
      cluster.ok("a", "member", "add", "b", "--peer-urls=" + cluster.peerUrl("b"));
      assertNotEquals(0, cluster.run("a", "put", "key", "lost", "--command-timeout=500ms").exit());
      cluster.stop("a");
      cluster.startEtcd("a", "--force-new-cluster");
      cluster.ok("a", "put", "other", "afterwards");
      cluster.stop("a");

      Path migrated = cluster.data("migrated");
      UtlRun.ok("migrate --from-data-dir", cluster.data("a"), "--data-dir", migrated);
      try (BalsaServer balsa = Balsa.start(migrated)) {
        assertEquals("key\ncommitted", Etcdctl.output(balsa.clientPort(), "get", "key").strip());
      }
      cluster.startBalsa("a");
      assertEquals("key\ncommitted\nother\nafterwards\n", cluster.ok("a", "get", "a", "z"));
      assertEquals(1, cluster.ok("a", "member", "list").lines().count());
    }
  }
}
