package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.server.platform.env.Build;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsactl cluster}, and the same calls through the gateway. */
@Timeout(120)
class ClusterCommandTest {

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }

  private static String awaitStatus(Ctl ctl, String words) {
    return Eventually.contains(words, () -> ctl.balsactl("", "cluster", "status").out());
  }

  private static String refused(Ctl ctl, String... arguments) {
    Output output = ctl.balsactl("", arguments);
    assertNotEquals(0, output.exit(), output.out());
    return output.err();
  }

  private static String post(String endpoint, String path, String body) throws Exception {
    URI uri = URI.create((endpoint.startsWith("http") ? "" : "http://") + endpoint + path);
    var request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body));
    return HttpClient.newHttpClient()
        .send(request.build(), HttpResponse.BodyHandlers.ofString())
        .body();
  }

  @Test
  void theStatusWorksWithoutTheFlagAndWithoutAQuorum() {
    try (EmbeddedBalsa cluster =
        EmbeddedBalsa.builder().members(3).listen().flag("balsa-zone", "eu").start()) {
      Ctl ctl = new Ctl(cluster.member(0).endpoint());
      String status = awaitStatus(ctl, "Survives:    the failure of 1 voter\n");
      assertContains("Zones:       eu (3 voters)\n", status);
      assertContains("Automation:  off\n", status);
      assertContains("Release:     " + Build.CURRENT.label() + "\n", status);
      String json = ctl.balsactl("", "cluster", "status", "-w", "json").out();
      assertContains("\"leader_priority\":1", json);
      assertContains("run all voters with --balsa-join", refused(ctl, "cluster", "pause"));

      cluster.member(1).stop();
      cluster.member(2).stop();
      awaitStatus(ctl, "Leader:      none\n");
      status = awaitStatus(ctl, "Voters:      3 (2 unreachable)\n");
      assertContains("no quorum: writes wait for the return of 1 voter\n", status);
    }
  }

  @Test
  void theStatusShowsAlarmsAndLeaderPriorities() throws Exception {
    try (EmbeddedBalsa cluster =
        EmbeddedBalsa.builder()
            .listen()
            .leaderPriority(7)
            .flag("enable-grpc-gateway", "true")
            .start()) {
      String endpoint = cluster.member(0).endpoint();
      String id = Long.toUnsignedString(cluster.member(0).id());
      post(
          endpoint,
          "/v3/maintenance/alarm",
          "{\"action\":\"ACTIVATE\",\"alarm\":\"CORRUPT\",\"memberID\":\"" + id + "\"}");
      String status = awaitStatus(new Ctl(endpoint), "ALARM:       CORRUPT: the data of member ");
      assertContains("Voters:      1 (1 damaged)\n", status);
      assertContains("is damaged: a CORRUPT alarm names it\n", status);
      assertContains("damaged, leader priority 7", status);
    }
  }

  @Test
  @Tag("extended")
  void onlyRootChangesTheSettingsAndTheAuditLogRecordsIt(@TempDir Path directory) throws Exception {
    int port = Ports.free(1)[0];
    Path audit = directory.resolve("audit.log");
    try (EmbeddedBalsa member =
        EmbeddedBalsa.builder()
            .join("127.0.0.1:" + port)
            .temporaryDirectory(directory.resolve("data"))
            .voters(1)
            .flag("balsa-audit-log", audit.toString())
            .flag("enable-grpc-gateway", "true")
            .flag("bcrypt-cost", "4")
            .start()) {
      String endpoint = member.endpoints().get(0);
      Ctl ctl = new Ctl(endpoint);
      assertEquals(
          "The number of voters is set to 3; start 2 more with --balsa-join\n",
          ctl.balsactl("", "cluster", "set-voters", "3").out());
      awaitStatus(ctl, "Waiting for: a new member: the cluster has 1 voter and should have 3\n");
      assertContains("no member has the name", refused(ctl, "cluster", "shrink-to", "other"));
      String name = member.member(0).name();
      assertEquals(
          name + " is the only member; the others can be switched off\n",
          ctl.balsactl("", "cluster", "shrink-to", name).out());
      assertEquals(0, ctl.balsactl("", "cluster", "set-voters", "3").exit());
      assertContains("from 1 to 9", refused(ctl, "cluster", "set-voters", "0"));
      assertContains("bad number of voters", refused(ctl, "cluster", "set-voters", "five"));
      assertContains("from 1 to 9", post(endpoint, "/v3/cluster/voters", "{\"voters\":10}"));
      assertContains("\"paused\":true", post(endpoint, "/v3/cluster/pause", "{}"));
      assertContains("\"configured_voters\":3", post(endpoint, "/v3/cluster/status", "{}"));

      BalsaClient client = member.client();
      for (String user : List.of("root", "ann")) {
        client.auth().addUser(user, "secret").await();
      }
      client.auth().grantRole("root", "root").await();
      client.auth().enable().await();
      assertContains("user name is empty", refused(ctl, "cluster", "status"));
      assertContains("denied", refused(ctl, "--user=ann:secret", "cluster", "resume"));
      assertContains("denied", refused(ctl, "--user=ann:secret", "cluster", "set-voters", "5"));
      assertContains("denied", refused(ctl, "--user=ann:secret", "cluster", "shrink-to", name));
      assertContains(
          "Automation:  paused\n",
          ctl.balsactl("", "--user=ann:secret", "cluster", "status").out());
      assertEquals(0, ctl.balsactl("", "--user=root:secret", "cluster", "resume").exit());
    }
    List<String> lines = Files.readAllLines(audit);
    for (String words :
        List.of(
            "ShrinkTo.*kept_member",
            "SetVoters.*\"voters\":3",
            "PauseAutopilot",
            "ResumeAutopilot")) {
      assertTrue(lines.stream().anyMatch(line -> line.matches(".*" + words + ".*")), words + lines);
    }
  }
}
