package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Reply;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the pages show is true, and ends with the user's permission, in a real browser. */
@Tag("extended")
class ConsoleViewsTest extends ConsoleFixture {

  @ParameterizedTest
  @CsvSource({"simple, live?at=a/", "jwt, live?at=a/", "simple, keys?at=a/&key=a/key"})
  void aDeletedUserGetsNoMoreValuesAndIsAskedToLogIn(String tokens, String page, @TempDir Path keys)
      throws Exception {
    Path secret = Files.writeString(keys.resolve("secret"), "s".repeat(32));
    start("auth-token", tokens.replace("jwt", "jwt,sign-method=HS256,priv-key=" + secret));
    letAnnRead("a/");
    open(page);
    logIn("ann");
    browser.see("main", page.startsWith("live") ? "Waiting for changes" : "does not exist");
    try (BalsaClient root = root()) {
      root.kv().put("a/key", "permitted").await();
      browser.see("main", "permitted");
      root.auth().deleteUser("ann").await();
      root.kv().put("a/key", "forbidden").await();
    }
    browser.see("dialog h2", "Log in");
    assertEquals(0, browser.count("main", "forbidden"));
    logIn("root");
    browser.see("main", page.startsWith("live") ? "Waiting for changes" : "forbidden");
  }

  @Test
  void followsAnAddressThatChangesWhileTheFirstPageLoads() throws Exception {
    String script =
        """
        if (location.hash.endsWith('early')) {
          const race = Promise.race.bind(Promise); // the wait for the first page
          Promise.race = promises => { location.hash = '#/live'; return race(promises); };
        }""";
    browser.devTools("Page.addScriptToEvaluateOnNewDocument", Map.of("source", script));
    open("keys?at=early");
    browser.see("main", "Waiting for changes");
  }

  @Test
  void liveAsksForALogInInsteadOfShowingAnError() throws Exception {
    letAnnRead("a/");
    open("live?at=a/");
    browser.see("dialog h2", "Log in");
    browser.click("dialog button", "Cancel");
    browser.see("main h3", "Log in to see this");
    browser.click("main button", "Log in");
    logIn("ann");
    browser.see("Waiting for changes");
  }

  @Test
  void liveAsksForALogInWhenAuthenticationIsEnabled() throws Exception {
    open("live?at=a/");
    browser.see("Waiting for changes");
    letAnnRead("a/");
    logIn("ann");
    browser.see("Waiting for changes");
    try (BalsaClient root = root()) {
      root.kv().put("a/key", "later").await();
    }
    browser.see(".change", "later");
  }

  @Test
  void theFieldsShowTheFiltersThatAreInForce() throws Exception {
    for (String page : List.of("live", "history", "keys")) {
      open(page + "?at=a/&has=x");
      browser.click("input[type=search]", "");
      open(page + "?at=b/");
      browser.until("the fields of " + page + " show other filters", () -> filters().equals("b/"));
    }
  }

