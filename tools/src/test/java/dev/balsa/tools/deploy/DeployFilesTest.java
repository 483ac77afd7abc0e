package dev.balsa.tools.deploy;

import static dev.balsa.tools.deploy.Manifest.documentsIn;
import static dev.balsa.tools.deploy.Manifest.map;
import static dev.balsa.tools.deploy.Manifest.text;
import static dev.balsa.tools.deploy.Manifest.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.bootstrap.Versions;
import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.HistorySettings;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.UrlList;
import dev.balsa.server.storage.directory.StartPolicy;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The files for Kubernetes, docker-compose, the image and the systemd unit. */
class DeployFilesTest {

  private static final Path FILES = Path.of("deploy");

  /** A snapshot version is deployed under the name of its future release. */
  private static final String IMAGE = "balsa:" + Versions.balsa().replace("-SNAPSHOT", "");

  @TempDir Path data;

  private final List<Map<String, Object>> objects = documents("kubernetes/balsa.yaml");

  @Test
  void everyObjectHasTheFieldsThatKubernetesRequires() {
    assertEquals(6, objects.size());
    for (Map<String, Object> object : objects) {
      assertTrue(
          Set.of("v1", "apps/v1", "policy/v1", "networking.k8s.io/v1")
              .contains(object.get("apiVersion")));
      assertTrue(text(object, "metadata.name").startsWith("balsa"));
      assertEquals("balsa", map(object, "metadata.labels").get("app.kubernetes.io/name"));
    }
  }

  @Test
  void everyObjectMatchesTheKubernetesSchema() {
    for (Map<String, Object> object : objects) {
      assertEquals("", KubernetesSchema.mistakeOf(object));
    }
  }

  /** Each is a mistake that looks plausible. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "livenessProbe: | liveness: | StatefulSet: The field `liveness` in the JSON string is not",
        "failureThreshold: 6 | failureTreshold: 6 | The field `failureTreshold` in the JSON string",
        "replicas: 3 | replicas: three | apps/v1 StatefulSet: java.lang.NumberFormatException",
        "port: 2380, | port: peer, | v1 Service: java.lang.NumberFormatException",
        "containerPort: 2379 | hostPort: 2379 | StatefulSet: The required field `containerPort` is",
        "maxUnavailable: 1 | maxUnavailable: [1] | PodDisruptionBudget: Expected the field",
        "command: [balsa] | command: balsa | StatefulSet: Expected the field `command` to be an array",
        "apps/v1 | apps/v2 | no such kind: apps/v2 StatefulSet",
      })
  void schemaValidationDetectsAMistake(String right, String wrong, String mistake)
      throws IOException {
    String manifest = Files.readString(FILES.resolve("kubernetes/balsa.yaml"));
    assertTrue(manifest.contains(right), right);
    List<String> mistakes = new ArrayList<>();
    for (Map<String, Object> object : documentsIn(manifest.replace(right, wrong))) {
      mistakes.add(KubernetesSchema.mistakeOf(object));
    }
    assertTrue(mistakes.stream().anyMatch(each -> each.contains(mistake)), mistakes.toString());
  }

  @Test
  void thePodsVariablesMakeAMemberOfASelfManagingCluster() {
    CommandLine line = new Manifest(objects).commandLine("balsa-1");
    BalsaConfig config = line.config();
    assertEquals(List.of(), line.warnings());
    assertEquals("balsa-1", config.name());
    assertEquals("balsa-peers", config.get(JoinSettings.JOIN));
    assertEquals(3, config.get(JoinSettings.FOUNDERS));
    assertEquals(new StartPolicy.Flags(true, false, false), StartPolicy.Flags.of(config));
  }

  /** Kubernetes refuses to change these fields, and the members must find their data and peers. */
  @Test
  void aClusterFromTheManifestWithFixedMembersUpgradesInPlace() {
    Map<String, Object> immutable = new TreeMap<>(map(set(), "spec"));
    immutable.keySet().removeAll(Set.of("replicas", "template"));
    assertEquals(
        yaml(
            """
            serviceName: balsa-peers
            podManagementPolicy: Parallel
            selector: {matchLabels: {app.kubernetes.io/name: balsa}}
            volumeClaimTemplates:
              - metadata: {name: data}
                spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
            """),
        immutable);
    BalsaConfig config = new Manifest(objects).commandLine("balsa-0").config();
    assertEquals(Path.of("/var/lib/balsa/data"), config.dataDir());
    assertEquals("[http://balsa-0.balsa-peers:2380]", config.initialAdvertisePeerUrls().toString());
    assertEquals("balsa", config.get(ClusterSettings.INITIAL_CLUSTER_TOKEN));
    // A pod that restarts before its turn still needs the old settings, in the ConfigMap "balsa".
    assertEquals("balsa-size", text(object("ConfigMap"), "metadata.name"));
  }

