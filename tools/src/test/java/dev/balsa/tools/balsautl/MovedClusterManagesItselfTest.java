package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.OnPath;
import dev.balsa.tools.balsactl.OperatedCluster;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code --balsa-join} in a cluster that came from a real etcd, with TLS between the members. */
@Tag("extended")
@Timeout(300)
class MovedClusterManagesItselfTest extends OwnDirectory {

  private static void awaitStatus(OperatedCluster cluster, String member, String words) {
    String status = cluster.ok(member, "cluster", "status");
    for (int i = 0; i < 600 && !status.contains(words); i++) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
      status = cluster.ok(member, "cluster", "status");
    }
    assertTrue(status.contains(words), status);
  }

  @Test
  void theAutopilotWaitsForTheFinishOfTheMoveAndThenReplacesTheMember() throws Exception {
    OnPath.assume("etcd");
    try (OperatedCluster cluster = OperatedCluster.withPeerTls(directory, "a")) {
      cluster.startEtcds("a");
      cluster.ok("a", "put", "key", "from etcd");
      String join = "--balsa-join=" + cluster.peerUrl("a");
      cluster.startBalsa("a", join, "--balsa-voters=1");
      awaitStatus(cluster, "a", "Waiting for: an operator to run balsactl finish-move");
      assertFalse(cluster.balsa("a").memberApi().cluster().autopilot().enabled());

      cluster.ok("a", "finish-move", "--yes");
      awaitStatus(cluster, "a", "Automation:  on");
      cluster.join("a", "b", join, "--balsa-voters=1");
      cluster.stop("a");
      awaitStatus(cluster, "b", "Leader:      b");
      assertEquals("key\nfrom etcd\n", cluster.ok("b", "get", "key"));
    }
  }
}
