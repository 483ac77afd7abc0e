package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.ServerCluster;
import dev.balsa.tools.balsactl.Operator;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** {@code --balsa-join} in a cluster that came from a real etcd, with TLS between the members. */
@Tag("extended")
@Timeout(300)
@Needs(Program.ETCD)
class MovedClusterManagesItselfTest extends ServerCluster {

  private final Operator operator = new Operator(this);

  private void awaitStatus(int member, String words) {
    Eventually.contains(words, () -> operator.ok(member, "cluster", "status"));
  }

  @Test
  void theAutopilotWaitsForTheFinishOfTheMoveAndThenReplacesTheMember() throws Exception {
    founders = 1;
    peerAutoTls = true;
    startEtcds();
    operator.ok(0, "put", "key", "from etcd");
    String join = "--balsa-join=" + peerUrl(0);
    startBalsa(0, join, "--balsa-voters=1");
    awaitStatus(0, "Waiting for: an operator to run balsactl finish-move");
    assertFalse(server(0).memberApi().cluster().autopilot().enabled());

    operator.ok(0, "finish-move", "--yes");
    awaitStatus(0, "Automation:  on");
    operator.copyCertificate(0, 1);
    startBalsa(1, Map.of(), join, "--balsa-voters=1");
    stop(0);
    awaitStatus(1, "Leader:      m1");
    assertEquals("key\nfrom etcd\n", operator.ok(1, "get", "key"));
  }
}
