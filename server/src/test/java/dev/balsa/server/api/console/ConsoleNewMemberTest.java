package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command that the console shows for a new member starts one, in a cluster with a secret. */
@Tag("extended")
@Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
class ConsoleNewMemberTest {

  @RegisterExtension static final BrowserOfTests BROWSERS = new BrowserOfTests();

  private final Browser browser = BROWSERS.get();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theCommandStartsAMemberThatJoins(boolean selfManaging, @TempDir Path folder)
      throws Exception {
    Path secret = Files.writeString(folder.resolve("secret"), "0123456789abcdef".repeat(4));
    int[] ports = Ports.free(2);
    String firstUrl = Ports.url(ports[0]);
    String nextUrl = Ports.url(ports[1]);
    List<String> flags = new ArrayList<>(peerFlags("first", firstUrl));
    flags.add("--balsa-join-secret-file=" + secret);
    flags.add("--initial-cluster-token=production");
    flags.addAll(
        selfManaging
            ? List.of("--balsa-join=127.0.0.1:" + ports[0], "--balsa-voters=1")
            : List.of("--initial-cluster=first=" + firstUrl));
    try (BalsaServer first = start(folder.resolve("first"), flags)) {
      String page = "http://127.0.0.1:" + first.clientPort() + "/console/#/cluster";
      browser.open(page);
      browser.click("button", "Add a member");
      if (!selfManaging) {
        browser.answer("Add", "input[name=name]", "next", "input[name=url]", nextUrl);
      }
      String command = browser.see("dialog pre", "--balsa-join-secret-file secret");
      browser.click("dialog button", "Close");
      List<String> words = new ArrayList<>(List.of(command.split("[\\s\\\\]+", -1)));
      assertEquals("balsa", words.removeFirst());
      words.set(words.indexOf("secret"), secret.toString());
      if (selfManaging) {
        words.addAll(peerFlags("next", nextUrl)); // on a machine of its own, the defaults do
      }
      try (BalsaServer _ = start(folder.resolve("next"), words)) {
        browser.see(".member:has(.learner, .observer) h2", "next");
      }
    }
  }

  private static List<String> peerFlags(String name, String url) {
    return List.of(
        "--name=" + name, "--listen-peer-urls=" + url, "--initial-advertise-peer-urls=" + url);
  }

  private static BalsaServer start(Path data, List<String> flags) throws IOException {
    return BalsaServer.start(SingleServer.parse(data, flags.toArray(String[]::new)));
  }
}
