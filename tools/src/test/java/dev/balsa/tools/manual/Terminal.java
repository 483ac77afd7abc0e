package dev.balsa.tools.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import dev.balsa.programs.Etcdctl.Output;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A reader's shell, which starts in the checkout. It has its own home directory, network and
 * process IDs, so all ports are free, and all that it has started ends with it.
 */
final class Terminal implements AutoCloseable {

  private static final List<String> ISOLATED =
      List.of("unshare", "--map-root-user", "--net", "--pid", "--kill-child", "--mount-proc");

  /** The launcher of balsactl needs a jar that is built after these tests. */
  private static final String BALSACTL =
      "balsactl() { java -cp \"$TOOLS\" dev.balsa.tools.balsactl.BalsaCtl \"$@\"; }";

  private final Path home;
  private final Process shell;
  private final Writer keyboard;
  private final BufferedReader exitCodes;

  Terminal(Path home) throws IOException, InterruptedException {
    Tutorial.assumeAllowed(isolated("ip", "link", "set", "lo", "up"));
    this.home = home;
    ProcessBuilder builder =
        new ProcessBuilder(isolated("bash"))
            .directory(Page.ROOT.toFile())
            .redirectError(home.resolve("shell.log").toFile());
    Map<String, String> variables = builder.environment();
    variables.keySet().removeIf(name -> name.matches("(?i)ETCD.*|.*_proxy"));
    variables.put("HOME", home.toString());
    variables.put("TOOLS", System.getProperty("java.class.path"));
    // JVMs with equal process IDs would share a file of performance data.
    variables.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:-UsePerfData");
    shell = builder.start();
    keyboard = shell.outputWriter(UTF_8);
    exitCodes = shell.inputReader(UTF_8);
    keyboard.write("ip link set lo up\n" + BALSACTL + "\n");
  }

  private static List<String> isolated(String... command) {
    List<String> all = new ArrayList<>(ISOLATED);
    all.addAll(List.of(command));
    return all;
  }

  /** Types a command and waits for the prompt. */
  Output type(String command) throws IOException {
    keyboard.write("{ " + command + "\n} </dev/null >~/out 2>~/err; echo $?\n");
    keyboard.flush();
    String exit = exitCodes.readLine();
    assertNotNull(exit, Files.readString(home.resolve("shell.log")));
    return new Output(
        Integer.parseInt(exit),
        Files.readString(home.resolve("out")),
        Files.readString(home.resolve("err")));
  }

  Path workingDirectory() throws IOException {
    return Path.of(type("pwd").out().strip());
  }

  @Override
  public void close() {
    List<ProcessHandle> init = shell.children().toList();
    shell.destroyForcibly().onExit().join();
    init.forEach(process -> process.onExit().join());
  }
}
