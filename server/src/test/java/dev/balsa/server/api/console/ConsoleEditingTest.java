package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Put;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Changes of single keys lose neither typed text nor a lease, in a real browser. */
@Tag("extended")
class ConsoleEditingTest extends ConsoleFixture {

  @Test
  void aDeletedKeyGetsItsLeaseBackAndBecomesPermanentOnlyOnRequest() throws Exception {
    long lease = grant();
    balsa.client().kv().put(Put.of("a", "1").withLease(lease)).await();
    balsa.client().kv().delete("a").await();
    open("keys?key=a&tab=history");
    browser.click("button", "Restore the deleted value");
    browser.click("dialog button", "Restore");
    browser.see("#toasts", "Restored");
    assertEquals(lease, lease("a"));

    balsa.client().leases().revoke(lease).await();
    browser.open("about:blank");
    open("keys?key=a&tab=history");
    browser.click("button", "Restore the deleted value");
    browser.see("dialog", "that lease is gone");
    browser.press(Browser.ENTER); // the safe answer
    browser.click("button", "Restore the deleted value");
    assertTrue(balsa.client().kv().get("a").await().isEmpty());
    browser.click("dialog button", "Restore as a permanent key");
    browser.see("#toasts", "Restored");
    assertEquals(0, lease("a"));
  }

  @Test
  void savingAKeyThatHasExpiredMeanwhileAsksBeforeItBecomesPermanent() throws Exception {
    long lease = grant();
    balsa.client().kv().put(Put.of("a", "1").withLease(lease)).await();
    open("keys?key=a");
    browser.click("button", "Edit");
    browser.type("textarea", "mine");
    balsa.client().leases().revoke(lease).await();
    browser.click("button", "Save…");
    browser.see("dialog", "that lease is gone");
    browser.click("dialog button", "Save as a permanent key");
    browser.see("pre.value", "mine");
  }

  @Test
  void aDuplicateExpiresWithItsOriginal() throws Exception {
    long lease = grant();
    balsa.client().kv().put(Put.of("a", "1").withLease(lease)).await();
    open("keys?key=a");
    browser.click("button", "Duplicate");
    browser.answer("Create", "input[name=key]", "b");
    browser.see("h1", "b");
    assertEquals(lease, lease("b"));
  }

  @Test
  void aRefusedNewKeyLeavesNoLease() throws Exception {
    balsa.client().kv().put("a", "1").await();
    open("keys");
    browser.click("button", "New");
    browser.answer("Create", "input[name=key]", "a", "input[name=ttl]", "600");
    browser.see("dialog", "This key already exists");
    assertEquals(List.of(), balsa.client().leases().list().await());
  }

  @Test
  void asksBeforeAnotherTabDiscardsTextTypedOnTheHistoryTab() throws Exception {
    balsa.client().kv().put("a", "1").await();
    open("keys?key=a&tab=history");
    browser.click("button", "Edit");
    browser.type("textarea", "mine");
    browser.click(".tabs a", "Value");
    browser.click("dialog button", "Keep editing");
    assertEquals(
        "mine", browser.run("return document.querySelector('textarea').value").getAsString());
  }

  @Test
  void aDoubleClickOnSaveOpensOneDialog() throws Exception {
    balsa.client().kv().put("a", "1").await();
    open("keys?key=a");
    browser.click("button", "Edit");
    browser.type("textarea", "mine");
    assertEquals(
        1,
        browser
            .run(
                """
                const send = fetch;
                let reads = 0;
                window.fetch = (...request) => { reads++; return send(...request); };
                const save = document.querySelector('.actions .primary');
                save.click();
                save.click();
                document.querySelector('textarea').dispatchEvent(new KeyboardEvent('keydown', {key: 'Enter', ctrlKey: true}));
                return reads""")
            .getAsInt());
    browser.click("dialog button", "Save");
    browser.see("pre.value", "mine");
    assertEquals(0, browser.count("dialog", ""));
  }

  @Test
  void theEditorsButtonsHaveTheirNamesOnAPhone() throws Exception {
    balsa.client().kv().put("a", "1").await();
    try {
      browser.devTools(
          "Emulation.setDeviceMetricsOverride",
          Map.of("width", 390, "height", 740, "deviceScaleFactor", 1, "mobile", false));
      open("keys?key=a");
      browser.click("button", "Edit");
      browser.see(".actions", "Save…");
      assertEquals(1, browser.count(".actions button", "Cancel"));
    } finally {
      browser.devTools("Emulation.clearDeviceMetricsOverride", Map.of());
    }
  }

  @Test
  void noRefreshThatWouldDiscardTheTextIsOfferedAboveTheEditor() throws Exception {
    balsa.client().kv().put("a", "1").await();
    open("keys?key=a&tab=history&rev=2");
    browser.see(".versions", "created");
    balsa.client().kv().put("a", "2").await();
    browser.see(".note button", "Refresh");
    browser.click("button", "Edit");
    browser.type("textarea", "mine");
    assertEquals(0, browser.count("button", "Refresh"));
  }

  @Test
  void textWithCrlfIsEditedAsTextAndKeepsItsLineEnds() throws Exception {
    balsa.client().kv().put("a", "{\r\n}").await();
    open("keys?key=a");
    browser.click("button", "Edit");
    browser.type("textarea", "[\n1]\n");
    browser.click("button", "Save…");
    browser.click("dialog button", "Save");
    browser.see("#toasts", "Saved");
    assertEquals("[\r\n1]\r\n", value("a"));

    balsa.client().kv().put("a", "one\r\ntwo\n").await();
    browser.see("pre.value", "two");
    browser.click("button", "Edit");
    browser.see(".hint", "mixed line ends");
  }
}
