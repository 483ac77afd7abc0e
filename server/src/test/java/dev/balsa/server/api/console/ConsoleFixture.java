package dev.balsa.server.api.console;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A new server for each test, and a browser that all tests share. */
@Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
abstract class ConsoleFixture {

  @RegisterExtension static final BrowserOfTests BROWSERS = new BrowserOfTests();

  final Browser browser = BROWSERS.get();
  EmbeddedBalsa balsa;

  @BeforeEach
  void start() {
    start("bcrypt-cost", "4");
  }

  /** Restarts the server with a flag. */
  final void start(String flag, String value) {
    stop();
    balsa = EmbeddedBalsa.builder().listen().breakable().flag(flag, value).start();
  }

  @AfterEach
  void stop() {
    if (balsa != null) {
      balsa.close();
    }
  }

  final void open(String page) throws IOException {
    browser.open(balsa.endpoints().get(0) + "/console/#/" + page);
  }

  final String value(String key) {
    return balsa.client().kv().get(key).await().orElseThrow().valueText();
  }
}
