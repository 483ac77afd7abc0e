package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An action covers what its dialog has named, and its message is true, in a real browser. */
@Tag("extended")
class ConsoleActionsTest extends ConsoleFixture {

  private static final String UNKNOWN = "It is not known whether this took effect";

  /** The next request with this path has its effect, and this statement replaces its answer. */
  private void afterNext(String path, String statement) throws IOException {
    browser.run(
        """
        const send = fetch;
        window.fetch = async (url, options) => {
          const answer = await send(url, options);
          if (!url.endsWith(arguments[0])) return answer;
          window.fetch = send;
          %s;
        }"""
            .formatted(statement),
        path);
  }

  private void loseNextAnswer(String path) throws IOException {
    afterNext(path, "throw new TypeError()");
  }

  /** As a browser does if a connection that it has used before breaks. */
  private void repeatNext(String path) throws IOException {
    afterNext(path, "return send(url, options)");
  }

  private void put(String... keys) {
    for (String key : keys) {
      balsa.client().kv().put(key, "1").await();
    }
  }

  private List<String> keys() {
    return balsa.client().kv().get(Get.prefix("")).await().kvs().stream()
        .map(KeyValue::keyText)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSaveWhoseAnswerIsLostIsNeverDenied(boolean browserRepeats) throws Exception {
    put("a");
    open("keys?key=a");
    browser.click("button", "Edit");
    browser.type("textarea", "mine");
    browser.click("button", "Save…");
    if (browserRepeats) {
      repeatNext("/txn");
    } else {
      loseNextAnswer("/txn");
      browser.click("dialog button", "Save");
      browser.see("dialog", UNKNOWN);
    }
    browser.click("dialog button", "Save");
    browser.see("#toasts", "Saved");
    assertEquals(2, balsa.client().kv().get("a").await().orElseThrow().version());
  }

  @Test
  void aNewKeyWhoseAnswerIsLostKeepsItsLease() throws Exception {
    open("keys");
    browser.click("button", "New");
    loseNextAnswer("/txn");
    browser.answer("Create", "input[name=key]", "a", "input[name=ttl]", "600");
    browser.see("dialog", UNKNOWN);
    assertEquals(List.of("a"), keys());
    browser.click("dialog button", "Create");
    browser.see("#toasts", "Created");
    assertEquals(List.of(lease("a")), balsa.client().leases().list().await());
  }

  @Test
  void aBatchThatTheBrowserRepeatsCountsAsWritten() throws Exception {
    put("a/1", "a/2", "b/2");
    open("keys?at=a/");
    choose("Copy to another prefix");
    repeatNext("/txn");
    browser.answer("Copy", "input[name=to]", "b/");
    browser.see("#toasts", "1 of 2 keys copied; 1 keeps its current value");
  }

  @Test
  void aDeleteThatTheBrowserRepeatsBlamesNoOtherClient() throws Exception {
    put("a");
    open("keys?key=a");
    browser.click("article button", "Delete");
    repeatNext("/txn");
    browser.click("dialog button", "Delete");
    browser.see("#toasts", "The key is gone already");
  }

  @Test
  void aDeleteThatIsUnderWayCannotBeCancelledAndReportsItsOutcome() throws Exception {
    put("a");
    open("keys?key=a");
    browser.click("article button", "Delete");
    browser.run(
        """
        const send = fetch;
        window.fetch = async (url, options) => {
          if (url.endsWith('/txn')) await new Promise(resolve => { window.release = resolve; });
          return send(url, options);
        }""");
    browser.click("dialog button", "Delete");
    browser.see("dialog", "cannot be cancelled");
    assertEquals(0, browser.count("dialog button:enabled", "Cancel"));
    browser.click("dialog button", "Continue in the background");
    browser.see("#toasts", "The request is not cancelled");
    browser.run("window.release()");
    browser.see("#toasts", "Deleted");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a/1", "a/new"})
  void deletingAllSparesWhatWasWrittenSinceTheDialogOpened(String key) throws Exception {
    put("a/1", "a/2", "a/3");
    open("keys?at=a/");
    choose("Delete all");
    browser.see("dialog h2", "Delete 3 keys?");
    put(key);
    browser.answer("Delete all", "input[name=sure]", "3");
    browser.see("dialog h2", key.equals("a/1") ? "2 keys deleted" : "3 keys deleted");
    assertEquals(key, browser.see("dialog ul", ""));
    assertEquals(List.of(key), keys());
  }

  @Test
  void aPrefixIsDeletedAlthoughAKeyIsAddedBeforeEachRequest() throws Exception {
    start("max-txn-ops", "7");
    put(IntStream.range(0, 30).mapToObj(i -> "a/" + i).toArray(String[]::new));
    open("keys?at=a/");
    choose("Delete all");
    browser.see("dialog h2", "Delete 30 keys?");
    browser.run(
        """
        const send = fetch;
        let added = 0;
        window.fetch = async (url, options) => {
          if (url.endsWith('/txn')) await send('/v3/kv/put', {method: 'POST', body: JSON.stringify({key: btoa('a/' + added++ + 'new')})});
          return send(url, options);
        }""");
    browser.answer("Delete all", "input[name=sure]", "30");
    browser.see("dialog h2", "30 keys deleted");
    assertEquals(List.of(), keys().stream().filter(key -> !key.endsWith("new")).toList());
    assertTrue(keys().size() > 5, keys()::toString);
  }

  @Test
  void theActionsCoverTheHitsThatAreNotListedYet() throws Exception {
    put(IntStream.range(0, 250).mapToObj(i -> i + "-shop").toArray(String[]::new));
    open("keys?at=shop");
    browser.click(".found button", "Show more");
    browser.see(".found", "(the first 200)");
    choose("Export");
    browser.see("#toasts", "250 keys exported");
    choose("Delete all");
    browser.answer("Delete all", "input[name=sure]", "250");
    browser.see("#toasts", "250 keys deleted");

    open("keys?at=shop&then=251");
    browser.click(".banner button", "Restore these keys");
    browser.see("dialog li", "and 150 more");
    browser.click("dialog button", "Restore");
    browser.see("#toasts", "250 of 250 keys restored");
  }

  @Test
  void theActionsForAllKeysShownCoverTheHitsOfASearch() throws Exception {
    put("a/shop/1", "a/shop/2", "b/my-shop", "b/other", "shop");
    open("keys?at=shop");
    choose("Export");
    browser.see("#toasts", "4 keys exported");
    choose("Delete all");
    browser.see("dialog li", "b/my-shop");
    balsa.client().kv().delete("a/shop/1").await();
    browser.answer("Delete all", "input[name=sure]", "4");
    browser.see("#toasts", "1 key was gone already; 3 keys deleted");
    assertEquals(List.of("b/other"), keys());

    open("keys?at=shop&then=6");
    browser.see(".banner", "revision 6");
    choose("Restore these keys");
    browser.click("dialog button", "Restore");
    browser.see("#toasts", "4 of 4 keys restored");
  }

  @Test
  void aLeaseThatIsGoneIsNotRenewed() throws Exception {
    long lease = grant();
    open("leases");
    browser.see("td button", "Renew");
    // In one step, so that no refresh removes the button first.
    browser.run(
        """
        const renew = document.querySelector('td button');
        return fetch('/v3/lease/revoke', {method: 'POST', body: JSON.stringify({ID: arguments[0]})}).then(() => renew.click())""",
        Long.toString(lease));
    browser.see("#toasts", "This lease has ended already");
    assertEquals(0, browser.count("#toasts", "Renewed"));
  }

  @ParameterizedTest
  @CsvSource({"leases, Revoke", "locks, Revoke"})
  void aLeaseThatHasGainedKeysIsRevokedOnlyAfterTheyAreNamed(String page, String button)
      throws Exception {
    long lease = grant();
    balsa.client().kv().put(Put.of("lock/" + Long.toHexString(lease), "").withLease(lease)).await();
    open(page);
    browser.click("main button", button);
    browser.see("dialog", "This deletes 1 key");
    balsa.client().kv().put(Put.of("later", "").withLease(lease)).await();
    browser.click("dialog button", "Revoke");
    browser.see("dialog li", "later");
    assertEquals(2, keys().size());
    browser.click("dialog button", "Revoke");
    browser.see("#toasts", "Revoked");
    assertEquals(List.of(), keys());
  }

  @Test
  void aJobThatHasBeenDeletedTakesNoRequest() throws Exception {
    put("cleanup/#job/record");
    open("jobs");
    browser.click("button", "Run now");
    balsa.client().kv().delete("cleanup/#job/record").await();
    browser.click("dialog button", "Run");
    browser.see("dialog", "This job no longer exists");
    assertEquals(List.of(), keys());
  }

  @Test
  void aMemberWhoseAnswerIsLostStillGetsItsCommand() throws Exception {
    open("cluster");
    browser.click("button", "Add a member");
    loseNextAnswer("/member/add");
    browser.answer("Add", "input[name=name]", "it's new", "input[name=url]", "http://localhost:1");
    browser.see("dialog", UNKNOWN);
    browser.click("dialog button", "Add");
    browser.see("dialog pre", "--name 'it'\\''s new'");
  }
}
