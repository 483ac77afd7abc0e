package dev.balsa.tools.deploy;

import static dev.balsa.tools.deploy.Manifest.map;
import static dev.balsa.tools.deploy.Manifest.text;
import static dev.balsa.tools.deploy.Manifest.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.OutputLines;
import dev.balsa.tools.manual.Tutorial;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs pod templates as processes, on a bridge in a network namespace of its own. Each pod has a
 * new address, its host name and its volume at the mount path. A hosts file takes the place of the
 * headless Service, and the test that of the controllers.
 */
final class Node implements AutoCloseable {

  private static final String BRIDGE =
      "ip link add br0 type bridge; ip addr add 10.244.0.1/24 dev br0; ip link set br0 up";

  /** The new root is a tmpfs that only the pod sees, so that it can have any mount path. */
  private static final String CONTAINER =
      """
      node=$1 number=$2 name=$3 volume=$4 path=$5; shift 5
      ip link add eth0 type veth peer name veth$number netns $node
      nsenter -t $node -n ip link set veth$number master br0 up
      ip addr add 10.244.0.$number/24 dev eth0; ip link set eth0 up; ip link set lo up
      hostname $name
      mount -t tmpfs none root
      for each in /*; do
        if [ -L $each ]; then cp -P $each root; elif [ -d $each ]; then mkdir root$each; mount --rbind $each root$each; fi
      done
      mkdir -p root$path; mount --bind $volume root$path
      mount --bind hosts root/etc/hosts; mount --bind nsswitch.conf root/etc/nsswitch.conf
      exec chroot root "$@"
      """;

  private static final int HOSTS_BYTES = 1024;

  /** The value of every variable that comes from a Secret. */
  static final String SECRET = "0123456789abcdef".repeat(4);

  record Pod(
      String name, String address, Map<String, Object> spec, Process process, OutputLines log) {

    Map<String, Object> container() {
      return containerOf(spec);
    }
  }

  private final Path directory;
  private final Path jar;
  private final String service;
  private final Process namespace;
  private final List<Pod> pods = new ArrayList<>();
  private int lastNumber = 1;

  /**
   * @param jar the image's application
   * @param service the name that resolves to all pods
   */
  Node(Path directory, Path jar, String service) throws IOException {
    this.directory = directory;
    this.jar = jar;
    this.service = service;
    Files.createDirectory(directory.resolve("root"));
    Files.createFile(directory.resolve("hosts"));
    Files.writeString(directory.resolve("nsswitch.conf"), "hosts: files\n");
    namespace =
        new ProcessBuilder(isolated(BRIDGE + "; echo up; read end"))
            .redirectErrorStream(true)
            .start();
    assertEquals("up", namespace.inputReader(UTF_8).readLine());
  }

  /** Skips the calling test where it may not create such a network. */
  static void assumePossible() throws IOException, InterruptedException {
    Tutorial.assumeAllowed(isolated(BRIDGE));
  }

  private static List<String> isolated(String script) {
    return List.of("unshare", "--map-root-user", "--net", "sh", "-ec", script);
  }

  private ProcessBuilder inside(List<String> command) {
    List<String> all =
        new ArrayList<>(
            List.of("nsenter", "--user", "--net", "--preserve-credentials", "--target"));
    all.add(Long.toString(namespace.pid()));
    all.addAll(command);
    ProcessBuilder builder =
        new ProcessBuilder(all).directory(directory.toFile()).redirectErrorStream(true);
    builder.environment().keySet().retainAll(List.of("PATH"));
    return builder;
  }

  private static Map<String, Object> containerOf(Map<String, Object> spec) {
    return map(((List<?>) spec.get("containers")).get(0), "");
  }

