package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Gives each key of the config file each empty value. Where etcd 3.7, which must be on the PATH,
 * starts with such a file, Balsa must accept it. Findings go into {@link FormsOfFilesTest}.
 */
@Tag("extended")
@Needs({Program.ETCD, Program.IP, Program.UNSHARE})
class EtcdFileKeysTest {

  private static final String SECURITY =
      "cert-file key-file client-cert-file client-key-file client-cert-auth trusted-ca-file"
          + " auto-tls allowed-cn allowed-hostname skip-client-san-verification";

  /** The keys that are no flags, by the text around them. */
  private static final Map<String, String> SECTIONS =
      Map.of(
          "client-transport-security: {%s}", SECURITY,
          "peer-transport-security: {%s}", SECURITY,
          "socket-options: {%s}", "reuse-port reuse-address",
          "discovery-config: {%s}", "token",
          "discovery-config: {client: {%s}}",
              "endpoints request-timeout dial-timeout keepalive-time keepalive-timeout"
                  + " max-request-bytes max-recv-bytes",
          "discovery-config: {client: {secure: {%s}}}",
              "cert key cacert server-name insecure-transport insecure-skip-tls-verify",
          "discovery-config: {client: {auth: {%s}}}", "username password token");

  @TempDir private Path directory;

  @Test
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void everyEmptyValueWithWhichEtcdStartsIsAccepted() throws IOException {
    assumeTrue(printed("--version").contains("etcd Version: 3.7"), "needs etcd 3.7");
    TreeSet<String> lines = new TreeSet<>();
    Pattern.compile("(?m)^ +--([a-z0-9-]+)")
        .matcher(printed("--help"))
        .results()
        .forEach(flag -> lines.add(flag.group(1) + ": %s"));
    SECTIONS.forEach(
        (around, keys) ->
            List.of(keys.split(" ")).forEach(key -> lines.add(around.formatted(key + ": %s"))));
    assertTrue(lines.size() > 100, lines.toString());
    List<String> refused = new ArrayList<>();
    for (String line : lines) {
      for (String empty : List.of("''", "0", "[]", "false", "~")) {
        Path scratch = Files.createTempDirectory(directory, "");
        Path file = Files.writeString(scratch.resolve("etcd.yaml"), line.formatted(empty));
        try {
          CommandLine.parse(List.of("--config-file=" + file), Map.of());
        } catch (ConfigException e) {
          if (etcdStarts(file) && !etcdIgnores(line, scratch)) {
            refused.add(line.formatted(empty) + ": " + e.getMessage());
          }
        }
      }
    }
    assertEquals("", String.join("\n", refused));
  }

  /** etcd reads some flags only in sections, and takes anything for them elsewhere. */
  private static boolean etcdIgnores(String line, Path scratch) throws IOException {
    return etcdStarts(Files.writeString(scratch.resolve("odd.yaml"), line.formatted("[{a: b}]")));
  }

  private static String printed(String flag) throws IOException {
    Process etcd =
        new ProcessBuilder(Program.ETCD.path().toString(), flag).redirectErrorStream(true).start();
    return new String(etcd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  /** Starts it in a network namespace, because it listens on its default ports. */
  private static boolean etcdStarts(Path file) throws IOException {
    Process etcd =
        new ProcessBuilder(
                Program.UNSHARE.path().toString(),
                "-rn",
                "sh",
                "-c",
                "\"$0\" link set lo up && exec \"$1\" --config-file \"$2\"",
                Program.IP.path().toString(),
                Program.ETCD.path().toString(),
                file.toString())
            .directory(Files.createTempDirectory(file.getParent(), "").toFile())
            .redirectErrorStream(true)
            .start();
    CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS)
        .execute(etcd.toHandle()::destroyForcibly);
    try (BufferedReader log = etcd.inputReader(StandardCharsets.UTF_8)) {
      return log.lines().anyMatch(line -> line.contains("ready to serve client requests"));
    } finally {
      etcd.destroyForcibly().onExit().join();
    }
  }
}
