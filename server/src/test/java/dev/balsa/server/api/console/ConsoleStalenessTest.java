package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Reply;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.cluster.Relay;
import java.net.URI;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A page is up to date, or says that it is not, in a real browser. */
@Tag("extended")
class ConsoleStalenessTest extends ConsoleFixture {

  private static final String STALE = "This page may be out of date";

  private Relay relay() {
    return new Relay(port());
  }

  private int port() {
    return URI.create(balsa.endpoints().get(0)).getPort();
  }

  private static String address(Relay relay, String page) {
    return "http://127.0.0.1:" + relay.port() + "/console/#/" + page;
  }

  @ParameterizedTest
  @CsvSource({
    "keys, No keys yet",
    "keys?key=a, does not exist",
    "history, No changes yet",
    "live, Waiting for changes",
    "cluster, One member",
    "load, in the last",
    "leases, No leases",
    "locks, No locks",
    "jobs, No jobs",
    "access, No users yet"
  })
  void everyPageSaysWhileItsMemberIsAway(String page, String content) throws Exception {
    try (Relay relay = relay()) {
      browser.open(address(relay, page));
      browser.see("main", content);
      relay.cut();
      browser.see("#stale", STALE + ": this member does not answer");
      relay.restore();
      browser.miss(STALE);
      browser.see("main", content);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "keys?key=a&tab=history, keys?key=a&tab=history&rev=2, .difference, first",
    "keys, keys?then=2, .summary, 1 key",
    "keys?then=2, keys?then=2&at=a, .summary, 1 key under a",
    "keys?key=a, keys, .recent, second",
    "keys, live, main, Waiting for changes",
    "keys, locks, main, No locks"
  })
  void whatIsOpenedInAnOutageAppearsAfterIt(String before, String opened, String part, String text)
      throws Exception {
    balsa.client().kv().put("a", "first").await();
    balsa.client().kv().put("a", "second").await();
    try (Relay relay = relay()) {
      browser.open(address(relay, before));
      browser.see(".row", "a");
      relay.cut();
      browser.open(address(relay, opened));
      browser.see("#state", "unreachable");
      relay.restore();
      browser.see(part, text);
      browser.miss("does not answer");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aMemberThatHasStoppedOrHangsIsNotShownAsTheLeader(boolean hangs) throws Exception {
    try (Relay relay = relay()) {
      browser.open(address(relay, "cluster"));
      browser.see(".member", "leader");
      if (hangs) {
        relay.hold();
      } else {
        balsa.close();
      }
      browser.see("main", "This member does not answer");
      browser.see("#state", "unreachable");
      browser.miss("leader");
    }
  }

  @Test
  void aPageThatIsOpenedWhileItsMemberHangsSaysSo() throws Exception {
    try (Relay relay = relay()) {
      browser.open(address(relay, "keys"));
      browser.see("No keys yet");
      relay.hold();
      browser.open(address(relay, "leases"));
      browser.see("main", "This member does not answer");
    }
  }

  @Test
  void aKeyCatchesUpAfterAFirewallHasForgottenItsConnections() throws Exception {
    try (Relay relay = relay()) {
      browser.open(address(relay, "keys?key=a"));
      browser.see("does not exist");
      balsa.client().kv().put("a", "before").await();
      browser.see(".chips", "changed at 2, ");
      relay.forgetConnections();
      balsa.client().kv().put("a", "after").await();
      browser.see("#stale", STALE);
      browser.see("pre.value", "after");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "keys, 1 key",
    "history, Revision",
    "leases, 0 leases",
    "access, These are your roles"
  })
  void aPageWhoseLoginHasEndedSaysSoAndGoesOnAfterTheNext(String page, String content)
      throws Exception {
    balsa.client().kv().put("a", "").await();
    letAnn(Auth.Access.READ, KeyRange.all());
    open(page);
    logIn("ann");
    browser.see("main", content);
    try (BalsaClient root = root()) {
      root.auth().changePassword("ann", "pw").await();
    }
    browser.click("dialog button", "Cancel");
    browser.see("#stale", "you are not logged in");
    browser.click("#stale button", "Log in");
    logIn("ann");
    browser.miss(STALE);
  }

  @Test
  void aLogOutClearsThePageWithoutWaitingForTheMember() throws Exception {
    balsa.client().kv().put("a", "classified").await();
    letAnn(Auth.Access.READ, KeyRange.all());
    try (Relay relay = relay()) {
      browser.open(address(relay, "keys?key=a"));
      logIn("ann");
      browser.see("main", "classified");
      relay.hold();
      // One script, because WebDriver would wait for the reload, and so for the member.
      String logOut =
          "document.querySelector('#person button').click(); return document.body.textContent";
      String page = browser.run(logOut).getAsString();
      relay.restore();
      assertFalse(page.contains("classified"), page);
      browser.see("dialog", "This tab has forgotten your token");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"live", "history"})
  void changesGoOnAfterTheMemberHasStartedWithAnEmptyStore(String page) throws Exception {
    AtomicInteger member = new AtomicInteger(port());
    try (Relay relay = new Relay(member::get)) {
      browser.open(address(relay, "live"));
      browser.see("Waiting for changes");
      for (int i = 1; i <= 3; i++) {
        balsa.client().kv().put("earlier/" + i, "").await();
      }
      browser.open(address(relay, page));
      browser.see(".change", "earlier/3");
      start();
      member.set(port());
      browser.see(
          page.equals("live")
              ? "Waiting for changes… The store has been replaced"
              : "No changes yet");
      balsa.client().kv().put("later", "").await();
      browser.see(page.equals("live") ? "later" : "There are newer changes");
      browser.miss("earlier/3");
    }
  }

  @Test
  void theTreeEndsWithThePermissionForIt() throws Exception {
    balsa.client().kv().put("secret", "").await();
    letAnn(Auth.Access.READ, KeyRange.all());
    open("keys");
    logIn("ann");
    browser.see(".row", "secret");
    try (BalsaClient root = root()) {
      root.auth().revokeRole("ann", "ann").await();
    }
    browser.see("You do not have permission");
    browser.miss("secret");
  }

  @Test
  void historyUsersAndJobsShowWhatOtherClientsChange() throws Exception {
    open("history");
    browser.see("No changes yet");
    balsa.client().kv().put("later", "").await();
    browser.see("There are newer changes");
    browser.click("button", "Refresh");
    browser.see(".change", "later");
    open("access");
    browser.see("No users yet");
    balsa.client().auth().addUser("bob", "pw").await();
    browser.see("td", "bob");
    open("jobs");
    browser.see("No jobs");
    balsa.client().kv().put("cleanup/#job/record", "").await();
    browser.see("td", "cleanup");
  }

  @Test
  void anOldVersionIsShownAndRestoredAndNoOther() throws Exception {
    for (int i = 1; i <= 120; i++) {
      balsa.client().kv().put("a", "value " + i).await();
    }
    balsa.client().kv().delete("a").await();
    open("keys?key=a&tab=history");
    browser.click("button", "Show older versions");
    browser.click(".versions [data-revision='42'] a", "");
    browser.see(".diff .come", "value 41");
    browser.see(".diff .gone", "value 40");
    browser.click("button", "Restore this version");
    browser.click("dialog button", "Restore");
    browser.see("#toasts", "Restored");
    assertEquals("value 41", value("a"));
    open("keys?key=a&tab=history&rev=1");
    browser.see("This history has no version of revision 1.");
    assertEquals(0, browser.count("main button", "Restore"));
  }

  @Test
  void aLongLevelKeepsItsRowsAndARevisionIsAcceptedAsItIsShown() throws Exception {
    for (int from = 0; from < 1500; from += 50) {
      IntStream.range(from, from + 50)
          .mapToObj(i -> balsa.client().kv().put("key%04d".formatted(i), ""))
          .toList()
          .forEach(Reply::await);
    }
    open("keys");
    String scrollToEnd =
        "const tree = document.querySelector('[role=tree]'); if (tree) tree.scrollTop = 1e9;"
            + " return document.querySelectorAll('[data-row]').length";
    Eventually.equal(1500, () -> browser.run(scrollToEnd).getAsInt());
    browser.run("window.last = document.querySelector('.level > [data-row]:last-child')");
    balsa.client().kv().put("key1499", "again").await();
    String revision = browser.see(".summary", "revision 1\u202f502").split("revision ", -1)[1];
    assertTrue(browser.run("return window.last.isConnected").getAsBoolean());

    browser.type(".moment input", revision + Browser.ENTER);
    browser.see(".banner", "You are viewing revision " + revision);
  }
}
