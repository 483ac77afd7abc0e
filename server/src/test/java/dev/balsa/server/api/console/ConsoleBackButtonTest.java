package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Pages that the browser has kept alive. The browser of the other tests keeps none. */
@Tag("extended")
@Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
class ConsoleBackButtonTest {

  @Test
  void backShowsNothingOfAUserWhoHasLoggedOut() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().flag("bcrypt-cost", "4").start();
        Browser browser = Browser.startWithBackForwardCache()) {
      balsa.client().kv().put("a", "classified").await();
      Auth auth = balsa.client().auth();
      auth.addUser("root", "pw").await();
      auth.grantRole("root", "root").await();
      auth.enable().await();
      String member = balsa.endpoints().get(0);
      browser.open(member + "/console/#/history");
      browser.answer("Log in", "input[name=name]", "root", "input[name=password]", "pw");
      browser.see("#person", "root");
      browser.see("main", "classified");

      browser.run("window.kept = true");
      browser.open(member + "/version");
      browser.back();
      assertTrue(
          browser.run("return !!window.kept").getAsBoolean(), "the same user keeps the page");

      browser.open(member + "/version");
      browser.open(member + "/console/#/cluster");
      browser.click("#person button", "root");
      browser.see("dialog", "This tab has forgotten your token");
      browser.back();
      browser.back();
      browser.see("dialog", "Log in");
      browser.see("main h1", "History");
      assertEquals(0, browser.count("body", "classified"));
    }
  }
}
