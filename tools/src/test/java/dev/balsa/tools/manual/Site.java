package dev.balsa.tools.manual;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Scratch;
import dev.balsa.tools.balsactl.BalsaCtlRun;
import dev.balsa.tools.balsautl.BalsaUtl;
import dev.balsa.tools.manual.Runbook.Command;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The machines of a runbook, on which it executes the steps. Servers are real processes; {@code
 * balsactl} and {@code balsautl} run in this JVM, because a new one for each command would take
 * most of the time.
 */
final class Site implements AutoCloseable {

  private static final Pattern ID_OF = Pattern.compile("the ID of (m\\d)");
  private static final Pattern PRINTS = Pattern.compile("prints \"([^\"]+)\"");
  private static final Pattern SCP =
      Pattern.compile("for m in ([\\d. ]+); do scp (.+) \\$m:/etc/balsa/; done");
  private static final Output DONE = new Output(0, "", "");

  private final Path directory = Scratch.directory("runbook");
  private final LoopbackAddresses addresses = new LoopbackAddresses();
  private final Map<Integer, Machine> machines = new ConcurrentSkipListMap<>();

  private String login;
  private Map<String, String> variables = Map.of();
  private String newPassword = "";
  private ClientRestart clientRestart = () -> fail("this test has no clients");

  /** What {@code systemctl restart shop} does. */
  interface ClientRestart {
    void run() throws IOException;
  }

  /** Stands for {@code ETCDCTL_USER}, and {@code ETCDCTL_CACERT=ca.pem}, on the workstation. */
  void setLogin(String nameAndPassword) {
    login = nameAndPassword;
  }

  /** Sets the variables of balsactl on all machines. */
  void export(Map<String, String> exported) {
    variables = exported;
  }

  /** What the operator types when a command asks for a password. */
  void setNewPassword(String password) {
    newPassword = password;
  }

  void onClientRestart(ClientRestart restart) {
    clientRestart = restart;
  }

  /** Returns the machine whose address ends with this number. */
  synchronized Machine machine(int number) throws IOException {
    if (!machines.containsKey(number)) {
      machines.put(number, new Machine(number, directory, addresses));
    }
    return machines.get(number);
  }

  /** Starts a cluster of the service {@code balsa} or {@code etcd} on these machines. */
  void start(String service, int... numbers) throws IOException, InterruptedException {
    String cluster =
        IntStream.of(numbers)
            .mapToObj(n -> "m" + n + "=http://10.0.0." + n + ":2380")
            .collect(joining(","));
    for (int number : numbers) {
      Machine machine = machine(number);
      machine.useOwnUrls("http");
      if (machine.has("balsa-join")) {
        machine.unset("initial-cluster");
      } else {
        machine.set("initial-cluster", cluster);
      }
      machine.startService(service);
    }
    for (int number : numbers) {
      machine(number).awaitReady();
    }
    if (service.equals("etcd")) {
      for (int number : numbers) {
        awaitClusterVersion(number);
      }
    }
  }

  /** Until a new etcd knows its cluster's version, Balsa does not take over its data. */
  private void awaitClusterVersion(int number) throws IOException {
    URI page = URI.create(addresses.translate("http://10.0.0." + number + ":2379/version", number));
    Eventually.value(
        "a cluster version",
        () -> {
          try (InputStream answer = page.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
          }
        },
        versions -> versions.matches("(?s).*\"etcdcluster\":\"3\\.[1-9].*"));
  }

  /** Follows a section of a page, and returns what its commands print. */
  String follow(String page, String heading) throws IOException, InterruptedException {
    StringBuilder printed = new StringBuilder();
    for (Runbook.Step step : Runbook.of(page, heading).steps()) {
      printed.append(take(step));
    }
    return printed.toString();
  }

  /** Takes one step, and returns what it prints. */
  String take(Runbook.Step step) throws IOException, InterruptedException {
    if (step instanceof Runbook.Setting setting) {
      machine(step.machine()).set(setting.key(), setting.value());
      return "";
    }
    return run((Command) step);
  }

  /** Runs a command until it succeeds, and returns what it prints. */
  String eventually(int machine, String line) throws IOException, InterruptedException {
    return run(new Command(machine, line, "repeat"));
  }

  /** Runs balsactl against the member at an address until it succeeds. */
  String ctl(String address, String command) throws IOException, InterruptedException {
    String line = "balsactl --endpoints " + address + ":2379 " + command;
    return eventually(Runbook.WORKSTATION, line).strip();
  }

  /** Repeats a command of balsactl until its whole output matches a regular expression. */
  void awaitOutput(String address, String command, String expected)
      throws IOException, InterruptedException {
    Eventually.value(expected, () -> ctl(address, command), out -> out.matches(expected));
  }

  /** Runs a command that must succeed, and returns what it prints. */
  String run(Command command) throws IOException, InterruptedException {
    Machine machine = machine(command.machine());
    Matcher scp = SCP.matcher(command.line());
    if (scp.matches()) {
      copy(machine, scp.group(2), scp.group(1));
      return "";
    }
    assertFalse(command.line().contains("scp "), "the test does not understand " + command);
    String line = machine.translate(command.line());
    Matcher member = ID_OF.matcher(command.comment());
    if (member.find()) {
      line = line.replaceFirst(" \\p{XDigit}{16}\\b", " " + idOf(member.group(1), command));
    }
    Matcher prints = PRINTS.matcher(command.comment());
    String expected = prints.find() ? prints.group(1) : "";
    String typed = line;
    Output last =
        withLogs(
            () ->
                Eventually.value(
                    command.toString(),
                    () -> execute(machine, typed),
                    output -> shows(output, expected) || !command.comment().contains("repeat")));
    assertTrue(shows(last, expected), () -> command + "\n" + last + "\n" + logs());
    return last.out();
  }

