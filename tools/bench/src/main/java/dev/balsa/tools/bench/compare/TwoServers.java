package dev.balsa.tools.bench.compare;

import java.io.IOException;
import picocli.CommandLine.Option;

/** The options {@code --a} and {@code --b}: the servers to compare. */
final class TwoServers {

  @Option(names = "--a", paramLabel = "CMD", description = "Server A: ${DEFAULT-VALUE}.")
  private String a = "etcd";

  @Option(
      names = "--b",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "Server B (default: Balsa).")
  private String b;

  String a() {
    return a;
  }

  String b() {
    return b;
  }

  /** The servers' versions and the machine. */
  String heading() throws IOException, InterruptedException {
    return heading(a, b);
  }

  /** The heading for two commands. */
  static String heading(String a, String b) throws IOException, InterruptedException {
    return "A: "
        + ComparedServer.of(a).version()
        + "   B: "
        + ComparedServer.of(b).version()
        + System.lineSeparator()
        + ComparedServer.machine();
  }
}