  @Test
  void membersResolveBeforeTheyAreReadyAndClientsReachOnlyReadyOnes() {
    Map<String, Object> headless = object("Service", "balsa-peers");
    assertEquals("None", text(headless, "spec.clusterIP"));
    assertEquals(true, value(headless, "spec.publishNotReadyAddresses"));
    assertEquals("balsa-peers", text(set(), "spec.serviceName"));
    assertEquals("Parallel", text(set(), "spec.podManagementPolicy"));
    assertFalse(map(object("Service", "balsa"), "spec").containsKey("publishNotReadyAddresses"));
    Map<?, ?> pods = map(set(), "spec.template.metadata.labels");
    for (Map<String, Object> selecting : List.of(headless, object("Service", "balsa"))) {
      assertTrue(pods.entrySet().containsAll(map(selecting, "spec.selector").entrySet()));
    }
  }

  @Test
  void livenessAndReadinessProbesUseAnExistingPort() {
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      String path = text(container(), probe + ".httpGet.path");
      assertEquals(probe.startsWith("readiness") ? "/readyz" : "/livez", path);
      String port = text(container(), probe + ".httpGet.port");
      assertTrue(
          ((List<?>) container().get("ports"))
              .stream().anyMatch(each -> port.equals(((Map<?, ?>) each).get("name"))));
    }
  }

  @Test
  void atMostOneMemberIsDisruptedAndNoTwoShareANode() {
    assertEquals(1, value(object("PodDisruptionBudget"), "spec.maxUnavailable"));
    Map<?, ?> rule =
        (Map<?, ?>)
            ((List<?>)
                    value(
                        set(),
                        "spec.template.spec.affinity.podAntiAffinity"
                            + ".requiredDuringSchedulingIgnoredDuringExecution"))
                .get(0);
    assertEquals("kubernetes.io/hostname", rule.get("topologyKey"));
  }

  @Test
  void theContainerIsUnprivilegedAndHasTimeToTransferLeadership() {
    assertEquals(true, value(set(), "spec.template.spec.securityContext.runAsNonRoot"));
    assertEquals(false, value(container(), "securityContext.allowPrivilegeEscalation"));
    assertEquals(true, value(container(), "securityContext.readOnlyRootFilesystem"));
    assertTrue((int) value(set(), "spec.template.spec.terminationGracePeriodSeconds") >= 30);
    assertNotNull(value(container(), "resources.limits.memory"));
    assertNotNull(value(container(), "resources.requests.cpu"));
  }

  @Test
  void theImageStartsByACommandAndNotByAnEntrypoint() throws IOException {
    String dockerfile = Files.readString(FILES.resolve("Dockerfile"));
    List<String> lines = dockerfile.lines().filter(line -> !line.startsWith("#")).toList();
    assertTrue(lines.stream().noneMatch(line -> line.startsWith("ENTRYPOINT")));
    String command =
        lines.stream().filter(line -> line.startsWith("CMD ")).findFirst().orElseThrow();
    List<String> words = new ArrayList<>();
    for (Object word : (List<?>) yaml(command.substring("CMD ".length()))) {
      words.add((String) word);
    }
    assertEquals("/usr/local/bin/balsa", words.remove(0));
    assertEquals(List.of(), words, "a flag would conflict with the operator's variable");
    Map<String, String> variables = variablesOfTheImage();
    assertEquals(Path.of("/var/lib/balsa"), CommandLine.parse(words, variables).config().dataDir());
    assertEquals(
        Path.of("/var/lib/balsa"),
        Path.of(variables.get("ETCD_DATA_DIR")).normalize(),
        "scripts read it");
    List<String> ofEtcd = List.of("--name", "m1", "--data-dir", "/etcd-data");
    assertEquals(Path.of("/etcd-data"), CommandLine.parse(ofEtcd, variables).config().dataDir());
    variables.put("BALSA_DEFAULT_DATA_DIR", "/default");
    assertEquals(Path.of("/default"), CommandLine.parse(words, variables).config().dataDir());
    variables.put("ETCD_DATA_DIR", "/var/lib/balsa");
    assertEquals(Path.of("/var/lib/balsa"), CommandLine.parse(words, variables).config().dataDir());
    variables.put("ETCD_DATA_DIR", "/other");
    assertEquals(Path.of("/other"), CommandLine.parse(words, variables).config().dataDir());
    assertTrue(lines.stream().anyMatch(each -> each.startsWith("USER 10001")));
    String image = text(container(), "image");
    assertEquals(IMAGE, image);
    assertTrue(dockerfile.contains(" -t " + IMAGE + " "));
  }

  private static Map<String, String> variablesOfTheImage() throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (String each : Files.readAllLines(FILES.resolve("Dockerfile"))) {
      if (each.startsWith("ENV ")) {
        String[] nameAndValue = each.substring("ENV ".length()).split("=", 2);
        variables.put(nameAndValue[0], nameAndValue[1]);
      }
    }
    return variables;
  }

  @ParameterizedTest
  @CsvSource({
    "ETCD_NAME, m1, http://localhost:2379",
    "ETCD_ROOT_PASSWORD, password, http://localhost:2379",
    "ETCD_BALSA_JOIN_SECRET, '', http://localhost:2379",
    "ETCD_BALSA_JOIN_SECRET_FILE, secret, https://0.0.0.0:2379",
    "ETCD_BALSA_INSECURE, true, http://0.0.0.0:2379",
    "ETCD_LISTEN_CLIENT_URLS, http://0.0.0.0:1, http://0.0.0.0:1"
  })
  void theImageServesOtherMachinesOnlyWithASecretOrIfItIsAskedTo(
      String variable, String value, String urls) throws IOException {
    Map<String, String> variables = variablesOfTheImage();
    variables.put(variable, value);
    CommandLine line = CommandLine.parse(List.of(), variables);
    assertEquals("[" + urls + "]", line.config().listenClientUrls().toString());
    assertEquals(
        urls.contains("localhost"), line.warnings().toString().contains("ETCD_BALSA_INSECURE"));
  }

  @Test
  void composeMakesThreeMembersThatFindOneAnother() {
    Map<String, Object> compose = documents("docker-compose.yml").get(0);
    Map<String, Object> services = map(compose, "services");
    assertEquals(Set.of("m1", "m2", "m3"), services.keySet());
    services.forEach(
        (name, service) -> {
          Map<String, String> variables = new TreeMap<>();
          merged(map(service, "environment")).forEach((k, v) -> variables.put(k, (String) v));
          BalsaConfig config = CommandLine.parse(List.of(), variables).config();
          assertEquals(name, config.name());
          assertEquals("m1,m2,m3", config.get(JoinSettings.JOIN));
          assertEquals(new StartPolicy.Flags(true, false, false), StartPolicy.Flags.of(config));
          assertEquals(IMAGE, merged(map(service, "")).get("image"));
        });
  }

  /** Resolves YAML merge keys, which not every parser does. */
  private static Map<String, Object> merged(Map<String, Object> map) {
    Map<String, Object> all = new TreeMap<>();
    if (map.get("<<") instanceof Map<?, ?> other) {
      other.forEach((key, value) -> all.put((String) key, value));
    }
    all.putAll(map);
    all.remove("<<");
    return all;
  }

  @Test
  void theServiceReadsAValidConfigFile() throws IOException {
    String unit = Files.readString(FILES.resolve("balsa.service"));
    assertTrue(
        unit.contains("ExecStart=/usr/local/bin/balsa --config-file=/etc/balsa/balsa.yaml\n"));
    assertTrue(unit.contains("User=balsa\n"));
    assertTrue(unit.contains("SuccessExitStatus=143\n"));
    CommandLine line =
        CommandLine.parse(List.of("--config-file=" + FILES.resolve("balsa.yaml")), Map.of());
    assertEquals(Path.of("/var/lib/balsa"), line.config().dataDir());
    assertEquals(1, line.warnings().size(), line.warnings().toString());
  }

  @Test
  void thePackageFixesNothingThatAJoinListDerives() throws IOException {
    BalsaConfig config = installations().get("Debian package");
    assertFalse(config.isGiven(MemberSettings.NAME));
    assertFalse(config.isGiven(ClusterSettings.INITIAL_CLUSTER));
    assertFalse(config.isGiven(ClusterSettings.INITIAL_ADVERTISE_PEER_URLS));
  }

  /** The server notifies systemd when it is ready, so the unit must declare that. */
  @Test
  @Needs(Program.SYSTEMD_ANALYZE)
  void systemdAcceptsTheUnit() throws IOException, InterruptedException {
    Path systemd = Program.SYSTEMD_ANALYZE.path();
    String program = Path.of("bin/bench").toAbsolutePath().toString(); // exists and is executable
    String unit =
        Files.readString(FILES.resolve("balsa.service")).replace("/usr/local/bin/balsa", program);
    assertTrue(unit.contains("Type=notify\n"));
    assertEquals("0 ", verified(systemd, unit));
    String slip = verified(systemd, unit.replace("RestartSec=", "RestartSecs="));
    assertTrue(slip.contains("RestartSecs"), slip);
  }

  @Test
  void theChangesToDebiansUnitForEtcdStartAndRestartAMemberAsOurUnitDoes() throws IOException {
    List<String> page = Files.readAllLines(Path.of("../server/docs/migration.md"));
    List<String> missing =
        Files.readAllLines(FILES.resolve("balsa.service")).stream()
            .filter(
                line -> line.matches("(TimeoutStartSec|SuccessExitStatus|Restart|RestartSec)=.*"))
            .filter(line -> !page.contains(line))
            .toList();
    assertEquals(List.of(), missing);
  }

  private String verified(Path systemd, String unit) throws IOException, InterruptedException {
    Path file = Files.writeString(data.resolve("balsa.service"), unit);
    Process process =
        new ProcessBuilder(systemd.toString(), "verify", file.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return process.waitFor() + " " + output;
  }

  private Map<String, Object> set() {
    return object("StatefulSet");
  }

  private Map<String, Object> container() {
    return map(((List<?>) value(set(), "spec.template.spec.containers")).get(0), "");
  }

  private Map<String, Object> object(String kind) {
    return objects.stream().filter(each -> kind.equals(each.get("kind"))).findFirst().orElseThrow();
  }

  private Map<String, Object> object(String kind, String name) {
    return objects.stream()
        .filter(each -> kind.equals(each.get("kind")))
        .filter(each -> name.equals(text(each, "metadata.name")))
        .findFirst()
        .orElseThrow();
  }

  /** The settings of every installation method except the archive, which has none. */
  private Map<String, BalsaConfig> installations() throws IOException {

    Map<String, String> compose = new TreeMap<>();
    merged(map(documents("docker-compose.yml").get(0), "services.m1.environment"))
        .forEach((name, value) -> compose.put(name, (String) value));
    List<String> service = List.of("--config-file=" + FILES.resolve("balsa.yaml"));
    return Map.of(
        "Debian package", CommandLine.parse(service, Map.of()).config(),
        "Compose", CommandLine.parse(List.of(), compose).config(),
        "Kubernetes", new Manifest(objects).commandLine("balsa-0").config());
  }

  @Test
  void everyInstallationServesOtherMachinesOnlyWithASecret() throws IOException {
    installations()
        .forEach(
            (name, config) -> {
              assertFalse(config.get(JoinSettings.INSECURE), name);
              for (URI url : config.listenClientUrls()) {
                boolean needsSecret = JoinSettings.hasSecret(config) && UrlList.isSecure(url);
                boolean local =
                    !JoinSettings.hasSecret(config) && UrlList.isLoopback(url.getHost());
                assertTrue(needsSecret || local, name + ": " + url);
              }
            });
  }

  @Test
  void everyInstallationCanUndoToYesterday() throws IOException {
    installations()
        .forEach(
            (name, config) -> {
              assertEquals("periodic", config.get(HistorySettings.AUTO_COMPACTION_MODE), name);
              assertEquals("48h", config.get(HistorySettings.AUTO_COMPACTION_RETENTION), name);
            });
  }

  @Test
  void theServiceCanWriteTheAuditLogAtTheDocumentedPath() throws IOException {
    assertTrue(
        Files.readString(FILES.resolve("balsa.service")).contains("\nLogsDirectory=balsa\n"));
  }

  @Test
  void theImageHasEtcdsCommandNamesAndTheModulesThatTheToolsNeed() throws IOException {
    String dockerfile = Files.readString(FILES.resolve("Dockerfile"));
    assertTrue(dockerfile.contains("ln -s /opt/balsa/bin/balsactl /usr/local/bin/etcdctl"));
    assertTrue(dockerfile.contains("ln -s /opt/balsa/bin/balsautl /usr/local/bin/etcdutl"));
    assertTrue(dockerfile.contains(",java.net.http,"), "history, tree and top use it");
    assertTrue(dockerfile.contains(",java.xml,"), "the S3 client uses it");
  }

  @Test
  void everyInstallationCanKeepBackupsAtTheDocumentedPath() throws IOException {
    String unit = Files.readString(FILES.resolve("balsa.service"));
    assertTrue(unit.contains("ReadWritePaths=-/backups\n"), unit);
    Path settings = data.resolve("balsa.yaml");
    Files.writeString(
        settings,
        Files.readString(FILES.resolve("balsa.yaml")).replace("# balsa-backup", "balsa-backup"));
    CommandLine service = CommandLine.parse(List.of("--config-file=" + settings), Map.of());
    assertEquals("/backups", service.config().get(BackupSettings.DIRECTORY));
    assertEquals("/backups", installations().get("Compose").get(BackupSettings.DIRECTORY));
    assertTrue(Files.readString(FILES.resolve("Dockerfile")).contains("/var/lib/balsa /backups"));
  }

  private static Object yaml(String text) {
    return new Load(LoadSettings.builder().build()).loadFromString(text);
  }

  private static List<Map<String, Object>> documents(String file) {
    try {
      return documentsIn(Files.readString(FILES.resolve(file)));
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }
}
