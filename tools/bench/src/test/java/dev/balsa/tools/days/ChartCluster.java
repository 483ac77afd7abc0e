package dev.balsa.tools.days;

import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Members of Balsa or etcd with the default settings of the Helm chart: authentication, TLS between
 * peers, and for Balsa {@code --balsa-join}. Balsa's heap is 256 MiB.
 */
final class ChartCluster implements AutoCloseable {
  static final String PASSWORD = "ordinary";

  private final List<ServerProcess> members = new ArrayList<>();

  /** Describes a cluster without starting it. */
  ChartCluster(Path checkout, Path program, Path directory, int size, List<String> moreFlags)
      throws IOException {
    int[] ports = Ports.free(2 * size);
    List<String> peers =
        Arrays.stream(ports, size, 2 * size).mapToObj(port -> "https://127.0.0.1:" + port).toList();
    List<String> flags = new ArrayList<>(chartFlags(checkout));
    flags.addAll(PeerCertificate.create(directory.resolve("data/tls"), "ip:127.0.0.1"));
    if (program.endsWith("etcd")) {
      flags.add(
          IntStream.range(0, size)
              .mapToObj(i -> "m" + i + "=" + peers.get(i))
              .collect(Collectors.joining(",", "--initial-cluster=", "")));
    } else {
      flags.addAll(List.of("--balsa-join=" + String.join(",", peers), "--balsa-voters=" + size));
    }
    flags.addAll(moreFlags);
    // Unlike a pod, a member shares its cores with others, which would starve its background reads.
    String options =
        "-Xmx256m -XX:ThreadPriorityPolicy=0 "
            + System.getenv().getOrDefault("BALSA_JAVA_OPTS", "");
    for (int i = 0; i < size; i++) {
      List<String> own = new ArrayList<>(flags);
      own.addAll(List.of("--name=m" + i, "--initial-advertise-peer-urls=" + peers.get(i)));
      members.add(
          new ServerProcess(
              program,
              directory.resolve("data/m" + i),
              ports[i],
              ports[size + i],
              own,
              directory.resolve("m" + i + ".log"),
              Map.of("BALSA_JAVA_OPTS", options)));
    }
  }

  private static List<String> chartFlags(Path checkout) throws IOException {
    String values = Files.readString(checkout.resolve("tools/deploy/helm/balsa/values.yaml"));
    return List.of(
        "--auto-compaction-mode=" + value(values, "autoCompactionMode"),
        "--auto-compaction-retention=" + value(values, "autoCompactionRetention"),
        "--quota-backend-bytes=" + value(values, "quotaBackendBytes"));
  }

  private static String value(String values, String name) throws IOException {
    Matcher line = Pattern.compile("(?m)^" + name + ": (\\S+)").matcher(values);
    if (!line.find()) {
      throw new IOException("the chart has no value " + name);
    }
    return line.group(1);
  }

  List<String> endpoints() {
    return members.stream().map(member -> "127.0.0.1:" + member.clientPort()).toList();
  }

  void start() throws IOException, InterruptedException {
    for (ServerProcess member : members) {
      member.launch();
    }
    for (ServerProcess member : members) {
      member.awaitReady();
    }
  }

  void restart() throws IOException, InterruptedException {
    members.forEach(ServerProcess::requestShutdown);
    for (ServerProcess member : members) {
      awaitGracePeriod(member);
    }
    start();
  }

  void replace(int number, Path program) throws IOException, InterruptedException {
    ServerProcess member = members.get(number);
    member.requestShutdown();
    awaitGracePeriod(member);
    member.becomes(program);
    member.start();
  }

  /** As Kubernetes does with a pod. */
  private static void awaitGracePeriod(ServerProcess member) throws InterruptedException {
    if (!member.awaitExit(30)) {
      member.kill();
    }
  }

  /** The CPU time of all members since their last start. Fails if one of them has exited. */
  Duration cpuTime() {
    Duration sum = Duration.ZERO;
    for (ServerProcess member : members) {
      sum =
          sum.plus(
              ProcessHandle.of(member.pid())
                  .flatMap(process -> process.info().totalCpuDuration())
                  .orElseThrow(() -> new WorkloadFailure("a member has exited")));
    }
    return sum;
  }

  @Override
  public void close() {
    members.forEach(ServerProcess::close);
  }
}
