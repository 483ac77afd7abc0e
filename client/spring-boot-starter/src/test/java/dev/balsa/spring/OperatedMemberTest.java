package dev.balsa.spring;

import static dev.balsa.spring.EmbeddedMemberTest.health;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.Put;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Eventually;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.actuate.endpoint.EndpointAccessResolver;
import org.springframework.boot.actuate.endpoint.InvocationContext;
import org.springframework.boot.actuate.endpoint.OperationFilter;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.invoke.ParameterValueMapper;
import org.springframework.boot.actuate.endpoint.web.EndpointMediaTypes;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.WebOperation;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpointDiscoverer;
import org.springframework.context.ApplicationContext;

/** Actuator is all that an operator needs for members without a client port. */
public class OperatedMemberTest {

  private static final String EXPOSED = "--management.endpoints.web.exposure.include=*";
  private static final String WRITABLE = "--management.endpoint.balsa.access=unrestricted";

  @TempDir Path directory;

  /** Finds an operation of the endpoint as Spring's web layer does. */
  private static Optional<WebOperation> operation(ApplicationContext app, OperationType type) {
    return new WebEndpointDiscoverer(
            app,
            ParameterValueMapper.NONE,
            EndpointMediaTypes.DEFAULT,
            List.of(),
            List.of(),
            List.of(),
            List.of(),
            List.of(OperationFilter.byAccess(app.getBean(EndpointAccessResolver.class))))
        .getEndpoints().stream()
            .filter(endpoint -> endpoint.getRootPath().equals("balsa"))
            .flatMap(endpoint -> endpoint.getOperations().stream())
            .filter(operation -> operation.getType() == type)
            .findAny();
  }

  private static String call(ApplicationContext app, OperationType type, Map<String, Object> path) {
    var response =
        (WebEndpointResponse<?>)
            operation(app, type)
                .orElseThrow()
                .invoke(new InvocationContext(SecurityContext.NONE, path));
    return response.getStatus() + " " + response.getBody();
  }

  private static String status(ApplicationContext app) {
    return call(app, OperationType.READ, Map.of());
  }

  private static String post(ApplicationContext app, String command, String argument) {
    return call(app, OperationType.WRITE, Map.of("command", command, "argument", argument));
  }

  private static void assertMatches(String expected, String text) {
    assertTrue(text.matches("(?s)" + expected), text);
  }

  private static double gauge(ApplicationContext app, String name) {
    return app.getBean(MeterRegistry.class).get("balsa.member." + name).gauge().value();
  }

  private static String scrape(ApplicationContext app) {
    return app.getBean(PrometheusMeterRegistry.class).scrape();
  }

  /** Returns the series of the alerts and the dashboard that a page lacks. */
  private static List<String> missingSeries(String page) throws IOException {
    Path shipped = Path.of("../../tools/monitoring");
    String queries =
        Files.readString(shipped.resolve("alerts.yml"))
            + Files.readString(shipped.resolve("balsa-dashboard.json"));
    List<String> names =
        Pattern.compile("(\\w+_\\w+)\\{job")
            .matcher(queries)
            .results()
            .map(name -> name.group(1))
            .distinct()
            .toList();
    assertTrue(names.size() > 60, names::toString);
    return names.stream()
        .filter(name -> !page.contains("\n" + name + " ") && !page.contains("\n" + name + "{"))
        .toList();
  }

  private static void fillTheStore(ApplicationContext app) {
    byte[] value = new byte[1_000_000];
    new Random(1).nextBytes(value);
    BalsaClient client = app.getBean(BalsaClient.class);
    BalsaException full =
        assertThrows(
            BalsaException.class,
            () -> {
              for (int i = 0; i < 100; i++) {
                client.kv().put(Put.of(Bytes.of("large/" + i), Bytes.of(value))).await();
              }
            });
    assertMatches(".*space exceeded.*", full.getMessage());
  }

  @Test
  void byDefaultAnOperatorSeesEverythingAndChangesNothing() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      var app = instances.run(EXPOSED);
      assertEquals(Optional.empty(), operation(app, OperationType.WRITE));
      assertMatches("200 .*failuresTolerated=0.*role=leader.*", status(app));
      assertMatches("UP .*failuresTolerated=0, alarms=\\[].*", health(app));

      app.getBean(BalsaClient.class).kv().put("a", "1").await();
      String page = scrape(app);
      assertMatches(".*\netcd_debugging_mvcc_keys_total 1.*", page);
      assertMatches(
          ".*\netcd_server_request_duration_seconds_bucket\\S*\"Put\",le=\"\\+Inf\"} 1\n.*", page);
      for (String name : missingSeries(page)) { // these need a peer or an alarm
        assertMatches("etcd_network_peer_.*|.*_alarms|.*_notices", name);
      }

      app.getBean(MeterRegistry.class).counter("grpc.server.started").increment(7);
      assertMatches(".*\ngrpc_server_started_total 7.*", scrape(app));

