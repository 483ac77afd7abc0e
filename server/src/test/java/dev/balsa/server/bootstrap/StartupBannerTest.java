package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupBannerTest {

  private static final Optional<String> TERMINAL = Optional.of("bin/balsactl");

  @Test
  void aTerminalShowsTheAddressAndTheNextCommand() {
    StartupBanner welcome =
        StartupBanner.of(config("--data-dir=/srv/data"), TERMINAL).orElseThrow();
    assertTrue(welcome.beginning().endsWith("member \"default\", with its data in /srv/data\n"));
    String ready = welcome.ready(List.of("http://127.0.0.1:2379"));
    assertTrue(ready.contains("Balsa is running. Clients reach it at http://127.0.0.1:2379\n"));
    assertTrue(ready.contains("\n  bin/balsactl put greeting hello\n"), ready);
  }

  @Test
  void theCommandNamesWhatItNeedsToReachTheServer() {
    StartupBanner open = StartupBanner.of(config(), TERMINAL).orElseThrow();
    assertTrue(
        open.ready(List.of("http://10.0.0.1:80"))
            .contains("balsactl --endpoints=http://10.0.0.1:80 put "));
    StartupBanner strict = StartupBanner.of(config("--client-cert-auth"), TERMINAL).orElseThrow();
    assertTrue(
        strict
            .ready(List.of("https://a:1"))
            .contains(" --cacert=CA.pem --cert=CLIENT.pem --key=CLIENT.key put "));
  }

  @Test
  void aPipeOrAnExplicitFormatGetsOnlyTheLog() {
    assertEquals(Optional.empty(), StartupBanner.of(config(), Optional.empty()));
    for (String asked :
        List.of("--log-format=json", "--log-format=console", "--log-outputs=/var/log/balsa")) {
      assertFalse(StartupBanner.of(config(asked), TERMINAL).isPresent(), asked);
    }
    BalsaConfig fromVariable =
        CommandLine.parse(List.of(), Map.of("ETCD_LOG_FORMAT", "json")).config();
    assertFalse(StartupBanner.of(fromVariable, TERMINAL).isPresent());
  }

  @Test
  void theCommandIsAsShortAsItWorksFromHere(@TempDir Path root) throws IOException {
    Path tools = Files.createDirectories(root.resolve("tools/bin"));
    Path ctl = Files.createFile(tools.resolve("balsactl"));
    String server = root.resolve("server/bin/balsa").toString();
    assertEquals("balsactl", StartupBanner.command(server, ""));
    assertTrue(ctl.toFile().setExecutable(true));
    assertEquals(ctl.toString(), StartupBanner.command(server, ""));
    assertEquals(ctl.toString(), StartupBanner.command(tools.resolve("balsa").toString(), "/bin"));
    assertEquals("balsactl", StartupBanner.command(server, "/bin:" + tools));
  }

  private static BalsaConfig config(String... flags) {
    return CommandLine.parse(List.of(flags), Map.of()).config();
  }
}
