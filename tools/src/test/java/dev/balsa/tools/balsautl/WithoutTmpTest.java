package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Tls;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.ChildJvm;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.tools.output.LibraryMessages;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.handler.ssl.OpenSsl;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Server, tools and embedded servers work when {@code /tmp} is unusable, with TLS and with their
 * native libraries.
 */
@Needs({Program.MOUNT, Program.UNSHARE})
class WithoutTmpTest {

  /** The build creates it before these tests. */
  private static final Path SERVER = Path.of("../server/bin/balsa").toAbsolutePath().normalize();

  /** The machine's root directory without one folder, read-only. */
  private static final String WITHOUT =
      """
      mount -t tmpfs root /mnt
      for each in /*; do
        case $each in
          /tmp | /mnt) ;;
          *) if [ -L "$each" ]; then cp -P "$each" /mnt/; elif [ -d "$each" ]; then
               mkdir "/mnt$each" && mount --rbind "$each" "/mnt$each"; fi ;;
        esac
      done
      mount -o remount,ro /mnt
      exec chroot /mnt sh -c 'cd "$1" && shift && exec "$@"' sh "$PWD" "$@"
      """;

  private static final String QUIET = "-Dslf4j.internal.verbosity=ERROR";

  /**
   * The options that tools/bin/balsactl adds; that script does not exist yet when these tests run.
   */
  private static final String AS_LAUNCHED =
      " -Djava.io.tmpdir=/dev/shm -Djava.library.path="
          + SERVER.resolveSibling("../target/launch/native").normalize();

  private Path directory;

  @BeforeEach
  void makeRoom() throws Exception {
    Path here = Path.of("").toAbsolutePath();
    assumeTrue(!here.startsWith("/tmp"), "the build itself is in /tmp");
    assumeTrue(output("true").isEmpty(), "nobody may mount here");
    directory = Files.createTempDirectory(here.resolve("target"), "without");
    makeCertificate();
  }

  private void makeCertificate() throws Exception {
    String store = directory.resolve("own.p12").toString();
    String keytool = ChildJvm.tool("keytool");
    Process process =
        new ProcessBuilder(
                List.of(
                    (keytool
                            + " -genkeypair -alias own -keyalg EC -dname CN=own -ext"
                            + " san=ip:127.0.0.1 -storepass changeit -keystore "
                            + store)
                        .split(" ")))
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    char[] password = "changeit".toCharArray();
    KeyStore keys = KeyStore.getInstance(new File(store), password);
    write("own.pem", "CERTIFICATE", keys.getCertificate("own").getEncoded());
    write("own.key", "PRIVATE KEY", keys.getKey("own", password).getEncoded());
  }

  private void write(String file, String label, byte[] content) throws IOException {
    Files.writeString(
        directory.resolve(file),
        "-----BEGIN %s-----%n%s%n-----END %s-----%n"
            .formatted(label, Base64.getMimeEncoder().encodeToString(content), label));
  }

  @AfterEach
  void clean() throws IOException {
    if (directory != null) {
      Scratch.delete(directory);
    }
  }

