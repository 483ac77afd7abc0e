package dev.balsa.tools.deploy;

import static dev.balsa.tools.deploy.Manifest.map;
import static dev.balsa.tools.deploy.Manifest.text;
import static dev.balsa.tools.deploy.Manifest.value;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.deploy.Node.Pod;
import dev.balsa.tools.manual.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * The manifests that deploying.md names are valid, and the tutorial's application works with them.
 */
@Needs({
  Program.BASH,
  Program.CHROOT,
  Program.CURL,
  Program.IP,
  Program.MVN,
  Program.NSENTER,
  Program.MOUNT,
  Program.UNSHARE
})
class DeployingPageTest {

  /** What {@link Node} takes from a container, or has no need for. */
  private static final Set<String> RUN_FIELDS =
      Set.of(
          "name",
          "image",
          "args",
          "env",
          "volumeMounts",
          "startupProbe",
          "livenessProbe",
          "readinessProbe");

  private final Manifest manifest;
  private final Map<String, Object> service;
  private final Map<String, Object> statefulSet;
  private final Map<String, Object> deployment;

  DeployingPageTest() throws IOException {
    List<Map<String, Object>> objects = new ArrayList<>();
    for (String name : List.of("members", "statefulset", "deployment")) {
      objects.addAll(
          Manifest.documentsIn(Files.readString(Path.of("deploy/application", name + ".yaml"))));
    }
    manifest = new Manifest(objects);
    service = manifest.ofKind("Service").get(0);
    statefulSet = manifest.ofKind("StatefulSet").get(0);
    deployment = manifest.ofKind("Deployment").get(0);
  }

  @Test
  void allObjectsFitTheSchemaOfKubernetes() {
    assertEquals(
        List.of("", "", "", ""),
        manifest.objects().stream().map(KubernetesSchema::mistakeOf).toList());
  }

  @Test
  void theManifestsAskKubernetesForWhatTheTestsDoInItsPlace() {
    assertEquals("None", text(service, "spec.clusterIP"));
    assertEquals(true, value(service, "spec.publishNotReadyAddresses"));
    assertEquals("Parallel", text(statefulSet, "spec.podManagementPolicy"));
    assertEquals(
        Map.of("maxSurge", 1, "maxUnavailable", 0),
        value(deployment, "spec.strategy.rollingUpdate"));
    for (Map<String, Object> workload : List.of(statefulSet, deployment)) {
      Object labels = value(workload, "spec.template.metadata.labels");
      assertEquals(labels, value(service, "spec.selector"));
      assertEquals(labels, value(workload, "spec.selector.matchLabels"));
      assertEquals(3, value(workload, "spec.replicas"));
      List<?> containers = (List<?>) value(workload, "spec.template.spec.containers");
      assertEquals(RUN_FIELDS, map(containers.get(0), "").keySet());
    }
  }

  @Test
  void anImageThatDoesNotRunAsRootMayWriteItsVolume() {
    assertEquals(1000, value(statefulSet, "spec.template.spec.securityContext.fsGroup"));
  }

  @Nested
  @Tag("extended")
  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs network namespaces")
  class AsProcesses {

    private Path jar;

    @BeforeAll
    void build(@TempDir Path directory) throws Exception {
      Node.assumePossible();
      jar = Tutorial.buildApplication(directory);
    }

    @Test
    void theStatefulSetKeepsItsDataWhenAllPodsStopAndWhenItShrinksToOne(@TempDir Path directory)
        throws Exception {
      try (Node node = new Node(directory, jar, text(service, "metadata.name"))) {
        List<Pod> pods = new ArrayList<>(List.of(node.start(statefulSet, "orders-0")));
        node.await(pods.get(0), "startupProbe");
        assertFalse(node.passes(pods.get(0), "readinessProbe"), "it is ready without a cluster");
        node.await(pods.get(0), "livenessProbe");
        pods.add(node.start(statefulSet, "orders-1"));
        pods.add(node.start(statefulSet, "orders-2"));
        node.awaitReady(pods);
        assertOrder(1, node, pods.get(0));

        pods.forEach(node::terminate);
        for (Pod pod : pods) {
          node.awaitEnd(pod);
        }
        pods = startThree(node, statefulSet, "orders-");
        assertOrder(2, node, pods.get(1));

        balsactl(node, pods.get(0), "cluster", "shrink-to", "orders-0");
        node.delete(pods.get(2));
        node.delete(pods.get(1));
        node.awaitReady(List.of(pods.get(0)));
        assertOrder(3, node, pods.get(0));
      }
    }

    @Test
    void theDeploymentKeepsItsDataThroughARolloutAndDownToOnePod(@TempDir Path directory)
        throws Exception {
      try (Node node = new Node(directory, jar, text(service, "metadata.name"))) {
        List<Pod> old = startThree(node, deployment, "orders-old-");
        assertOrder(1, node, old.get(0));

        // The controller creates the next pod as soon as an old one is terminating.
        List<Pod> pods = new ArrayList<>();
        for (Pod replaced : old) {
          pods.add(node.start(deployment, "orders-new-" + pods.size()));
          node.awaitReady(pods);
          node.terminate(replaced);
        }
        for (Pod replaced : old) {
          node.awaitEnd(replaced);
        }
        assertOrder(2, node, pods.get(2));

        node.delete(pods.get(0));
        node.delete(pods.get(1));
        node.awaitReady(List.of(pods.get(2)));
        assertOrder(3, node, pods.get(2));

        Pod added = node.start(deployment, "orders-added");
        node.awaitReady(List.of(added));
        assertOrder(4, node, added);
      }
    }
  }

  private static List<Pod> startThree(Node node, Map<String, Object> workload, String prefix)
      throws Exception {
    List<Pod> pods = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      pods.add(node.start(workload, prefix + i));
    }
    node.awaitReady(pods);
    return pods;
  }

  /** The number of a new order shows that the lock works and that no earlier order is lost. */
  private static void assertOrder(int number, Node node, Pod pod) throws Exception {
    Output answer =
        node.run("curl", "-sS", "-X", "POST", "http://" + pod.address() + ":8080/orders");
    assertEquals("order " + number + "\n", answer.out(), node::logs);
  }

  private static void balsactl(Node node, Pod pod, String... arguments) throws Exception {
    List<String> command =
        ChildJvm.with()
            .command(
                "dev.balsa.tools.balsactl.BalsaCtl",
                "--endpoints",
                pod.address() + ":2379",
                "--secret=" + Node.SECRET,
                "--dial-timeout=60s",
                "--command-timeout=60s");
    command.addAll(List.of(arguments));
    Output output = node.run(command.toArray(String[]::new));
    assertTrue(output.exit() == 0, output.out());
  }
}
