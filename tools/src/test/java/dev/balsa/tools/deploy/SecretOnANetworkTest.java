package dev.balsa.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.tools.manual.Tutorial;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The README's three machines, as network namespaces. Needs permission to create those. */
@Tag("extended")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs network namespaces")
@Needs({
  Program.CURL,
  Program.ETCDCTL,
  Program.IP,
  Program.MOUNT,
  Program.OPENSSL,
  Program.TCPDUMP,
  Program.UNSHARE
})
class SecretOnANetworkTest {

  private static final List<String> ISOLATED =
      List.of("unshare", "--net", "--mount", "--pid", "--kill-child", "--mount-proc", "sh", "-c");

  private static List<String> isolated(String... scriptAndArguments) {
    List<String> command = new ArrayList<>(ISOLATED);
    command.addAll(List.of(scriptAndArguments));
    return command;
  }

  private static String run(String name, Path directory) throws Exception {
    String script;
    try (InputStream in = SecretOnANetworkTest.class.getResourceAsStream(name)) {
      script = new String(in.readAllBytes(), UTF_8);
    }
    Path output = directory.resolve("output");
    ProcessBuilder builder =
        new ProcessBuilder(isolated(script, "sh", Path.of("..").toRealPath().toString()))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile());
    builder.environment().keySet().retainAll(List.of("PATH", "JAVA_HOME"));
    Process process = builder.start();
    try {
      assertTrue(process.waitFor(8, TimeUnit.MINUTES), Files.readString(output));
      assertEquals(0, process.exitValue(), Files.readString(output));
      return Files.readString(output);
    } finally {
      process.destroyForcibly();
    }
  }

  @Test
  @Timeout(600)
  void onlyHoldersOfTheSecretAreServedAndNoValueCrossesTheNetworkReadably(@TempDir Path directory)
      throws Exception {
    Tutorial.assumeAllowed(isolated("ip link add br0 type bridge"));
    String output = run("secret-on-a-network.sh", directory);
    System.out.println(output);

    List<String> expected =
        new ArrayList<>(
            List.of(
                "no protection: refused .*openssl rand -hex 32.*--balsa-join-secret-file secret.*",
                "the secret: served OK.*",
                "the gateway: served .*stored-value.*",
                "etcdctl: served greeting stored-value.*",
                "loopback: served greeting stored-value.*",
                "another user: refused.*",
                "another user's browser: served .*ETCDCTL_SECRET.*",
                "another user reads the file: refused.*",
                "probe: served.*",
                "no secret: refused.*",
                "another secret: refused .*another join secret.*",
                "client port, own certificate: served.*",
                "peer port, own certificate: refused.*",
                "captured values: 0",
                "leaked secrets: 0"));
    for (String caller : List.of("plain", "no certificate", "foreign certificate")) {
      expected.addAll(
          List.of("2379, " + caller + ": refused.*", "2380, " + caller + ": refused.*"));
    }
    for (String line : expected) {
      assertTrue(output.lines().anyMatch(each -> each.matches(line)), line + " in\n" + output);
    }
    assertFalse(output.contains("has left files"), output);
  }

  @Test
  @Timeout(600)
  void noTlsFlagLetsInAnotherMachineOrAnotherUser(@TempDir Path directory) throws Exception {
    Tutorial.assumeAllowed(isolated("ip link add br0 type bridge && setpriv --reuid 65534 true"));
    String output = run("secret-with-tls-flags.sh", directory);
    System.out.println(output);

    assertFalse(output.contains("SERVED"), output);
    assertEquals(16, output.lines().filter(line -> line.endsWith(": refused")).count(), output);
    assertEquals(
        8, output.lines().filter(line -> line.matches("both-.*started.*")).count(), output);
    for (String line :
        List.of("both-0: started; probe: ok", "open http://10.0.0.1", "open http://127.0.0.1")) {
      assertTrue(output.contains(line), output);
    }
  }

  @Test
  @Timeout(600)
  @Needs({Program.FAKETIME, Program.NFT})
  void natWrongClocksAndChangedAddressesBreakNothing(@TempDir Path directory) throws Exception {
    Tutorial.assumeAllowed(isolated("ip link add br0 type bridge && nft add table ip nat"));
    String output = run("secret-on-an-odd-network.sh", directory);
    System.out.println(output);

    assertEquals(15, output.lines().filter(line -> line.endsWith(": served")).count(), output);
    assertTrue(output.contains("the first write: hello"), output);
  }
}
