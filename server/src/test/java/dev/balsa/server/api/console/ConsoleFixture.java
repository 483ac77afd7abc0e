package dev.balsa.server.api.console;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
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
    start("balsa-console", "on");
  }

  /** Restarts the server with a flag. */
  final void start(String flag, String value) {
    stop();
    balsa =
        EmbeddedBalsa.builder()
            .listen()
            .breakable()
            .flag("bcrypt-cost", "4")
            .flag(flag, value)
            .start();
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

  final long lease(String key) {
    return balsa.client().kv().get(key).await().orElseThrow().lease();
  }

  final long grant() {
    return balsa.client().leases().grantUnattended(Duration.ofHours(1)).await();
  }

  /** Enables authentication with the users root and ann. The role ann must exist. */
  final void enableUsers() {
    Auth auth = balsa.client().auth();
    for (String user : List.of("root", "ann")) {
      auth.addUser(user, "pw").await();
      auth.grantRole(user, user).await();
    }
    auth.enable().await();
  }

  /** Enables authentication, and gives ann these permissions. */
  final void letAnn(Auth.Access access, KeyRange... ranges) {
    Auth auth = balsa.client().auth();
    auth.addRole("ann").await();
    for (KeyRange range : ranges) {
      auth.allow("ann", new Auth.Grant(access, range)).await();
    }
    enableUsers();
  }

  /** Picks an action for all keys that are shown. */
  final void choose(String action) throws IOException {
    browser.click("summary", "Actions for all keys shown");
    browser.click(".menu button", action);
  }

  final BalsaClient root() {
    return balsa.clientBuilder().user("root", "pw").build();
  }

  final void logIn(String user) throws IOException {
    browser.answer("Log in", "input[name=name]", user, "input[name=password]", "pw");
    browser.see("#person", user);
  }
}