  private String filters() {
    try {
      return browser
          .run(
              "return [...document.querySelectorAll('input[type=search], [aria-label^=Filter]')]"
                  + ".map(field => field.value).join('')")
          .getAsString();
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  @Test
  void liveCountsAllChangesWhileItIsPaused() throws Exception {
    open("live");
    browser.see("Waiting for changes");
    browser.click("button", "Pause");
    IntStream.range(0, 600)
        .mapToObj(i -> balsa.client().kv().put("key" + i, ""))
        .toList()
        .forEach(Reply::await);
    browser.see("600 new changes");
    browser.click("button", "Resume");
    browser.see("600 changes. The latest 500 are listed.");
  }

  @Test
  void searchResultsFollowChanges() throws Exception {
    balsa.client().kv().put("a/old-shop", "").await();
    balsa.client().kv().put("a/other-shop", "").await();
    open("keys?at=shop");
    browser.see(".found .row", "old-shop");
    balsa.client().kv().delete("a/old-shop").await();
    balsa.client().kv().put("a/new-shop", "").await();
    browser.see(".found .row", "new-shop");
    assertEquals(0, browser.count(".found .row", "old-shop"));
  }

  @Test
  void aUserWhoMayReadOnePrefixSearchesThatPrefix() throws Exception {
    balsa.client().kv().put("a/shop", "").await();
    balsa.client().kv().put("b/shop", "").await();
    letAnnRead("a/");
    open("keys?at=a/sh");
    logIn("ann");
    browser.see(".summary", "1 key under a/sh");
    browser.miss("Searching…");
    browser.type("input[type=search]", "shop");
    browser.see(".found .row", "a/shop");
    assertEquals(0, browser.count(".row", "b/shop"));
  }

  @Test
  void textThatIsCutInsideACharacterStaysText() throws Exception {
    balsa.client().kv().put("a", "x" + "ü".repeat(3000)).await();
    open("history");
    String preview = browser.see(".preview", "x");
    assertFalse(preview.contains("\\x"), preview);
    open("keys?key=a");
    browser.see(".choice", "Text");
  }

  @Test
  void aRefusedSnapshotSaysWhy() throws Exception {
    letAnnRead("");
    try (BalsaClient root = root()) {
      root.auth().grantRole("ann", "root").await();
      open("cluster");
      logIn("ann");
      browser.click("button", "napshot");
      root.auth().revokeRole("ann", "root").await();
    }
    browser.click("dialog button", "Download");
    browser.see("dialog", "permission denied");
  }

  @Test
  void liveKeepsAMatchOfItsFilterBehindManyOtherChanges() throws Exception {
    open("live?has=rare");
    browser.see("Waiting for changes");
    balsa.client().kv().put("rare", "").await();
    IntStream.range(0, 600)
        .mapToObj(i -> balsa.client().kv().put("key" + i, ""))
        .toList()
        .forEach(Reply::await);
    browser.see("601 changes");
    browser.click("button", "Pause");
    browser.see(".change", "rare");
    browser.type("[aria-label='Filter by text']", "key599");
    browser.see(".change", "key599");
  }

  @Test
  void aSearchIgnoresCaseAndLooksBesideALevelThatALinkShowsAlone() throws Exception {
    for (String key : List.of("a/Ärger", "users/1", "/app/users/2")) {
      balsa.client().kv().put(key, "").await();
    }
    open("keys?at=users/");
    choose("Export");
    browser.see("#toasts", "1 key exported");
    browser.type("input[type=search]", "ärger");
    browser.see(".found .row", "a/Ärger");
    browser.type("input[type=search]", "users/");
    browser.see(".summary", "1 key under users/");
    browser.see(".found .row", "/app/users/");
  }

  @Test
  void aMomentThatIsNotFoundNeverShowsThePresent() throws Exception {
    balsa.client().kv().put("today", "").await();
    open("keys");
    browser.see(".row", "today");
    browser.type(".moment input", "soon" + Browser.ENTER);
    browser.see("[role=alert]", "write 10m, 09:30");
    open("keys?at=to&key=today&then=soon");
    browser.see(".keys.looks [role=alert]", "write 10m, 09:30");
    assertEquals(0, browser.count(".row, .writes", ""));
    browser.click("a", "Back to now");
    balsa.client().kv().put("tomorrow", "").await();
    browser.see(".summary", "2 keys under to");
  }

  @Test
  void aHistoryStaysAsItIsAndSaysWhatHasBecomeOfItsKey() throws Exception {
    balsa.client().kv().put("a", "1").await();
    open("keys?key=a&tab=history");
    browser.see(".versions", "created");
    browser.run("window.list = document.querySelector('.versions')");
    balsa.client().kv().put("a", "2").await();
    browser.see(".note", "has a newer version");
    balsa.client().kv().delete("a").await();
    browser.see(".note", "has been deleted");
    assertTrue(browser.run("return window.list.isConnected").getAsBoolean());
    browser.click(".note button", "Refresh");
    browser.see(".versions", "deleted");
  }

  @Test
  void namesThatDifferInTheirSpacesLookDifferent() throws Exception {
    for (String key : List.of("a b", "a  b", "a b ", " a b", "a\u00a0b")) {
      balsa.client().kv().put(key, "").await();
    }
    open("keys");
    browser.see(".summary", "5 keys");
    String looks =
        "return new Set([...document.querySelectorAll('.row .key')].map(key =>"
            + " [key, ...key.children].map(each => each.offsetLeft + '+' + each.offsetWidth).join())).size";
    Eventually.equal(5, () -> browser.run(looks).getAsInt());
  }

  @Test
  void theLeasesClaimNoOrderThatOnlyTheLeaderKnows() throws Exception {
    var unused = grant();
    open("leases");
    assertEquals("1 lease.", browser.see("header p", "1 lease"));
  }

  private void letAnnRead(String prefix) {
    letAnn(Auth.Access.READ, KeyRange.prefix(prefix));
  }
}
