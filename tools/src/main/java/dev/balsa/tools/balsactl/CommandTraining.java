package dev.balsa.tools.balsactl;

import dev.balsa.embedded.EmbeddedBalsa;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * Runs the most frequent commands for {@code balsactl archive-classes}, so that the JVM records the
 * classes they load. Later calls map that archive instead of reading the jars.
 */
final class CommandTraining {

  private static final List<String> COMMAND_LINES =
      List.of(
          "put training 1",
          "get training",
          "get --prefix t -w json",
          "get training -w fields",
          "del training",
          "txn",
          "member list -w table",
          "endpoint status -w table",
          "endpoint health",
          "user list",
          "--help",
          "version");

  private static final String TRANSACTION = "mod(\"training\") = \"0\"\n\nput training 1\n\n\n";

  /** An installation must not fail on a busy machine. */
  private static final Map<String, String> TIMEOUTS =
      Map.of("ETCDCTL_COMMAND_TIMEOUT", "1m", "ETCDCTL_DIAL_TIMEOUT", "1m");

  private CommandTraining() {}

  /** Runs the commands against a server that it starts itself. */
  public static void main(String[] args) {
    try (EmbeddedBalsa server = EmbeddedBalsa.builder().listen().start()) {
      for (String commandLine : COMMAND_LINES) {
        runCommand("--endpoints=" + server.endpoints().get(0) + " " + commandLine);
      }
    }
  }

  private static void runCommand(String line) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(
            new ByteArrayInputStream(TRANSACTION.getBytes(StandardCharsets.UTF_8)),
            output,
            output,
            TIMEOUTS,
            false,
            null);
    if (BalsaCtl.run(terminal, line.split(" ", -1)) != 0) {
      throw new IllegalStateException(line + ": " + output);
    }
  }
}
