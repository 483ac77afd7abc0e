package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.server.api.transport.HttpCalls;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Balsa has every metric of etcd, with the same name, type, labels and buckets. */
class EtcdMetricsTest {

  /** What Go, or a version that is gone, shows, and nobody draws. */
  private static final Set<String> ONLY_THERE =
      Set.of(
          "etcd_debugging_mvcc_db_total_size_in_bytes",
          "etcd_debugging_mvcc_delete_total",
          "etcd_debugging_mvcc_put_total",
          "etcd_debugging_mvcc_range_total",
          "etcd_debugging_mvcc_txn_total",
          "process_virtual_memory_max_bytes");

  @AutoClose private static BalsaSubject balsa;
  private static Exposition page;

  /** Not before all tests, because that would also run if all of them are skipped. */
  @BeforeEach
  void loadOnce() throws Exception {
    if (balsa == null) {
      load();
    }
  }

  private static void load() throws Exception {
    balsa = BalsaSubject.start(Duration.ofMillis(100), Duration.ofSeconds(1));
    GatewayScript.play(balsa);
    // The script removes its learner. etcd keeps the series about it, but Balsa needs a peer.
    String learner = "{\"peerURLs\":[\"" + Ports.url(Ports.free()) + "\"],\"isLearner\":true}";
    HttpCalls.post("http://" + balsa.endpoint() + "/v3/cluster/member/add", learner, "");
    String alarm = "{\"action\":\"ACTIVATE\",\"alarm\":\"NOSPACE\"}";
    HttpCalls.post("http://" + balsa.endpoint() + "/v3/maintenance/alarm", alarm, "");
    try (BalsaClient client = BalsaClient.connect(balsa.endpoint())) {
      client.watches().listen(Watch.key("k"), changes -> {}).started().await();
      // The script hangs up on its snapshot, and only finished ones are counted.
      HttpCalls.post("http://" + balsa.endpoint() + "/v3/maintenance/snapshot", "{}", "");
      // Some figures follow their cause a little later. The tests below name those that never do.
      long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
      Eventually.until(
          "all figures",
          () -> {
            page = Exposition.parse(get(balsa, "text/plain").body());
            return hasCountedEverything() || System.nanoTime() - deadline >= 0;
          });
    }
  }

  private static boolean hasCountedEverything() {
    return page.total("etcd_debugging_mvcc_watcher_total") > 0
        && !page.labelsOf("etcd_network_peer_sent_failures_total").isEmpty()
        && table().stream()
            .filter(row -> row.seen().equals("above0"))
            .allMatch(row -> page.total(row.name()) > 0);
  }

  record Row(String name, String type, List<String> labels, String buckets, String seen) {
    static Row of(String line) {
      String[] columns = line.split("\t", -1);
      List<String> labels = columns[2].equals("-") ? List.of() : List.of(columns[2].split(",", -1));
      return new Row(columns[0], columns[1], labels, columns[3], columns[4]);
    }
  }

  static List<Row> table() {
    try (InputStream in = EtcdMetricsTest.class.getResourceAsStream("etcd-metrics.tsv")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.startsWith("#"))
          .map(Row::of)
          .toList();
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  @TestFactory
  Stream<DynamicTest> everyMetricOfTheReferenceIsShown() {
    return table().stream().map(row -> DynamicTest.dynamicTest(row.name(), () -> check(row)));
  }

  private static void check(Row row) {
    assertEquals(row.type(), page.types().get(row.name()), "type");
    assertTrue(page.help(row.name()).length() > 5, "help");
    if (row.seen().equals("peers")) {
      return; // its labels are other members: see the test of three
    }
    assertEquals(new TreeSet<>(row.labels()), page.labelsOf(row.name()), "labels");
    if (!row.buckets().equals("-")) {
      assertEquals(bounds(row.buckets()), page.bounds(row.name()), "buckets");
    }
    if (row.seen().equals("above0")) {
      assertTrue(page.total(row.name()) > 0, "nothing was counted");
    }
  }

  /** The bounds as Go prints them: the shortest text of the number. */
  static List<String> bounds(String rule) {
    String[] parts = rule.split("\\*2\\^", -1);
    List<String> bounds = new ArrayList<>();
    BigDecimal bound = new BigDecimal(parts[0]);
    for (int i = 0; i < Integer.parseInt(parts[1]); i++) {
      bounds.add(
          bound.compareTo(BigDecimal.valueOf(1_000_000)) < 0
              ? bound.stripTrailingZeros().toPlainString()
              : String.format(java.util.Locale.ROOT, "%.6fe+06", bound.doubleValue() / 1e6));
      bound = bound.add(bound);
    }
    bounds.add("+Inf");
    return bounds;
  }

  @Test
  @Needs(Program.ETCD)
  void metricsOfDebiansEtcdHaveTheSameTypeAndLabels() throws Exception {
    try (EtcdProcess etcd = EtcdProcess.start()) {
      GatewayScript.play(etcd);
      Exposition theirs = Exposition.parse(get(etcd, "text/plain").body());
      List<String> differences = new ArrayList<>();
      for (Map.Entry<String, String> each : theirs.types().entrySet()) {
        String name = each.getKey();
        if (ONLY_THERE.contains(name) || name.startsWith("go_mem") || name.contains("grpc_proxy")) {
          continue;
        }
        String theirShape = each.getValue() + theirs.labelsOf(name) + theirs.bounds(name);
        String ourShape = page.types().get(name) + page.labelsOf(name) + page.bounds(name);
        boolean summary = each.getValue().equals("summary"); // its quantiles are Go's own
        if (!summary && !theirShape.equals(ourShape)) {
          differences.add(name + ": " + theirShape + " there, " + ourShape + " here");
        }
      }
      assertEquals(List.of(), differences);
    }
  }

  @Test
  void servesOpenMetricsWhenPreferredAndKeepsTheNames() throws Exception {
    HttpResponse<String> response =
        get(
            balsa,
            "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.1");
    assertEquals(
        "application/openmetrics-text; version=1.0.0; charset=utf-8",
        response.headers().firstValue("content-type").orElse(""));
    assertTrue(response.body().endsWith("\n# EOF\n"));
    Exposition open = Exposition.parse(response.body());
    assertEquals("counter", open.types().get("etcd_mvcc_put"));
    assertTrue(open.total("etcd_mvcc_put_total") > 0);
    assertTrue(open.total("etcd_server_health_success") > 0);
  }

  @Test
  void servesPlainTextByDefault() throws Exception {
    for (String accept :
        List.of("*/*", "text/plain", "text/html, application/openmetrics-text;q=x")) {
      assertEquals(
          "text/plain; version=0.0.4; charset=utf-8",
          get(balsa, accept).headers().firstValue("content-type").orElse(""));
    }
  }

  static HttpResponse<String> get(Subject server, String accept) throws Exception {
    return HttpCalls.get("http://" + server.endpoint() + "/metrics", "Accept", accept);
  }
}
