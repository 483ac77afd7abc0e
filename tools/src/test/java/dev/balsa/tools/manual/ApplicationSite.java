package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/** A {@link Site} whose service is the tutorial's application, with a member in each process. */
final class ApplicationSite implements AutoCloseable {

  private final Site site = new Site();
  private final Path jar;
  private final Map<Integer, Map<String, String>> settings = new TreeMap<>();
  private final Map<Integer, Process> running = new TreeMap<>();

  ApplicationSite(Path jar) {
    this.jar = jar;
  }

  /** Builds the application, with a class archive from its training run, and returns its jar. */
  static Path build(Path directory) throws IOException, InterruptedException {
    Path fat = Tutorial.buildApplication(directory);
    Path jar = directory.resolve("app").resolve(fat.getFileName());
    for (ProcessBuilder step :
        List.of(
            java("-Djarmode=tools", "-jar", fat.toString(), "extract", "--destination", "app"),
            java(
                "-XX:ArchiveClassesAtExit=" + jar + ".jsa",
                "-Dspring.context.exit=onRefresh",
                "-jar",
                jar.toString()))) {
      Path log = directory.resolve("log");
      int exit = step.directory(directory.toFile()).redirectOutput(log.toFile()).start().waitFor();
      assertEquals(0, exit, Files.readString(log));
    }
    return jar;
  }

  private static ProcessBuilder java(String... arguments) {
    ChildJvm jvm = ChildJvm.quick("-XX:+UseSerialGC");
    return new ProcessBuilder(jvm.commandWithoutClass((Object[]) arguments))
        .redirectErrorStream(true);
  }

  /** Follows a section of the runbook for embedded members. */
  void follow(String heading) throws Exception {
    take(heading, Runbook.of("deploying.md", heading).steps());
  }

  /** Follows a procedure for servers, with the replacements that the runbook lists. */
  void followAdapted(String page, String heading) throws Exception {
    take(
        heading, Runbook.of(page, heading).steps().stream().map(ApplicationSite::adapted).toList());
  }

  private static Runbook.Step adapted(Runbook.Step step) {
    if (step instanceof Runbook.Setting setting) {
      return new Runbook.Setting(
          step.machine(), "balsa.embedded.flags." + setting.key(), setting.value());
    }
    Runbook.Command command = (Runbook.Command) step;
    String line =
        command
            .line()
            .replaceFirst("^(systemctl \\w+) (--no-block )?balsa$", "$1 orders")
            .replace("/var/lib/balsa", "/var/lib/orders")
            .replace("--endpoints 10.0.0.1:2379", "--endpoints unix:///var/lib/orders/balsa.sock");
    int machine = step.machine() == Runbook.WORKSTATION ? 1 : step.machine();
    return new Runbook.Command(machine, line, command.comment());
  }

  private void take(String heading, List<Runbook.Step> steps) throws Exception {
    System.out.println("following: " + heading);
    for (Runbook.Step step : steps) {
      if (step instanceof Runbook.Setting setting) {
        set(step.machine(), setting.key(), setting.value());
      } else if (step instanceof Runbook.Command command) {
        switch (command.line()) {
          case "systemctl start orders" -> start(step.machine());
          case "systemctl stop orders" -> stop(step.machine());
          case "systemctl restart orders" -> restart(step.machine());
          default -> run(command);
        }
      }
    }
  }

  /** Runs a command until it succeeds, and returns what it prints. */
  String eventually(int machine, String line) throws Exception {
    return run(new Runbook.Command(machine, line, "repeat")).strip();
  }

  private String run(Runbook.Command command) throws Exception {
    for (int attempt = 1; ; attempt++) {
      try {
        return site.run(command);
      } catch (AssertionError e) {
        // On a busy machine, three applications need longer than a site waits for servers.
        if (attempt == 2 || !command.comment().contains("repeat")) {
          throw new AssertionError(e.getMessage() + logs(), e);
        }
      }
    }
  }

  void set(int machine, String key, String value) {
    settings.computeIfAbsent(machine, any -> new TreeMap<>()).put(key, value);
  }

  /** Removes all settings of a machine. */
  void reset(int machine) {
    settings.remove(machine);
  }

  /** Starts an instance; a new machine gets the settings of the first. */
  void start(int number) throws IOException {
    Machine machine = site.machine(number);
    Map<String, String> own = new TreeMap<>(settings.getOrDefault(number, settings.get(1)));
    // All machines share one address here, so each needs its own port in place of a wildcard's.
    own.replaceAll((key, value) -> value.replace("//0.0.0.0:", "//10.0.0." + number + ":"));
    own.replaceAll(
        (key, value) ->
            key.endsWith(".port") ? port(machine, "127.0.0.1:" + value) : machine.translate(value));
    // All machines share one address here.
    own.put("server.address", "127.0.0.1");
    own.put("management.server.address", "127.0.0.1");
    own.put("server.port", port(machine, "127.0.0.1:8080"));
    if (!own.get("balsa.embedded.join").startsWith("\"\"")) {
      own.put("balsa.embedded.name", "m" + number);
      own.put("balsa.embedded.port", port(machine, "10.0.0." + number + ":2380"));
    }
    Path etc = Files.createDirectories(machine.root().resolve("etc/orders"));
    Files.writeString(etc.resolve("join-secret"), "0123456789abcdef".repeat(4));
    Files.write(
        etc.resolve("application.yaml"),
        own.entrySet().stream().map(each -> each.getKey() + ": " + each.getValue()).toList());
    assertFalse(running.containsKey(number), "the service is already running");
    running.put(
        number,
        java("-XX:SharedArchiveFile=" + jar + ".jsa", "-jar", jar.toString())
            .directory(etc.toFile())
            .redirectOutput(machine.root().resolve("log").toFile())
            .start());
  }

  private static String port(Machine machine, String address) {
    return machine.translate(address).replaceFirst(".*:", "");
  }

  void stop(int machine) throws Exception {
    Process process = running.get(machine);
    if (process != null) {
      process.destroy();
      assertTrue(process.waitFor(Machine.TIMEOUT_SECONDS, TimeUnit.SECONDS), logs());
      running.remove(machine);
    }
  }

  void restart(int machine) throws Exception {
    stop(machine);
    start(machine);
  }

  void kill(int machine) {
    running.remove(machine).destroyForcibly().onExit().join();
  }

  /** Returns an address or a path of the page as it is on a machine of this site. */
  String translate(int machine, String text) throws IOException {
    return site.machine(machine).translate(text);
  }

  /** Kills instances and deletes their data. */
  void lose(int... machines) throws IOException {
    for (int machine : machines) {
      kill(machine);
      Scratch.delete(site.machine(machine).root().resolve("var/lib/orders"));
    }
  }

  /** Waits until the log of an instance's latest start contains these words. */
  void awaitLog(int machine, String words) throws Exception {
    eventually(machine, "grep -q '" + words + "' log");
  }

  private String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    for (int machine : running.keySet()) {
      List<String> lines = Files.readAllLines(site.machine(machine).root().resolve("log"));
      lines.removeIf(line -> line.isBlank() || line.startsWith("\t"));
      for (String line : lines.subList(Math.max(0, lines.size() - 15), lines.size())) {
        all.append(machine).append(": ").append(line).append('\n');
      }
    }
    return all.toString();
  }

  @Override
  public void close() {
    running.values().forEach(process -> process.destroyForcibly().onExit().join());
    site.close();
  }
}