      EmbeddedMember member = app.getBean(EmbeddedBalsa.class).member(0);
      member.stop();
      assertMatches(".*\netcd_server_has_leader 0.*", scrape(app));
      assertMatches("503 .*state=STOPPED.*", status(app));
    }
  }

  @Test
  @Tag("extended")
  void commandsThatEveryMachineCanReachCauseAWarning() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      String warning = "can change the cluster's voters";
      assertTrue(logOfAStart(instances, WRITABLE).contains(warning));
      assertFalse(logOfAStart(instances, WRITABLE, "--server.address=127.0.0.1").contains(warning));
      assertFalse(logOfAStart(instances).contains(warning));
    }
  }

  private String logOfAStart(LocalInstances instances, String... more) {
    List<String> arguments = new ArrayList<>(List.of(EXPOSED, "--logging.level.root=warn"));
    arguments.addAll(List.of(more));
    return LocalInstances.printedBy(() -> instances.run(arguments.toArray(String[]::new)).close());
  }

  @Test
  @Tag("extended")
  void aDeadMemberAndAnAlarmShowEverywhereAndFailNoProbe() throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 3)) {
      instances.startPeer(1);
      EmbeddedBalsa last = instances.startPeer(2);
      var app =
          instances.run(
              "--balsa.embedded.leader-priority=2",
              "--balsa.embedded.flags.quota-backend-bytes=3000000",
              "--balsa.embedded.flags.balsa-early-compaction=false",
              "--balsa.embedded.flags.balsa-auto-disarm=false");
      assertEquals(Optional.empty(), operation(app, OperationType.READ));
      Eventually.contains("role=leader, failuresTolerated=1", () -> health(app));
      assertEquals(1, gauge(app, "failures.tolerated"));

      last.close();
      fillTheStore(app);
      Eventually.contains("app-2: unreachable", () -> health(app));
      assertMatches(
          "UP .*failuresTolerated=0.*",
          Eventually.contains("is full (NOSPACE)", () -> health(app)));
      assertEquals(0, gauge(app, "failures.tolerated"));
      assertEquals(1, gauge(app, "alarms"));
      assertNull(ClusterCheck.of(app.getBean(BalsaClient.class), Map.of()).failure());
      Eventually.contains("[]", () -> missingSeries(scrape(app)).toString());
    }
  }

  @Test
  @Tag("extended")
  void anOperatorSetsTheVotersAndTakesABackupEvenAtAnObserver() throws Exception {
    Path backups = directory.resolve("backups");
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      EmbeddedBalsa other = instances.startPeer(1);
      var app =
          instances.run(
              EXPOSED,
              WRITABLE,
              "--balsa.embedded.leader-priority=0",
              "--balsa.embedded.snapshot-directory=" + backups);
      Eventually.contains("role=voter", () -> health(app));
      assertMatches("200 .*configuredVoters=1.*", post(app, "voters", "1"));
      Eventually.contains("role=observer", () -> health(app));

      assertMatches("500 .*is not a directory.*", post(app, "backup", "a.db"));
      Files.createDirectory(backups);
      String saved = post(app, "backup", "a.db");
      assertMatches("200 .*bytes=" + Files.size(backups.resolve("a.db")) + ".*", saved);
      assertMatches("409 .*exists already.*", post(app, "backup", "a.db"));
      for (String name : List.of("../b.db", "..", "", "balsa-1.db")) {
        assertMatches("400 .*needs a file name.*", post(app, "backup", name));
      }
      assertArrayEquals(new String[] {"a.db"}, backups.toFile().list());

      assertMatches("400 .*must be from 1 to.*", post(app, "voters", "0"));
      assertMatches("400 .*needs a number.*", post(app, "voters", "three"));
      assertMatches("404 .*", post(app, "restore", "a.db"));
      assertMatches("200 .*configuredVoters=2.*", post(app, "voters", "2"));
      Eventually.contains("role=voter", () -> health(app));

      assertMatches("400 .*no member has the name.*", post(app, "shrink-to", "nobody"));
      assertMatches("200 .*configuredVoters=1.*", post(app, "shrink-to", other.member(0).name()));
      assertEquals(1, other.client().cluster().members().await().size());
    }
  }

  @Test
  @Tag("extended")
  void withoutAQuorumOnlyTheLastCopyIsSavedAndTheOutcomeOfSettingTheVotersIsUnknown()
      throws Exception {
    try (LocalInstances instances = new LocalInstances(directory, 2)) {
      EmbeddedBalsa peer = instances.startPeer(1);
      var app =
          instances.run(EXPOSED, WRITABLE, "--balsa.embedded.snapshot-directory=" + directory);
      peer.ready().get().close();
      assertMatches("200 .*", post(app, "last-copy", "a.db"));
      assertMatches("503 .*no quorum confirms.*", post(app, "backup", "b.db"));
      assertMatches("503 .*(may still take effect|no leader).*", post(app, "voters", "1"));
    }
  }

  @Test
  @Tag("extended")
  void withUsersAndEncryptionOnlyTheCommandsNeedTheRootRole() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    Path key = Files.writeString(directory.resolve("key"), "Balsa".repeat(8) + "AAA=");
    try (LocalInstances instances = new LocalInstances(directory, 1)) {
      var app =
          instances.run(
              EXPOSED,
              WRITABLE,
              "--balsa.user=orders",
              "--balsa.password=orders",
              "--balsa.embedded.client-port=-1",
              "--balsa.embedded.prometheus=false",
              "--balsa.embedded.encryption-key=" + key,
              "--balsa.embedded.flags.balsa-backup-unencrypted=true",
              "--balsa.embedded.flags.root-password=root",
              "--balsa.embedded.snapshot-directory=" + backups);
      try (BalsaClient root =
          app.getBean(EmbeddedBalsa.class).clientBuilder().user("root", "root").build()) {
        root.auth().addUser("orders", "orders").await();
        assertMatches("200 .*", status(app));
        assertMatches("403 .*needs the role root.*", post(app, "voters", "3"));
        assertMatches("403 .*needs the role root.*", post(app, "backup", "a.db"));
        assertArrayEquals(new String[0], backups.toFile().list());

        root.auth().grantRole("orders", "root").await();
        assertMatches("200 .*", post(app, "backup", "a.db"));
      }
      assertFalse(scrape(app).contains("etcd_server_has_leader"));
    }
  }
}