  /** Overwrites the files in place, as scp does. */
  private void copy(Machine from, String files, String addresses) throws IOException {
    for (String address : addresses.split(" ", -1)) {
      Path target = machine(Runbook.number(address)).root().resolve("etc/balsa");
      for (String file : files.split(" ", -1)) {
        Files.write(target.resolve(file), Files.readAllBytes(from.root().resolve(file)));
      }
    }
  }

  private <T> T withLogs(Supplier<T> wait) {
    try {
      return wait.get();
    } catch (AssertionError e) {
      throw new AssertionError(e.getMessage() + "\n" + logs(), e);
    }
  }

  private static boolean shows(Output output, String text) {
    return output.exit() == 0 && (output.out() + output.err()).contains(text);
  }

  /** Looks a member up at the command's endpoint. A new member has no name until it has started. */
  private String idOf(String name, Command command) throws IOException, InterruptedException {
    String list = command.line().replaceFirst(" member .*", " member list");
    Matcher row = Pattern.compile("(?m)^(\\p{XDigit}+), started, " + name + ",").matcher("");
    withLogs(
        () ->
            Eventually.value(
                "the member " + name,
                () -> eventually(command.machine(), list),
                out -> row.reset(out).find()));
    return row.group(1);
  }

  /** Pauses between two commands of a loop. */
  static void pause() {
    // Limits the load.
    LockSupport.parkNanos(MILLISECONDS.toNanos(200));
  }

  private Output execute(Machine machine, String line) throws IOException, InterruptedException {
    List<String> words = Runbook.words(line);
    List<String> arguments = words.subList(1, words.size());
    String last = words.get(words.size() - 1);
    if (line.equals("systemctl restart shop")) {
      clientRestart.run();
      return DONE;
    } else if (line.matches("(cp|mv) .*/balsa\\.yaml.*")) {
      machine.saveOrRestoreSettings(last.endsWith("/balsa.yaml"));
      return DONE;
    }
    switch (words.get(0)) {
      case "balsactl" -> {
        return balsactl(machine, arguments);
      }
      case "balsautl" -> {
        return balsautl(arguments.stream().map(word -> located(machine, word)).toList());
      }
      case "balsa" -> {
        assertEquals("&", last, line);
        machine.startJob(words.subList(0, words.size() - 1));
      }
      case "kill" -> machine.stopLastStarted();
      case "systemctl" -> systemctl(machine, words.get(1), last, !words.contains("--no-block"));
      case "journalctl" -> machine.awaitLog(last);
      // These give files to the service's user, which is the test's own here.
      case "chown", "install" -> {}
      default -> {
        return shell(machine, line);
      }
    }
    return DONE;
  }

  private static void systemctl(Machine machine, String verb, String service, boolean blocks)
      throws IOException, InterruptedException {
    assertTrue(List.of("start", "stop", "restart").contains(verb), verb);
    if (!verb.equals("start")) {
      machine.stop(service);
    }
    if (!verb.equals("stop")) {
      machine.startService(service);
      if (blocks) {
        machine.awaitReady();
      }
    }
  }

  private Output balsactl(Machine machine, List<String> arguments) throws IOException {
    assertTrue(
        arguments.get(0).equals("--endpoints") || variables.containsKey("ETCDCTL_ENDPOINTS"),
        "the command would use the default address");
    Map<String, String> environment = new HashMap<>();
    variables.forEach(
        (name, value) -> environment.put(name, located(machine, machine.translate(value))));
    List<String> all = new ArrayList<>(List.of("--command-timeout=60s", "--dial-timeout=60s"));
    List<String> typed = new ArrayList<>(arguments);
    if (login != null && machine.equals(machine(Runbook.WORKSTATION))) {
      if (!typed.contains("--user")) {
        typed.addAll(List.of("--user", login));
      }
      if (!typed.contains("--cacert")) {
        typed.addAll(List.of("--cacert", "ca.pem"));
      }
    }
    typed.forEach(argument -> all.add(located(machine, argument)));
    return BalsaCtlRun.run(
        environment, newPassword.getBytes(StandardCharsets.UTF_8), all.toArray(String[]::new));
  }

  /** This JVM has another working directory than the machine's shell. */
  private static String located(Machine machine, String argument) {
    boolean file = argument.matches("\\w+\\.(pem|key)|(\\w+-)?secret|certs");
    return file ? machine.root().resolve(argument).toString() : argument;
  }

  private static Output balsautl(List<String> arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit =
        BalsaUtl.commandLine()
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(arguments.toArray(String[]::new));
    return new Output(exit, out.toString(), err.toString());
  }

  private static Output shell(Machine machine, String line)
      throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("sh", "-ec", line)
            .directory(machine.root().toFile())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return new Output(process.waitFor(), printed, "");
  }

  private String logs() {
    return machines.values().stream().map(Machine::log).collect(joining());
  }

  @Override
  public void close() {
    machines.values().forEach(Machine::close);
    Scratch.delete(directory);
  }
}
