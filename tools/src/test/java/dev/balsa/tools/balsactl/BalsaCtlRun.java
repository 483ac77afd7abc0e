package dev.balsa.tools.balsactl;

import dev.balsa.programs.Etcdctl.Output;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;

/** Runs and describes balsactl for tests of all tools. */
public final class BalsaCtlRun {

  /** Limits that a busy machine does not reach, unlike the defaults. A flag replaces them. */
  static final Map<String, String> TIMEOUTS =
      Map.of("ETCDCTL_DIAL_TIMEOUT", "45s", "ETCDCTL_COMMAND_TIMEOUT", "45s");

  private BalsaCtlRun() {}

  /** Runs a command in this JVM. */
  public static Output run(byte[] input, String... arguments) {
    return run(Map.of(), input, arguments);
  }

  /** Runs a command in this JVM with these variables. */
  public static Output run(Map<String, String> variables, byte[] input, String... arguments) {
    Map<String, String> all = new HashMap<>(TIMEOUTS);
    all.putAll(variables);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    Terminal terminal = new Terminal(new ByteArrayInputStream(input), out, err, all, false, null);
    int exit = BalsaCtl.run(terminal, arguments);
    return new Output(
        exit, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }

  /** The names of the commands that etcdctl lacks. */
  public static Set<String> ownCommands() {
    return Commands.OWN;
  }

  /** All commands with their flags. */
  public static CommandLine described() {
    Terminal terminal =
        terminal(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream());
    return Commands.describe(new BalsaCtl(terminal), List.of("--help"));
  }

  private static Terminal terminal(InputStream in, OutputStream out, OutputStream err) {
    return new Terminal(in, out, err, TIMEOUTS, false, null);
  }
}
