package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Put;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Users find all that they may read, and are offered only what they may do, in a real browser. */
@Tag("extended")
class ConsoleRightsTest extends ConsoleFixture {

  @Test
  void aSearchCoversPrefixesRangesAndSingleKeysAndNothingElse() throws Exception {
    for (String key :
        List.of("/team/a/config", "/team/b/config", "one-config", "m/config", "n/config")) {
      balsa.client().kv().put(key, "").await();
    }
    letAnn(
        Auth.Access.READ,
        KeyRange.prefix("/team/a/"),
        KeyRange.key("one-config"),
        KeyRange.between(Bytes.of("k"), Bytes.of("n")));
    open("keys");
    logIn("ann");
    for (List<String> search :
        List.of(
            List.of("/config", "/team/a/config m/config"),
            List.of("a/config", "/team/a/config"),
            List.of("team", "/team/a/"),
            List.of("/team/", "/team/a/"),
            List.of("config", "/team/a/config m/config one-config"))) {
      browser.type("input[type=search]", search.get(0));
      browser.see(".found .summary", "contain " + search.get(0) + " among the keys that you may");
      assertEquals(
          search.get(1),
          browser
              .run(
                  "return [...document.querySelectorAll('.found .label')].map(e => e.textContent).join(' ')")
              .getAsString());
    }
    choose("Export");
    browser.see("#toasts", "3 keys exported");
  }

  @Test
  void aReaderIsOfferedNoChangeUntilTheyMayMakeIt() throws Exception {
    long lease = grant();
    balsa.client().kv().put("a", "old").await();
    balsa.client().kv().put("a", "new").await();
    balsa.client().kv().put(Put.of("lock/" + Long.toHexString(lease), "").withLease(lease)).await();
    balsa.client().kv().put("cleanup/#job/record", "").await();
    letAnn(Auth.Access.READ, KeyRange.all());
    open("keys");
    logIn("ann");
    browser.see("3 keys");
    browser.click("summary", "Actions for all keys shown");
    browser.see(".menu", "Export");
    assertNoChangeIsOffered();
    for (List<String> page :
        List.of(
            List.of("keys?key=a&then=2", "changed since"),
            List.of("keys?key=a&tab=history&rev=2", "View all keys at this revision"),
            List.of("keys?key=none", "does not exist"),
            List.of("cluster", "Storage of this member"),
            List.of("leases", "lock/"),
            List.of("locks", "unless renewed"),
            List.of("jobs", "cleanup"),
            List.of("access", "These are your roles"),
            List.of("keys?key=a", "version 2"))) {
      open(page.get(0));
      browser.see("main", page.get(1));
      assertNoChangeIsOffered();
    }
    try (BalsaClient root = root()) {
      root.auth().allow("ann", new Auth.Grant(Auth.Access.WRITE, KeyRange.key("a"))).await();
    }
    browser.see("article button", "Edit");
    open("keys?key=cleanup/%23job/record");
    browser.see("article button", "Duplicate");
    assertEquals(0, browser.count("article button", "Edit"));
  }

  private void assertNoChangeIsOffered() throws IOException {
    String changes = ".writes, .restores, .danger, .administers";
    assertEquals(0, browser.count(changes, ""), browser.see("main", ""));
  }

  @Test
  void aUserWithOnePrefixFindsItsJobs() throws Exception {
    balsa.client().kv().put("mine/cleanup/#job/record", "").await();
    balsa.client().kv().put("other/cleanup/#job/record", "").await();
    letAnn(Auth.Access.READ_WRITE, KeyRange.prefix("mine/"));
    open("jobs");
    logIn("ann");
    browser.see("1 job, 0 partition groups and 0 work queues among the keys that you may read");
    browser.see("td button", "Pause");
  }

  @ParameterizedTest
  @CsvSource({"simple, 401, this member refuses it", "jwt, 200, A copy of it would work"})
  void aLogOutSaysWhatHasBecomeOfTheToken(
      String tokens, int status, String message, @TempDir Path keys) throws Exception {
    Path secret = Files.writeString(keys.resolve("secret"), "s".repeat(32));
    start("auth-token", tokens.replace("jwt", "jwt,sign-method=HS256,priv-key=" + secret));
    letAnn(Auth.Access.READ, KeyRange.all());
    open("keys");
    logIn("ann");
    String token = browser.run("return sessionStorage.getItem('balsa-token')").getAsString();
    browser.click("#person button", "ann");
    browser.see("dialog", message);
    String read =
        "return fetch('/v3/kv/range', {method: 'POST', headers: {Authorization: arguments[0]},"
            + " body: '{\"key\":\"YQ==\"}'}).then(answer => answer.status)";
    assertEquals(status, browser.run(read, token).getAsInt());
    logIn("ann");
    browser.see("No keys yet");
  }
}
