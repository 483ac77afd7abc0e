package dev.balsa.tools.days;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.days.SlowCluster.Kind;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class SlowDaysTest {
  private static final Map<String, SlowResult> NO_START =
      Map.of(SlowTable.START, SlowResult.failed("exited"));

  private final StringWriter output = new StringWriter();

  private static Map<String, SlowResult> servedExcept(String... failed) {
    SlowResult served = new SlowResult(Duration.ofSeconds(1), "");
    Map<String, SlowResult> results = new HashMap<>(Map.of(SlowTable.JOIN, served));
    for (SlowWork work : SlowWork.values()) {
      results.put(SlowTable.name(SlowTable.JAVA, work), served);
      results.put(SlowTable.name(SlowTable.GO, work), served);
    }
    List.of(failed).forEach(name -> results.put(name, SlowResult.failed("timed out")));
    return results;
  }

  private int exitCode(Map<String, SlowResult> ofEtcd, Map<String, SlowResult> ofBalsa) {
    SlowTable table = new SlowTable(new PrintWriter(output));
    table.add(SlowCondition.LINK_700, Map.of(Kind.ETCD, ofEtcd, Kind.FIXED, ofBalsa));
    return table.finish();
  }

  @Test
  void balsaMayFailOnlyTheWorkThatEtcdFailsWithTheSameClient() {
    assertEquals(0, exitCode(servedExcept("go get", "join"), servedExcept("go get")));
    assertEquals(1, exitCode(servedExcept("go get"), servedExcept("java get")));
    assertTrue(output.toString().contains("link-700, fixed, java get: timed out"));
  }

  @Test
  void aClusterThatDoesNotStartNeverCountsAsASuccess() {
    assertEquals(1, exitCode(servedExcept(), NO_START));
    assertEquals(2, exitCode(NO_START, servedExcept()));
  }

  @Test
  @Tag("extended")
  @Needs({
    Program.CURL,
    Program.DNSMASQ,
    Program.ETCD,
    Program.ETCDCTL,
    Program.IP,
    Program.NSENTER,
    Program.SOCAT,
    Program.UNSHARE
  })
  void overADistantLinkAndWithSlowDnsAMemberReturnsAsOneOfEtcdDoes() {
    assumeTrue(Files.isWritable(Path.of("/dev/net/tun")) && SlowDays.isRoot(), "needs root");
    assertSucceeds("--networks=distant-reconnect,slow-dns", "--clusters=self-managing");
  }

  @Test
  @Tag("extended")
  @Needs({Program.ETCD, Program.GCC, Program.GO})
  void withSlowLinksAndDisksBalsaServesWhatEtcdServes() {
    assertSucceeds("--conditions=link-700,leader-sync-1000");
  }

  private void assertSucceeds(String... arguments) {
    PrintWriter writer = new PrintWriter(output);
    CommandLine command =
        new CommandLine(new SlowDays(Path.of("../.."))).setOut(writer).setErr(writer);
    assertEquals(0, command.execute(arguments), output::toString);
  }
}
