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

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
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
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the Helm chart renders. In tools/dist/test, kubernetes and chart-advice install it. */
@Needs(Program.HELM)
class ChartTest {

  private static final String CHART = "deploy/helm/balsa";

  private static final String EVERYTHING =
      "auth.client.secureTransport=true,auth.client.enableAuthentication=true,"
          + "auth.certManager.enabled=true,backup.url=s3://b/p,backup.restore=true,"
          + "backup.recipient=age1x,backup.identitySecret=age,encryption.existingSecret=keys,"
          + "backup.caSecret=authority,encryption.previousKeyFilename=old,audit.enabled=true,persistence.enabled=false,"
          + "metrics.serviceMonitor.enabled=true,metrics.prometheusRule.enabled=true";

  private static final String IMMUTABLE =
      "'serviceName':'balsa-peers','volumeClaimTemplates':[{'spec':"
          + "{'accessModes':['ReadWriteOnce'],'resources':{'requests':{'storage':'10Gi'}}}}]";

  @TempDir Path directory;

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

  /** Helm does not pass on a null from the values of a parent chart. */
  @Test
  void aParentChartCanLeaveTheIdsToOpenShift() throws Exception {
    Path parent = directory.resolve("app");
    Path dependencies = Files.createDirectories(parent.resolve("charts"));
    assertEquals(0, run("helm", "package", CHART, "--destination", dependencies.toString()).exit());
    Files.writeString(
        parent.resolve("Chart.yaml"),
        "{apiVersion: v2, name: app, version: 1.0.0, dependencies: [{name: balsa, version: '*'}]}");
    Files.writeString(
        parent.resolve("values.yaml"),
        "balsa: {podSecurityContext: {runAsUser: '', runAsGroup: '', fsGroup: ''}}");
    Output output = run("helm", "template", "app", parent.toString());
    assertEquals(0, output.exit(), output.err());
    String context = "spec.template.spec.securityContext";
    assertEquals(
        Map.of(
            "runAsNonRoot",
            true,
            "fsGroupChangePolicy",
            "OnRootMismatch",
            "seccompProfile",
            Map.of("type", "RuntimeDefault")),
        value(new Manifest(documentsIn(output.out())).ofKind("StatefulSet").get(0), context));
    assertEquals(
        0,
        value(
            render("podSecurityContext.fsGroup=0").ofKind("StatefulSet").get(0),
            context + ".fsGroup"));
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
  void byDefaultPeersNeedCertificatesAndClientsTlsAndAPassword() throws Exception {
    Manifest manifest = render("replicaCount=3");
    CommandLine line = manifest.commandLine("balsa-0");
    assertEquals(List.of(), line.warnings());
    assertTrue(line.config().get(PeerTlsSettings.PEER_CLIENT_CERT_AUTH));
    assertTrue(JoinSettings.usesTls(line.config()));
    assertTrue(manifest.variables("balsa-0").containsKey("ETCD_ROOT_PASSWORD_FILE"));
    List<String> secrets =
        manifest.ofKind("Secret").stream().map(each -> text(each, "metadata.name")).toList();
    assertEquals(
        List.of("balsa", "balsa-client-ca", "balsa-client-tls", "balsa-peer-ca", "balsa-peer-tls"),
        secrets);
  }

  @ParameterizedTest
  @CsvSource({
    "replicaCount=3, https, true",
    "auth.insecure=true, https, true",
    "auth.rbac.create=false, https, true",
    "auth.peer.secureTransport=false, https, false",
    "'auth.peer.secureTransport=false,auth.client.secureTransport=false,auth.insecure=true', http, false",
    "'auth.peer.secureTransport=false,auth.rbac.create=false', https, false",
    "'auth.rbac.create=false,auth.insecure=true', http, false",
    "auth.client.secureTransport=false, http, false"
  })
  void clientsHaveTlsUnlessTheOperatorDeclinesIt(String values, String scheme, boolean certificate)
      throws Exception {
    Map<String, String> variables = render(values).variables("balsa-0");
    assertEquals(
        scheme + "://0.0.0.0:2379" + (certificate ? ",http://127.0.0.1:2379" : ""),
        variables.get("ETCD_LISTEN_CLIENT_URLS"));
    assertEquals(certificate, variables.containsKey("ETCD_CERT_FILE"));
  }

  @Test
  void theSecretsCertificateIsValidForTheServiceAndTheExtraNames() throws Exception {
    Map<String, String> variables =
        render(
                "auth.peer.secureTransport=false,auth.rbac.create=false,auth.extraDnsNames={kv.example.com}")
            .variables("balsa-0");
    List<String> names = List.of(variables.get("ETCD_HOST_WHITELIST").split(",", -1));
    assertTrue(
        names.containsAll(
            List.of("*", "balsa", "balsa.default.svc.cluster.local", "kv.example.com")),
        names.toString());
    assertEquals(
        variables.get("ETCD_BALSA_JOIN_SECRET_FILE"), variables.get("ETCDCTL_SECRET_FILE"));
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void aCertificateThatChecksNoClientDoesNotReplaceTheSecret(boolean users) throws Exception {
    Output refused =
        template(
            "auth.peer.secureTransport=false,auth.client.secureTransport=true,auth.rbac.create="
                + users);
    assertTrue(refused.err().contains("without the join secret"), refused.err());
  }

  @Test
  void clientsThatNeedCertificatesHaveNoPlainPortOnLoopback() throws Exception {
    assertEquals(
        "https://0.0.0.0:2379",
        render("auth.client.enableAuthentication=true")
            .variables("balsa-0")
            .get("ETCD_LISTEN_CLIENT_URLS"));
  }

  @Test
  @Tag("extended")
  void anUpgradeTurnsOnTlsForClientsOnlyIfItIsAskedTo() throws Exception {
    Output refused = upgrade("http", "+++", "image.tag=next");
    assertTrue(refused.err().contains("set auth.client.secureTransport"), refused.err());
    for (String choice : List.of("true", "false")) {
      Output chosen = upgrade("http", "+++", "auth.client.secureTransport=" + choice);
      assertEquals(0, chosen.exit(), chosen.err());
    }
  }

  @Test
  @Tag("extended")
  void anUpgradeAsksUsersForTheSecretOnlyIfItIsToldTo() throws Exception {
    String secret = "auth.peer.secureTransport=false";
    Output refused = upgrade("http", "+++", secret);
    assertTrue(refused.err().contains("clients would need the join secret"), refused.err());
    for (String choice :
        List.of("auth.client.secureTransport=false,auth.insecure=true", "forceRollout=true")) {
      Output chosen = upgrade("http", "+++", secret + "," + choice);
      assertEquals(0, chosen.exit(), chosen.err());
    }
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

  @ParameterizedTest
  @CsvSource({
    "resources.limits.memory=512Mi, requests.memory, 512Mi",
    "resources.limits.memory=4Gi, requests.memory, 1Gi",
    "resources.limits.cpu=250m, requests.cpu, 250m",
    "resources.limits.cpu=2, requests.cpu, 500m",
    "resources.requests.memory=1.5Gi, limits.memory, 1.5Gi"
  })
  void defaultResourcesGiveWay(String values, String path, String expected) throws Exception {
    assertEquals(expected, text(render(values).container(), "resources." + path));
  }

  @Test
  void anOwnProbeZoneOrTemporaryDirectoryReplacesTheCharts() throws Exception {
    Manifest manifest =
        render(
            "livenessProbe.tcpSocket.port=2379,extraEnvVars[0].name=ETCD_BALSA_ZONE,extraEnvVars[0].value=a,"
                + "extraVolumeMounts[0].name=big,extraVolumeMounts[0].mountPath=/tmp");
    assertFalse(map(manifest.container(), "livenessProbe").containsKey("httpGet"));
    String container = manifest.container().toString();
    assertEquals(container.indexOf("ETCD_BALSA_ZONE"), container.lastIndexOf("ETCD_BALSA_ZONE"));
    assertEquals(container.indexOf("/tmp"), container.lastIndexOf("/tmp"));
  }

  @Test
  void anExtraConfigMapOverridesTheDefaultsAndAChangedDefaultRestartsThePods() throws Exception {
    Manifest manifest = render("extraEnvVarsCM=mine");
    assertFalse(manifest.container().get("env").toString().contains("ETCD_QUOTA_BACKEND_BYTES"));
    assertEquals(
        "4294967296", text(manifest.ofKind("ConfigMap").get(1), "data.ETCD_QUOTA_BACKEND_BYTES"));
    assertEquals(
        List.of("balsa-size", "balsa-defaults", "mine"),
        ((List<?>) manifest.container().get("envFrom"))
            .stream().map(each -> text(each, "configMapRef.name")).toList());
    assertNotEquals(
        value(manifest.ofKind("StatefulSet").get(0), "spec.template"),
        value(
            render("extraEnvVarsCM=mine,logLevel=debug").ofKind("StatefulSet").get(0),
            "spec.template"));
  }

  /** Renders the chart and its notes against a cluster that has the chart's defaults installed. */
  private Output upgrade(String clients, String ready, String values) throws Exception {
    String peers = values.contains("auth.peer.secureTransport=false") ? "http" : "https";
    String base = "pdb.create=false,networkPolicy.enabled=false,serviceAccount.create=false,";
    String checksum =
        text(
            render(base + "voters=3").ofKind("StatefulSet").get(0),
            "metadata.annotations.pod-checksum");
    try (MockApiServer api = new MockApiServer()) {
      api.put(
          "apps/v1",
          "StatefulSet",
          "balsa",
          "'metadata':{'name':'balsa','annotations':{'pod-checksum':'%s'}},'spec':{'replicas':%d,'template':{'clients':'%s://0.0.0.0:2379','peers':'%s://0.0.0.0:2380'},%s}"
              .formatted(checksum, ready.length(), clients, peers, IMMUTABLE));
      api.put("v1", "ConfigMap", "mine", "'metadata':{},'data':{'ETCD_DATA_DIR':'/elsewhere'}");
      for (int i = 0; i < ready.length(); i++) {
        api.put(
            "v1",
            "Pod",
            "balsa-" + i,
            "'metadata':{},'status':{'conditions':[{'type':'Ready','status':'%s'}]}"
                .formatted(ready.charAt(i) == '+' ? "True" : "False"));
      }
      return run(
          "helm",
          "install",
          "balsa",
          CHART,
          "--namespace=default",
          "--dry-run=server",
          "--take-ownership",
          "--disable-openapi-validation",
          "--kubeconfig=" + api.kubeconfig(directory),
          "--set",
          base + values);
    }
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "+++, image.tag=next, ''",
    "-++, image.tag=next, while balsa-0 is not ready",
    "+-+, image.tag=next, while balsa-1 is not ready",
    "++-, image.tag=next, ''",
    "---, image.tag=next, ''",
    "-++, replicaCount=4, ''",
    "-++, 'image.tag=next,forceRollout=true', ''",
    "-++++, 'image.tag=next,replicaCount=5,voters=5', ''",
    "+++, persistence.size=10240Mi, ''",
    "+++, persistence.size=20Gi, delete statefulset balsa --cascade=orphan",
    "+++, persistence.size=10G, cannot lower persistence.size",
    "+++, global.storageClass=fast, cannot change persistence.storageClass",
    "+++, persistence.storageClass=-, cannot change persistence.storageClass",
    "+++, persistence.accessModes={ReadWriteOncePod}, cannot change persistence.accessModes",
    "+++, persistence.enabled=false, cannot change persistence.enabled",
    "+++, service.headless.nameOverride=other, set service.headless.nameOverride=balsa-peers",
    "+++, extraEnvVarsCM=mine, sets ETCD_DATA_DIR"
  })
  void anUpgradeIsRefusedOnlyWhereItWouldDoHarm(String ready, String values, String refusal)
      throws Exception {
    Output output = upgrade("https", ready, values);
    assertEquals(refusal.isEmpty(), output.exit() == 0, output.err());
    assertTrue(output.err().contains(refusal), output.err());
    assertEquals(
        refusal.isEmpty(), output.out().contains("delete pod -l app.kubernetes.io/name=balsa"));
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
    "persistence.existingClaim=data,persistence.existingClaim is not supported",
    "disasterRecovery.enabled=true,disasterRecovery.enabled is not supported",
    "startFromSnapshot.enabled=true,startFromSnapshot.enabled is not supported",
    "initialClusterState=existing,would found a new cluster",
    "autoCompactionMode=revision,a number of revisions",
    "'extraEnvVars[0].name=ETCD_AUTO_COMPACTION_MODE,extraEnvVars[0].value=revision',a number of revisions",
    "'extraEnvVars[0].name=ETCD_ROOT_PASSWORD,extraEnvVars[0].value=x',collides with auth.rbac",
    "'resources.requests.memory=3Gi,resources.limits.memory=2Gi',is above",
    "replicaCount=three,replicaCount",
    "backup.uri=s3://b,uri",
    "backup.url=/backups,backup",
    "backup.restore=true,needs backups",
    "'auth.peer.secureTransport=false,auth.client.secureTransport=false',auth.insecure=true",
    "'auth.rbac.create=false,auth.peer.secureTransport=false,auth.peer.joinSecret.enabled=false',auth.insecure",
    "'auth.client.enableAuthentication=true,auth.client.secureTransport=false',needs auth.client.secureTransport"
  })
  void aMistakeIsRefused(String values, String expected) throws Exception {
    Output output = template(values);
    assertNotEquals(0, output.exit());
    assertTrue(output.err().contains(expected), output.err());
  }
}
