package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.contract.WireTable;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.interop.GatewayScript.Exchange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Sends a request to every path of etcd's JSON gateway, and compares the responses with etcd's. */
class GatewayTableTest {

  @AutoClose private static Subject balsa;
  private static List<Exchange> responses;

  @BeforeAll
  static void play() throws Exception {
    balsa = Subjects.balsa();
    responses = GatewayScript.play(balsa);
  }

  @Test
  void everyPathOfTheTableIsServed() {
    Set<String> served =
        responses.stream()
            .filter(answer -> answer.method().equals("POST") && answer.status() == 200)
            .map(Exchange::path)
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> missing = WireTable.load().gatewayPaths();
    missing.removeAll(served);
    // A lone member has nobody to hand over to, and a member that never came is never in step.
    missing.removeAll(Set.of("/v3/maintenance/transfer-leadership", "/v3/cluster/member/promote"));
    assertEquals(Set.of(), missing);
  }

  @Test
  @Needs(Program.ETCD)
  void etcdAnswersTheSame() throws Exception {
    List<String> differences = new ArrayList<>();
    try (Subject etcd = Subjects.etcd()) {
      List<Exchange> expected = GatewayScript.play(etcd);
      assertEquals(expected.size(), responses.size());
      compare(etcd, expected, differences);
    }
    assertTrue(differences.isEmpty(), () -> String.join("\n", differences));
  }

  private static void compare(Subject etcd, List<Exchange> expected, List<String> differences) {
    for (int i = 0; i < expected.size(); i++) {
      String theirs = GatewayDifferences.plain(expected.get(i), etcd);
      String own = GatewayDifferences.plain(responses.get(i), balsa);
      if (!theirs.equals(own) && !GatewayDifferences.isKnown(expected.get(i))) {
        differences.add(
            "%s %s %s%n  etcd  %s%n  balsa %s"
                .formatted(
                    responses.get(i).method(),
                    responses.get(i).path(),
                    responses.get(i).body(),
                    theirs,
                    own));
      }
    }
  }
}