  /** The output of a command with its own mounts. */
  private static String output(String mounts, String... command) throws Exception {
    Process process =
        new ProcessBuilder(
                Stream.concat(
                        Stream.of(
                            "unshare", "--map-root-user", "--mount", "sh", "-ec", mounts, "sh"),
                        Stream.of(command))
                    .toList())
            .redirectErrorStream(true)
            .start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(1, TimeUnit.MINUTES));
    return process.exitValue() == 0 ? output : process.exitValue() + " " + output;
  }

  /** Only the programs: other clients in tests have their own native network libraries. */
  private static String classPath() {
    return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
        .filter(entry -> !entry.contains("/io/netty/") && !entry.contains("/grpc-netty/"))
        .collect(Collectors.joining(File.pathSeparator));
  }

  private static String[] java(String options, String main, String... arguments) {
    return ChildJvm.quick("-XX:+UseSerialGC", "-Xlog:disable", "--enable-native-access=ALL-UNNAMED")
        .options(List.of(options.split(" ")))
        .classPath(classPath())
        .command(main, (Object[]) arguments)
        .toArray(String[]::new);
  }

  /** An application with an embedded server, followed by an operator's work on its data. */
  static final class Application {
    private Application() {}

    public static void main(String[] arguments) throws IOException {
      LibraryMessages.configure(); // as each command does
      Path data = Path.of(arguments[0], "data");
      try (EmbeddedBalsa balsa =
              EmbeddedBalsa.builder()
                  .directory(data)
                  .listen()
                  .flag("cert-file", arguments[0] + "/own.pem")
                  .flag("key-file", arguments[0] + "/own.key")
                  .start();
          BalsaClient client =
              BalsaClient.builder()
                  .endpoints(balsa.endpoints().get(0))
                  .tls(Tls.trusting(Path.of(arguments[0], "own.pem")))
                  .build()) {
        client.kv().put("greeting", "hello").await();
        try (OutputStream backup = Files.newOutputStream(data.resolveSibling("backup.db"))) {
          client.maintenance().snapshot(backup).await();
        }
      }
      require(Epoll.isAvailable() && OpenSsl.isAvailable(), "a native library is missing");
      tool("check", data.toString());
      tool("hashkv", data.toString());
      tool(
          "snapshot",
          "restore",
          data.resolveSibling("backup.db").toString(),
          "--data-dir=" + data.resolveSibling("restored"),
          "--balsa-encryption-key-file="
              + Files.writeString(data.resolveSibling("key"), "0".repeat(64)));
      System.exit(0);
    }

    private static void tool(String... words) {
      require(BalsaUtl.commandLine().execute(words) == 0, "balsautl failed: " + words[0]);
    }

    private static void require(boolean fulfilled, String error) {
      if (!fulfilled) {
        System.out.println(error);
        System.exit(1);
      }
    }
  }

  /** The ways in which it can be unusable, with the corresponding mounts. */
  private static final Map<String, String> WAYS =
      Map.of(
          "forbids to run files", "mount -t tmpfs -o noexec t /tmp; exec \"$@\"",
          "is read-only", "mount -t tmpfs -o ro t /tmp; exec \"$@\"",
          "is missing", WITHOUT);

  @Test
  @Tag("extended")
  void anApplicationWithAServerAndTheToolsWork() throws Exception {
    for (String way : WAYS.keySet()) {
      System.out.println("/tmp " + way);
      String output =
          output(WAYS.get(way), java(QUIET, Application.class.getName(), directory.toString()));
      assertTrue(output.startsWith("log, ok"), output);
      // The output of check, hashkv and restore, and one warning, without the server's own log.
      assertTrue(output.contains("\nwarning: the encryption key file is world-readable"), output);
      assertEquals(6, output.lines().count(), output);
      Scratch.delete(directory.resolve("data"));
      Scratch.delete(directory.resolve("restored"));
    }
  }

  /** The server uses a Unix domain socket, so it needs no free port. */
  @Test
  @Tag("extended")
  void theLaunchedServerIsReachedWhereItIsMissing() throws Exception {
    String script =
        """
        mkfifo log
        exec 3<>log
        "$1" --data-dir=data --auto-tls --listen-client-urls=unixs://client.sock \\
          --advertise-client-urls=unixs://client.sock --listen-peer-urls=unix://peer.sock \\
          --initial-advertise-peer-urls=unix://peer.sock --initial-cluster=default=unix://peer.sock \\
          --log-format=console >log 2>&1 3<&- &
        server=$!
        trap 'kill $server; wait $server || :' EXIT
        shift
        grep -m1 -o 'ready to serve client requests' <&3
        "$@"
        """;
    String[] put =
        java(
            QUIET + AS_LAUNCHED,
            "dev.balsa.tools.balsactl.BalsaCtl",
            "--endpoints=unixs://client.sock",
            "--cacert=data/fixtures/client/cert.pem",
            "--command-timeout=60s",
            "put",
            "greeting",
            "hello");
    String[] command =
        Stream.concat(
                Stream.of(
                    "sh", "-ec", "cd '" + directory + "'\n" + script, "sh", SERVER.toString()),
                Stream.of(put))
            .toArray(String[]::new);
    assertEquals("ready to serve client requests\nOK\n", output(WITHOUT, command));
  }
}
