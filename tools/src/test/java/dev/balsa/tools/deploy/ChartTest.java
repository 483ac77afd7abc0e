package dev.balsa.tools.deploy;

import static dev.balsa.tools.deploy.Manifest.documentsIn;
import static dev.balsa.tools.deploy.Manifest.map;
import static dev.balsa.tools.deploy.Manifest.text;
import static dev.balsa.tools.deploy.Manifest.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.OnPath;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.JoinSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.PeerTlsSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the Helm chart renders. tools/dist/test/kubernetes installs it. */
class ChartTest {

  private static final String CHART = "deploy/helm/balsa";

  private static final String EVERYTHING =
      "auth.client.secureTransport=true,auth.client.enableAuthentication=true,"
          + "auth.certManager.enabled=true,backup.url=s3://b/p,backup.restore=true,"
          + "backup.recipient=age1x,backup.identitySecret=age,encryption.existingSecret=keys,"
          + "encryption.previousKeyFilename=old,audit.enabled=true,persistence.enabled=false,"
          + "metrics.serviceMonitor.enabled=true,metrics.prometheusRule.enabled=true";

  @TempDir Path directory;

  @BeforeEach
  void requireHelm() {
    assumeTrue(OnPath.find("helm").isPresent(), "helm is not on the PATH; Debian has no package");
  }

  private record Output(int exit, String out, String err) {}

  private Output run(String... command) throws IOException, InterruptedException {
    Path err = directory.resolve("stderr");
    Process process = new ProcessBuilder(command).redirectError(err.toFile()).start();
    String out = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Output(process.waitFor(), out, Files.readString(err));
  }

  private Output template(String values) throws IOException, InterruptedException {
    return run("helm", "template", "balsa", CHART, "--namespace=default", "--set", values);
  }

  private Manifest render(String values) throws IOException, InterruptedException {
    Output output = template(values);
    assertEquals(0, output.exit(), output.err());
    return new Manifest(documentsIn(output.out()));
  }

  @Test
  void thePlainManifestIsWhatTheChartGenerates() throws Exception {
    assertEquals(
        run("sh", "deploy/kubernetes/generate").out(),
        Files.readString(Path.of("deploy/kubernetes/balsa.yaml")),
        "run tools/deploy/kubernetes/generate");
  }

  @Test
  void scalingChangesNoPod() throws Exception {
    String template = "spec.template";
    assertEquals(
        value(render(EVERYTHING + ",replicaCount=1").ofKind("StatefulSet").get(0), template),
        value(render(EVERYTHING + ",replicaCount=5").ofKind("StatefulSet").get(0), template));
  }

  @Test
  void eachPodGetsItsLeaderPriority() throws Exception {
    Manifest manifest = render("leaderPriority.balsa-0=2,leaderPriority.balsa-2=0");
    assertEquals(
        List.of(2, 1, 0),
        Stream.of("balsa-0", "balsa-1", "balsa-2")
            .map(pod -> MemberSettings.leaderPriority(manifest.commandLine(pod).config()))
            .toList());
  }

  @Test
  void byDefaultPeersNeedCertificatesAndClientsAPassword() throws Exception {
    Manifest manifest = render("replicaCount=3");
    CommandLine line = manifest.commandLine("balsa-0");
    assertEquals(List.of(), line.warnings());
    assertTrue(line.config().get(PeerTlsSettings.PEER_CLIENT_CERT_AUTH));
    assertTrue(JoinSettings.usesTls(line.config()));
    assertTrue(manifest.variables("balsa-0").containsKey("ETCD_ROOT_PASSWORD_FILE"));
    List<String> secrets =
        manifest.ofKind("Secret").stream().map(each -> text(each, "metadata.name")).toList();
    assertEquals(List.of("balsa", "balsa-peer-ca", "balsa-peer-tls"), secrets);
  }

  @Test
  void withEveryFeatureTheServerKnowsAllVariablesAndFindsItsFilesMounted() throws Exception {
    Manifest manifest = render(EVERYTHING);
    assertEquals(List.of(), manifest.commandLine("balsa-0").warnings());
    assertEquals("", KubernetesSchema.mistakeOf(manifest.ofKind("StatefulSet").get(0)));
    List<String> mounts =
        ((List<?>) manifest.container().get("volumeMounts"))
            .stream().map(mount -> text(mount, "mountPath")).toList();
    for (String each : manifest.variables("balsa-0").values()) {
      assertTrue(
          !each.startsWith("/") || mounts.contains(Path.of(each).getParent().toString()), each);
    }
    assertEquals(4, manifest.ofKind("Certificate").size());
    Map<String, Object> rules = map(manifest.ofKind("PrometheusRule").get(0), "spec");
    assertTrue(rules.toString().contains("job=\"balsa/default/balsa\""));
    assertFalse(rules.toString().contains("job=~"));
  }

  @Test
  void itCanReplaceAChartForEtcdAsADependency() throws Exception {
    Path parent = Files.createDirectories(directory.resolve("app/charts")).getParent();
    Files.createSymbolicLink(parent.resolve("charts/balsa"), Path.of(CHART).toAbsolutePath());
    Files.writeString(
        parent.resolve("Chart.yaml"),
        """
        {apiVersion: v2, name: app, version: 1.0.0,
         dependencies: [{name: balsa, alias: etcd, version: "*", condition: etcd.enabled}]}
        """);
    Files.writeString(
        parent.resolve("values.yaml"),
        """
        etcd:
          enabled: true
          prefix: /app
          replicaCount: 1
          auth: {rbac: {create: false, rootPassword: ""}, tls: {enabled: false}}
          containerSecurityContext: {enabled: false}
          persistence: {size: 8Gi, storageClass: null}
          extraEnvVars: [{name: ETCD_QUOTA_BACKEND_BYTES, value: "1000000000"}]
        """);
    Output output = run("helm", "template", "my", parent.toString());
    assertEquals(0, output.exit(), output.err());
    Manifest manifest = new Manifest(documentsIn(output.out()));
    assertEquals("my-etcd", text(manifest.ofKind("Service").get(0), "metadata.name"));
    assertEquals(1_000_000_000, manifest.commandLine("my-etcd-0").config().quotaBytes());
  }

  @ParameterizedTest
  @CsvSource({
    "replicas=5,replicas",
    "replicaCount=three,replicaCount",
    "backup.uri=s3://b,uri",
    "backup.url=/backups,backup",
    "backup.restore=true,needs backups",
    "auth.client.enableAuthentication=true,needs auth.client.secureTransport"
  })
  void aMistakeIsRefused(String values, String expected) throws Exception {
    Output output = template(values);
    assertNotEquals(0, output.exit());
    assertTrue(output.err().contains(expected), output.err());
  }
}