  /** Starts a pod of a workload. One with the same name as an earlier one gets its volume. */
  Pod start(Map<String, Object> workload, String name) throws IOException {
    Map<String, Object> spec = map(workload, "spec.template.spec");
    Map<String, Object> container = containerOf(spec);
    Files.createDirectories(directory.resolve(name));
    String number = Integer.toString(++lastNumber);
    String path = text(((List<?>) container.get("volumeMounts")).get(0), "mountPath");
    List<String> command =
        new ArrayList<>(
            List.of("unshare", "--net", "--uts", "--mount", "sh", "-ec", CONTAINER, "-"));
    command.addAll(List.of(Long.toString(namespace.pid()), number, name, name, path));
    command.addAll(ChildJvm.quick().commandWithoutClass("-jar", jar));
    ((List<?>) container.get("args")).forEach(argument -> command.add((String) argument));
    ProcessBuilder builder = inside(command);
    for (Object variable : (List<?>) container.get("env")) {
      builder.environment().put(text(variable, "name"), SECRET);
    }
    // By these variables of the kubelet, Spring Boot knows that it should serve the probes.
    builder
        .environment()
        .putAll(
            Map.of(
                "KUBERNETES_SERVICE_HOST",
                "10.244.0.1",
                "KUBERNETES_SERVICE_PORT",
                "443",
                "HOSTNAME",
                name));
    Pod pod = new Pod(name, "10.244.0." + number, spec, builder.start(), new OutputLines(25));
    Thread unused = pod.log().follow(pod.process(), line -> {}, () -> {});
    pods.add(pod);
    publish();
    return pod;
  }

  /** Overwrites the file at its full length, so that no pod finds it empty. */
  private void publish() throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n");
    pods.forEach(pod -> hosts.append(pod.address() + " " + pod.name() + " " + service + "\n"));
    hosts.append("\n".repeat(HOSTS_BYTES - hosts.length()));
    Files.writeString(directory.resolve("hosts"), hosts, WRITE);
  }

  /** Runs a command on the node. */
  Output run(String... command) throws IOException, InterruptedException {
    Process process = inside(List.of(command)).start();
    String printed = new String(process.getInputStream().readAllBytes(), UTF_8);
    return new Output(process.waitFor(), printed, "");
  }

  /** Whether a probe of the pod succeeds within its timeout. */
  boolean passes(Pod pod, String probe) throws IOException, InterruptedException {
    Map<String, Object> settings = map(pod.container(), probe);
    String url =
        "http://%s:%s%s"
            .formatted(
                pod.address(), value(settings, "httpGet.port"), text(settings, "httpGet.path"));
    String timeout = settings.getOrDefault("timeoutSeconds", 1).toString();
    return run("curl", "--silent", "--fail", "--max-time", timeout, url).exit() == 0;
  }

  /**
   * Waits for a probe as long as the startup probe allows, at the default period of ten seconds.
   */
  void await(Pod pod, String probe) throws IOException, InterruptedException {
    int attempts = (Integer) value(pod.container(), "startupProbe.failureThreshold");
    try {
      Eventually.value(
          probe,
          Duration.ofSeconds(10L * attempts),
          () -> {
            assertTrue(pod.process().isAlive(), "the pod has ended");
            return passes(pod, probe);
          },
          passed -> passed);
    } catch (AssertionError e) {
      throw new AssertionError(probe + " of " + pod.name() + " fails\n" + logs(), e);
    }
  }

  /** Waits until the pods pass all their probes. */
  void awaitReady(List<Pod> started) throws IOException, InterruptedException {
    for (Pod pod : started) {
      for (String probe : List.of("startupProbe", "readinessProbe", "livenessProbe")) {
        await(pod, probe);
      }
    }
  }

  /** Sends SIGTERM. The Service lists the pod until {@link #awaitEnd}. */
  void terminate(Pod pod) {
    pod.process().toHandle().destroy();
  }

  void awaitEnd(Pod pod) throws IOException, InterruptedException {
    int grace = (Integer) pod.spec().get("terminationGracePeriodSeconds");
    assertTrue(
        pod.process().waitFor(grace, SECONDS), () -> pod.name() + " does not stop\n" + logs());
    pods.remove(pod);
    publish();
  }

  void delete(Pod pod) throws IOException, InterruptedException {
    terminate(pod);
    awaitEnd(pod);
  }

  /** The last lines of all running pods, for failure messages. */
  String logs() {
    StringBuilder all = new StringBuilder();
    pods.forEach(
        pod -> pod.log().all().forEach(line -> all.append(pod.name() + ": " + line + "\n")));
    return all.toString();
  }

  @Override
  public void close() {
    pods.forEach(pod -> pod.process().destroyForcibly().onExit().join());
    namespace.destroyForcibly().onExit().join();
  }
}
