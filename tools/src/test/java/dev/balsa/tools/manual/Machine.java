package dev.balsa.tools.manual;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.OutputLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One machine of a runbook: a directory that stands for its file system, the Debian package's
 * {@code balsa.yaml}, and real server processes in the place of systemd's services.
 */
final class Machine implements AutoCloseable {

  static final int TIMEOUT_SECONDS = 120;

  private static final Path BALSA = Page.ROOT.resolve("server/bin/balsa");
  private static final Path PACKAGED_SETTINGS = Page.ROOT.resolve("tools/deploy/balsa.yaml");
  private static final Pattern PATH =
      Pattern.compile("(?:(?<=unix://)|(?<![\\w/]))/(var|etc|backups)\\b");

  private final int number;
  private final Path root;
  private final LoopbackAddresses addresses;
  private final Map<String, String> settings = new LinkedHashMap<>();
  private final Map<String, Process> running = new HashMap<>();
  private final OutputLines log = new OutputLines(2_000);
  private final Map<String, String> variables = new HashMap<>();
  private Map<String, String> savedSettings;
  private String lastStarted = "";
  private Path program = BALSA;

  /** Creates a machine below a directory whose {@code backups} all machines share. */
  Machine(int number, Path site, LoopbackAddresses addresses) throws IOException {
    this.number = number;
    this.root = site.resolve("m" + number);
    this.addresses = addresses;
    for (String directory : List.of("etc/balsa", "var/lib/balsa", "var/tmp", "../backups")) {
      Files.createDirectories(root.resolve(directory).normalize());
    }
    for (String line : Files.readAllLines(PACKAGED_SETTINGS)) {
      if (!line.isBlank() && !line.startsWith("#")) {
        String[] setting = line.split(": ", 2);
        set(setting[0], setting[1]);
      }
    }
  }

  /** The working directory of commands. */
  Path root() {
    return root;
  }

  /** Replaces the addresses and absolute paths in a command or setting with the test's. */
  String translate(String text) {
    return PATH.matcher(addresses.translate(text, number))
        .replaceAll(
            path ->
                Matcher.quoteReplacement(
                    (path.group(1).equals("backups") ? root.getParent() : root) + path.group()));
  }

  void set(String key, String value) {
    settings.put(key, value);
  }

  /** Sets the name and all URLs. Members share one address here, so they cannot find their own. */
  void useOwnUrls(String scheme) {
    String url = scheme + "://10.0.0." + number;
    set("name", "m" + number);
    set("listen-client-urls", url + ":2379");
    set("advertise-client-urls", url + ":2379");
    set("listen-peer-urls", url + ":2380");
    set("initial-advertise-peer-urls", url + ":2380");
  }

  /** Stands for a copy of {@code balsa.yaml}, or for moving that copy back. */
  void saveOrRestoreSettings(boolean restore) {
    if (restore) {
      settings.clear();
      settings.putAll(savedSettings);
    } else {
      savedSettings = new LinkedHashMap<>(settings);
    }
  }

  /** Sets an environment variable of the servers. */
  void export(String name, String value) {
    variables.put(name, translate(value));
  }

  /** Installs the release of a built checkout, for the next start. */
  void install(Path checkout) {
    program = checkout.resolve("server/bin/balsa");
  }

  boolean has(String key) {
    return settings.containsKey(key);
  }

  void unset(String key) {
    settings.remove(key);
  }

  /** Starts the service {@code balsa} or {@code etcd}; both use the same names and addresses. */
  void startService(String service) throws IOException {
    Map<String, String> own = new LinkedHashMap<>(settings);
    own.put("data-dir", "/var/lib/" + service);
    if (service.equals("etcd")) {
      own.keySet().removeIf(key -> !key.matches("name|data-dir|initial-.*|.*-urls"));
    }
    List<String> lines = new ArrayList<>();
    own.forEach((key, value) -> lines.add(key + ": " + translate(value)));
    Path file = Files.write(root.resolve("etc/" + service + ".yaml"), lines);
    assertFalse(running.containsKey(service), service + " is already running");
    start(service, List.of(service, "--config-file", file.toString()));
  }

  /** Starts a translated command in the background; it counts as the service if none runs. */
  void startJob(List<String> command) throws IOException {
    assertTrue(
        command.containsAll(List.of("--listen-client-urls", "--listen-peer-urls")),
        "the server would use the default ports: " + command);
    start(running.containsKey(command.get(0)) ? "job" : command.get(0), command);
  }

  private void start(String name, List<String> command) throws IOException {
    List<String> words = new ArrayList<>(command);
    words.set(0, words.get(0).equals("balsa") ? program.toString() : words.get(0));
    ProcessBuilder builder =
        new ProcessBuilder(words).directory(root.toFile()).redirectErrorStream(true);
    // A server must find neither the developer's credentials for S3, nor those of a cloud.
    Map<String, String> environment = builder.environment();
    environment.keySet().removeIf(each -> each.matches("AWS_.*|(?i).*_proxy"));
    environment.put("AWS_EC2_METADATA_DISABLED", "true");
    environment.put("AWS_CONFIG_FILE", root.resolve("etc/aws-config").toString());
    environment.putAll(variables);
    Process process = builder.start();
    running.put(name, process);
    lastStarted = name;
    log.clear();
    Thread unused = log.follow(process, line -> {}, () -> {});
  }

  /** Waits as {@code systemctl start} does for a service that notifies it. */
  void awaitReady() throws InterruptedException {
    awaitLog("ready to serve client requests");
  }

  /** Waits for words in the log of the process that was started last. */
  void awaitLog(String words) throws InterruptedException {
    assertTrue(log.await(words, 1, TIMEOUT_SECONDS), () -> "no \"" + words + "\" in " + log());
  }

  void stop(String name) throws InterruptedException {
    Process process = running.remove(name);
    assertNotNull(process, name + " does not run on machine " + number);
    // Unlike Process.destroy, this leaves the output open for the last lines of the log.
    process.toHandle().destroy();
    assertTrue(process.waitFor(TIMEOUT_SECONDS, SECONDS), () -> "it does not stop: " + log());
  }

  void stopLastStarted() throws InterruptedException {
    stop(lastStarted);
  }

  /** The end of the log, for failure messages. */
  String log() {
    List<String> lines = log.all();
    List<String> last = lines.subList(Math.max(0, lines.size() - 15), lines.size());
    return "the log of machine " + number + ":\n" + String.join("\n", last) + "\n";
  }

  /** Kills all processes, like a power failure. */
  @Override
  public void close() {
    running.values().forEach(process -> process.destroyForcibly().onExit().join());
    running.clear();
  }
}
