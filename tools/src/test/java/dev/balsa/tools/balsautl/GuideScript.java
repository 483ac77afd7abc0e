package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Runs the commands of a page in bash, with the programs that it calls. */
record GuideScript(Path directory, long timeoutSeconds) {

  /** The build creates it and its class archive before these tests. */
  private static final Path SERVER = Path.of("../server/bin/balsa");

  private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");

  /** The blocks of commands on a page, in order. */
  static List<String> blocks(Path page) throws IOException {
    String text = Files.readString(page, StandardCharsets.UTF_8);
    return BLOCK.matcher(text).results().map((MatchResult block) -> block.group(1)).toList();
  }

  /** Runs commands that must succeed, and returns what they print. */
  String run(String script) throws IOException, InterruptedException {
    int clientPort = Ports.free();
    int peerPort = Ports.free();
    programs();
    Path file = directory.resolve("guide.sh");
    Files.writeString(
        file, script.replace(":2379", ":" + clientPort).replace(":2380", ":" + peerPort));
    Path output = directory.resolve("output.txt");
    ProcessBuilder builder =
        new ProcessBuilder("bash", file.toString())
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    Map<String, String> environment = builder.environment();
    environment.put("CLIENTS", "127.0.0.1:" + clientPort);
    environment.put("PEERS", "127.0.0.1:" + peerPort);
    environment.put("ETCDCTL_API", "3");
    environment.put("REAL_PATH", environment.get("PATH"));
    environment.put(
        "PATH", directory.resolve("bin") + File.pathSeparator + environment.get("PATH"));
    Process guide = builder.start();
    boolean ended;
    try {
      ended = guide.waitFor(timeoutSeconds, TimeUnit.SECONDS);
    } finally {
      guide.descendants().forEach(ProcessHandle::destroyForcibly);
      guide.destroyForcibly();
    }
    String printed = Files.readString(output);
    assertTrue(ended, () -> "it takes too long:\n" + printed);
    assertEquals(0, guide.exitValue(), printed);
    return printed;
  }

  /** Creates the programs that the guide calls, with default addresses and long timeouts. */
  private void programs() throws IOException {
    String java =
        "exec "
            + Path.of(System.getProperty("java.home"), "bin", "java")
            + " -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '"
            + System.getProperty("java.class.path")
            + "' ";
    String addresses =
        """
        case "$*" in *--listen-client-urls*) ;; *)
          export ETCD_LISTEN_CLIENT_URLS=http://$CLIENTS ETCD_ADVERTISE_CLIENT_URLS=http://$CLIENTS
          export ETCD_LISTEN_PEER_URLS=http://$PEERS;;
        esac
        """;
    program("balsa", addresses + "exec " + SERVER.toRealPath() + " \"$@\" 2>>balsa.log\n");
    program("balsautl", java + BalsaUtl.class.getName() + " \"$@\"\n");
    program(
        "balsactl",
        "export ETCDCTL_COMMAND_TIMEOUT=60s ETCDCTL_DIAL_TIMEOUT=60s ETCDCTL_ENDPOINTS=$CLIENTS\n"
            + java
            + "dev.balsa.tools.balsactl.BalsaCtl \"$@\"\n");
    program("etcd", addresses + "PATH=$REAL_PATH exec etcd \"$@\" >>etcd.log 2>&1\n");
    program(
        "etcdctl",
        """
        PATH=$REAL_PATH
        case "$*" in
          "snapshot restore"*) exec etcdctl "$@" 2>>etcd.log;;
          *--endpoints*) ;;
          *) set -- --endpoints $CLIENTS "$@";;
        esac
        exec etcdctl --dial-timeout=60s --command-timeout=60s "$@"
        """);
  }

  private void program(String name, String text) throws IOException {
    Path bin = Files.createDirectories(directory.resolve("bin"));
    Path program = Files.writeString(bin.resolve(name), "#!/bin/bash\n" + text);
    assertTrue(program.toFile().setExecutable(true));
  }
}
