package dev.balsa.tools.launchers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A command that one of our programs starts gets the environment that it would get from the
 * launcher's caller, although that caller has exported every lowercase word of the launchers.
 *
 * <p>The launchers need the packaged tools, which the tests of that module cannot have yet.
 */
@EnabledOnOs(value = OS.LINUX, disabledReason = "records the environment with env -0")
class CallerEnvironmentTest {

  private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();
  private static final Pattern WORD = Pattern.compile("\\b[a-z][a-z0-9_]*\\b");

  /** The variables that the launchers set for the JVM or for themselves. */
  private static final Map<String, String> OWN_SETTINGS =
      Map.of(
          "LC_ALL", "C",
          "LD_PRELOAD", "",
          "MALLOC_CONF", "",
          "ROCKSDB_MUSL_LIBC", "",
          "TZ", "Europe/Berlin",
          "BALSA_SERVER", "",
          "BALSA_UTL", "it's $(mine)\n");

  @TempDir Path directory;

  private final Map<String, String> exported = new TreeMap<>();
  private final List<Process> started = new ArrayList<>();

  @BeforeEach
  void exportEveryWord() throws IOException {
    for (String launchers : List.of("server/bin", "tools/bin")) {
      try (Stream<Path> scripts = Files.list(ROOT.resolve(launchers))) {
        for (Path script : scripts.toList()) {
          WORD.matcher(Files.readString(script))
              .results()
              .forEach(word -> exported.put(word.group(), "my own " + word.group()));
        }
      }
    }
    assertTrue(exported.keySet().containsAll(Set.of("work_dir", "compiler", "classpath")));
    exported.put("JAVA_HOME", System.getProperty("java.home"));
    exported.put("PATH", "/bin:/usr/bin:/usr/local/bin");
    exported.put("BALSA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Downer=O'Brien");
  }

  @AfterEach
  void stop() throws InterruptedException {
    for (Process process : started) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().waitFor();
    }
  }

  private Process start(String program, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of(ROOT.resolve(program).toString()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().clear();
    builder.environment().putAll(exported);
    builder.redirectErrorStream(true);
    builder.redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve("log").toFile()));
    Process process = builder.start();
    started.add(process);
    return process;
  }

  /** Writes a command that records its environment, and that can also wrap and unwrap a key. */
  private String recorder(String name) throws IOException {
    Path script = directory.resolve(name);
    Files.writeString(
        script,
        """
        #!/bin/sh
        env -0 >"$0.$$" && mv "$0.$$" "$0.recorded"
        case $1 in wrap) base64 ;; unwrap) base64 -d ;; esac
        """);
    assertTrue(script.toFile().setExecutable(true));
    return script.toString();
  }

  private Set<String> recordedBy(String name) throws IOException {
    Path record = directory.resolve(name + ".recorded");
    Eventually.until(
        "the command " + name + " has run",
        () -> Files.exists(record) || started.stream().noneMatch(Process::isAlive));
    assertTrue(Files.exists(record), Files.readString(directory.resolve("log")));
    return new TreeSet<>(List.of(Files.readString(record, UTF_8).split("\0", -1)));
  }

  /** Compares with a direct call. The variables with the prefix are the documented additions. */
  private void assertUntouched(String name, String prefix) throws IOException {
    var unused = start(recorder("direct"));
    Set<String> direct = recordedBy("direct");
    Set<String> changed = recordedBy(name);
    Set<String> lost = new TreeSet<>(direct);
    lost.removeAll(changed);
    changed.removeAll(direct);
    changed.removeIf(variable -> variable.startsWith(prefix));
    assertEquals("lost [], got []", "lost " + lost + ", got " + changed);
  }

  private static String endpoint(EmbeddedBalsa balsa) {
    return "--endpoints=" + String.join(",", balsa.endpoints());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCommandUnderALockGetsTheCallersEnvironment(boolean ownSettings) throws Exception {
    exported.putAll(ownSettings ? OWN_SETTINGS : Map.of());
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      Process lock = start("tools/bin/balsactl", endpoint(balsa), "lock", "l", recorder("locked"));
      assertEquals(0, lock.waitFor(), Files.readString(directory.resolve("log")));
      assertUntouched("locked", "ETCD_LOCK_");
    }
  }

  @Test
  void aCronJobUnderALockFindsTheProgramsInUsrLocalBin() throws Exception {
    exported.put("PATH", "/usr/bin:/bin");
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      var unused = start("tools/bin/balsactl", endpoint(balsa), "lock", "l", recorder("job"));
      assertTrue(recordedBy("job").contains("PATH=/usr/bin:/bin:/usr/local/bin"));
    }
  }

  @Test
  void theCommandOfAWatchGetsTheCallersEnvironment() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
        BalsaClient client = BalsaClient.connect(String.join(",", balsa.endpoints()))) {
      var unusedPut = client.kv().put("k", "v").await();
      var unused =
          start(
              "tools/bin/balsactl", endpoint(balsa), "watch", "--rev=1", "k", "--", recorder("w"));
      assertUntouched("w", "ETCD_WATCH_");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void theServersCommandsForKeysAndBackupsGetTheCallersEnvironment(boolean ownSettings)
      throws Exception {
    exported.putAll(ownSettings ? OWN_SETTINGS : Map.of());
    String clients = Ports.url(Ports.free());
    var unused =
        start(
            "server/bin/balsa",
            "--listen-client-urls=" + clients,
            "--advertise-client-urls=" + clients,
            "--listen-peer-urls=" + Ports.url(Ports.free()),
            "--balsa-encryption-command=" + recorder("key"),
            "--balsa-backup-dir=" + directory.resolve("backups"),
            "--balsa-backup-unencrypted",
            "--balsa-backup-command=" + recorder("backup"));
    assertUntouched("key", "ETCD_");
    assertUntouched("backup", "ETCD_");
  }

  @Test
  void theMembersOfALocalClusterGetTheCallersEnvironment() throws Exception {
    var unused =
        start(
            "tools/bin/local-cluster",
            "--members=1",
            "--port=" + Ports.free(2)[0],
            "--data=" + directory.resolve("data"),
            "--server=" + recorder("member"));
    assertUntouched("member", "ETCD_");
  }
}
