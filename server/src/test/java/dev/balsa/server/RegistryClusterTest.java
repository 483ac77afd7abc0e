package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.DiscoverySettings;
import dev.balsa.server.interop.Subject;
import dev.balsa.server.interop.Subjects;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Members that register in a running cluster and find each other there. */
class RegistryClusterTest extends ServerCluster {

  private static final String DOWN = "http://127.0.0.1:1";
  private static final String KEYS = "/_etcd/registry/";

  private BalsaServer registry;
  private BalsaClient operator;
  private TestAuthority authority;

  /** Endpoint of the registry; null for {@link #registry}. */
  private String elsewhere;

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(ClusterSettings.INITIAL_CLUSTER, "")
        .set(DiscoverySettings.DISCOVERY_ENDPOINTS, DOWN + "," + registryUrl())
        .set(DiscoverySettings.DISCOVERY_TOKEN, "trio");
  }

  private String registryUrl() {
    return elsewhere == null ? registry.endpoint() : elsewhere;
  }

  @BeforeEach
  void openRegistry() throws IOException {
    authority = TestAuthority.in(directory.resolve("pki"), "known");
    TlsConfig.KeyFiles server = authority.issue("registry", Wish.of("registry", "127.0.0.1"));
    registry =
        BalsaServer.start(
            config(
                "--data-dir=" + directory.resolve("registry"),
                "--listen-client-urls=http://127.0.0.1:0,https://127.0.0.1:0",
                "--cert-file=" + server.certificate(),
                "--key-file=" + server.key()));
    operator = BalsaClient.connect(registry.endpoint());
  }

  @AfterEach
  void closeRegistry() {
    operator.close();
    registry.close();
  }

  private static BalsaConfig config(String... flags) {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--advertise-client-urls=http://127.0.0.1:2379");
    return CommandLine.parse(all, Map.of()).config();
  }

  private void announce(String token, String size) {
    put(operator, token + "/_config/size", size);
  }

  private static void put(BalsaClient to, String key, String value) {
    to.kv().put(KEYS + key, value).await();
  }

  @Test
  void membersDiscoverEachOtherAndLateOnesAreRejected() throws Exception {
    announce("trio", "3");
    form();
    put(0, "a", "1");
    assertEquals("1", get(2, "a"));
    assertEquals(
        "failed to join discovery cluster (discovery: cluster is full)",
        refusal("late", "--discovery-token=trio"));
    closeRegistry();
    stop(1);
    start(1);
    put(1, "b", "2");
    assertEquals("2", get(0, "b"), "a member with a log needs no registry");
  }

  @Test
  void anUnusedStoreRegistersUnlessDiscoveryHasFoundedIt() throws Exception {
    announce("pair", "1");
    int[] ports = Ports.free(2);
    BalsaServer.start(
            config(
                "--data-dir=" + directory.resolve("a"),
                "--listen-client-urls=" + Ports.url(ports[0]),
                "--listen-peer-urls=" + Ports.url(ports[1])))
        .close();

    List<Long> foundings = new ArrayList<>();
    for (int start = 0; start < 2; start++) {
      try (BalsaServer server = startOfPair("a", ports[0], ports[1])) {
        foundings.add(server.memberApi().cluster().foundingId());
      }
    }

    assertEquals(1, operator.kv().get(Get.prefix(KEYS + "pair/members/")).await().count());
    assertEquals(foundings.getFirst(), foundings.getLast());
  }

  @Test
  void aMemberThatWaitsForOthersToRegisterSaysSoOnItsClientPort() throws Exception {
    announce("pair", "2");
    int[] ports = Ports.free(4);
    FutureTask<BalsaServer> start = new FutureTask<>(() -> startOfPair("a", ports[0], ports[1]));
    new Thread(start).start();
    Get registered = Get.prefix(KEYS + "pair/members/");
    Eventually.until(
        "the member registers",
        () -> {
          boolean found = operator.kv().get(registered).await().count() > 0;
          assertTrue(found || !start.isDone(), "the member has ended before it registered");
          return found;
        });
    String answer = HttpCalls.get(Ports.url(ports[0]) + "/readyz").body();
    try (BalsaServer second = startOfPair("b", ports[2], ports[3]);
        BalsaServer first = start.get()) {
      assertEquals("[-]cluster failed: waiting for peers from discovery service", answer.strip());
      assertEquals(List.of(ports[0], ports[2]), List.of(first.clientPort(), second.clientPort()));
    }
  }

  private BalsaServer startOfPair(String name, int clientPort, int peerPort) throws IOException {
    return BalsaServer.start(
        config(
            "--name=" + name,
            "--data-dir=" + directory.resolve(name),
            "--listen-client-urls=" + Ports.url(clientPort),
            "--listen-peer-urls=" + Ports.url(peerPort),
            "--initial-advertise-peer-urls=" + Ports.url(peerPort),
            "--discovery-endpoints=" + registryUrl(),
            "--discovery-token=pair"));
  }

  /** The keys are those that etcd members would write: hexadecimal id, name and URL. */
  @Test
  @Needs(Program.ETCD)
  void membersDiscoverEachOtherThroughARealEtcd() throws Exception {
    try (Subject etcd = Subjects.etcd();
        BalsaClient operatorThere = BalsaClient.connect(etcd.endpoint())) {
      elsewhere = "http://" + etcd.endpoint();
      put(operatorThere, "trio/_config/size", "3");
      form();
      put(0, "a", "1");
      assertEquals("1", get(2, "a"));
      assertEquals(membersOfTheTrio(), registered(operatorThere));
      assertEquals(
          "failed to join discovery cluster (discovery: cluster is full)",
          refusal("late", "--discovery-token=trio"));
    }
  }

  private Map<String, String> membersOfTheTrio() {
    return server(0).memberApi().cluster().members().stream()
        .collect(
            Collectors.toMap(
                member -> Long.toHexString(member.id()),
                member -> member.name() + "=" + member.peerUrls().get(0)));
  }

  private static Map<String, String> registered(BalsaClient in) {
    String prefix = KEYS + "trio/members/";
    return in.kv().get(Get.prefix(prefix)).await().kvs().stream()
        .collect(
            Collectors.toMap(kv -> kv.keyText().substring(prefix.length()), KeyValue::valueText));
  }

  private String refusal(String name, String... more) {
    return assertThrows(IOException.class, () -> alone(name, more).close()).getMessage();
  }

  private BalsaServer alone(String name, String... more) throws IOException {
    List<String> flags = new ArrayList<>();
    flags.add("--discovery-endpoints=" + registryUrl());
    flags.addAll(
        List.of(
            "--name=" + name,
            "--data-dir=" + directory.resolve(name),
            "--listen-client-urls=http://127.0.0.1:0",
            "--listen-peer-urls=http://127.0.0.1:0"));
    flags.addAll(List.of(more));
    return BalsaServer.start(config(flags.toArray(String[]::new)));
  }

  @Test
  void reportsErrorsWithEtcdsMessages() {
    assertEquals(
        "failed to join discovery cluster (discovery: size key not found)",
        refusal("a", "--discovery-token=nobody-announced"));
    announce("bad", "three");
    assertEquals(
        "failed to join discovery cluster (discovery: size key is bad)",
        refusal("b", "--discovery-token=bad"));
    assertEquals(
        "discovery URL should not be set when joining existing initial cluster",
        refusal("c", "--discovery-token=bad", "--initial-cluster-state=existing"));
    announce("twins", "2");
    register("twins", "1", "d=http://127.0.0.9:2380");
    assertEquals(
        "failed to join discovery cluster (discovery: found duplicate name)",
        refusal("d", "--discovery-token=twins"));
    announce("same", "2");
    register("same", "1", "other=http://localhost:2380");
    assertEquals(
        "discovery cluster e=http://localhost:2380,other=http://localhost:2380 has duplicate url",
        refusal("e", "--discovery-token=same"));
    announce("broken", "2");
    register("broken", "1", "other=ftp://nowhere");
    assertEquals(
        "failed to join discovery cluster (discovery: invalid peer URL)",
        refusal("f", "--discovery-token=broken"));
  }

  private void register(String token, String id, String members) {
    put(operator, token + "/members/" + id, members);
  }

  @Test
  void logsInOverTlsIfTheRegistryRequiresIt() throws Exception {
    announce("solo", "1");
    operator.auth().addUser("root", "pw").await();
    operator.auth().addRole("root").await();
    operator.auth().grantRole("root", "root").await();
    operator.auth().enable().await();
    String secure = registry.endpoints().get(1);
    assertTrue(secure.startsWith("https://"), secure);
    String[] known = {
      "--discovery-token=solo",
      "--discovery-endpoints=" + secure,
      "--discovery-cacert=" + authority.certificate(),
    };
    assertEquals(
        "failed to join discovery cluster (etcdserver: user name is empty)", refusal("g", known));
    assertEquals(
        "failed to join discovery cluster (etcdserver: authentication failed, invalid user ID or"
            + " password)",
        refusal("h", known[0], known[1], known[2], "--discovery-user=root:wrong"));
    alone("i", known[0], known[1], known[2], "--discovery-user=root:pw").close();
    assertEquals(
        "failed to join discovery cluster (discovery: cluster is full)",
        refusal(
            "j",
            known[0],
            known[1],
            "--discovery-insecure-skip-tls-verify",
            "--discovery-user=root",
            "--discovery-password=pw",
            "--initial-advertise-peer-urls=http://127.0.0.2:2380"));
  }
}
