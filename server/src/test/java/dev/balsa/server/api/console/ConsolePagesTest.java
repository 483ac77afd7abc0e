package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Lease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The console's pages for keys, in a real browser. */
class ConsolePagesTest extends ConsoleFixture {

  @Test
  void findsAndEditsAKeyAndShowsItsHistory() throws Exception {
    balsa.client().kv().put("/config/shop/currency", "{\"now\":\"EUR\"}").await();
    balsa.client().kv().put("/config/shop/limit", "5").await();
    balsa.client().kv().put("/services/a", "x").await();

    browser.open(balsa.endpoints().get(0) + "/");
    browser.see("3 keys");
    browser.click(".row", "/config/shop/");
    browser.click(".row", "currency");
    browser.see("pre", "\"now\": \"EUR\"");

    browser.click("button", "Edit");
    browser.type("textarea", "now CHF");
    browser.click("button", "Save…");
    assertEquals("{\"now\":\"EUR\"}", browser.see("dialog .gone", "EUR").substring(1).strip());
    browser.click("dialog button", "Keep editing");
    browser.type("textarea", "{\"now\":\"CHF\"}");
    browser.click("button", "Save…");
    browser.see("dialog .gone", "\"now\": \"EUR\"");
    browser.press(Browser.ENTER);
    browser.see("pre.value", "\"now\": \"CHF\"");
    assertEquals("{\"now\":\"CHF\"}", value("/config/shop/currency"));

    browser.click(".tabs a", "History");
    browser.see(".versions", "created");
    browser.click(".versions a", "created");
    browser.click("button", "Restore this version");
    browser.see("dialog .come", "\"now\": \"EUR\"");
    browser.press(Browser.ENTER);
    browser.see("#toasts", "Restored");
    assertEquals("{\"now\":\"EUR\"}", value("/config/shop/currency"));
    assertEquals(List.of(), browser.complaints());
  }

  @Test
  void theHistoryOfADeletedKeyOffersToRestoreItsLastValue() throws Exception {
    balsa.client().kv().put("gone", "first").await();
    balsa.client().kv().put("gone", "last").await();
    balsa.client().kv().delete("gone").await();
    open("keys?key=gone");
    browser.click("a", "Show its history");
    browser.click("button", "Restore the deleted value");
    browser.see("dialog", "last");
    browser.press(Browser.ENTER);
    browser.see("#toasts", "Restored");
    assertEquals("last", value("gone"));
  }

  @Test
  void showsAConcurrentChangeBeforeOverwritingIt() throws Exception {
    balsa.client().kv().put("a", "one").await();
    open("keys?key=a");
    browser.click("button", "Edit");
    browser.type("textarea", "mine");
    balsa.client().kv().put("a", "theirs").await();
    browser.see("Another client has just changed this key");
    browser.click("button", "Save…");
    browser.see("dialog", "Another client has changed this key");
    browser.see("dialog .gone", "theirs");
    assertEquals("theirs", value("a"));
    browser.click("dialog button", "Overwrite their version");
    browser.see("pre.value", "mine");
    assertEquals("mine", value("a"));
  }

  @Test
  @Tag("extended")
  void keysAreCreatedDuplicatedAndDeletedAndAPrefixIsCopiedAndDeleted() throws Exception {
    open("keys");
    browser.click("button", "Create the first key");
    browser.answer(
        "Create", "input[name=key]", "/a/b", "textarea", "[1, 2]", "input[name=ttl]", "600");
    browser.see(".chips", "unless renewed");
    browser.see("pre.value", "1,");

    browser.click("button", "Duplicate");
    browser.click("dialog button", "Create");
    browser.see("dialog", "This key already exists");
    browser.answer("Create", "input[name=key]", "/a/c\\x00");
    browser.see("h1", "/a/c\\x00");
    assertEquals("[1, 2]", value("/a/c\0"));

    browser.click("summary", "Actions for all keys shown");
    browser.click("button", "Copy to another prefix");
    browser.answer("Copy", "input[name=to]", "copy:");
    browser.see(".summary", "2 keys under copy:");
    browser.click("summary", "Actions for all keys shown");
    browser.click("button", "Delete all");
    browser.answer("Delete all", "input[name=sure]", "2");
    browser.see("No key begins with copy:");

    open("keys?key=/a/b");
    browser.click("article button", "Delete");
    browser.click("dialog button", "Delete");
    browser.see("This key does not exist");
    browser.click("a", "Show its history");
    browser.see(".versions", "deleted");
  }

  @Test
  @Tag("extended")
  void aPastTimeShowsItsValuesAndAllowsOnlyRestoring() throws Exception {
    balsa.client().kv().put("shop/limit", "5").await();
    balsa.client().kv().put("shop/name", "corner").await();
    balsa.faults().advanceClock(Duration.ofHours(2));
    balsa.client().kv().delete(Delete.prefix("shop/")).await();
    balsa.client().kv().put("shop/name", "new").await();

    open("keys?at=shop/");
    browser.see(".summary", "1 key under shop/");
    browser.type(".moment input", "1h" + Browser.ENTER);
    browser.see(".banner", "You are viewing");
    browser.see(".summary", "2 keys under shop/");
    browser.click(".row", "limit");
    browser.see("pre.value", "5");
    browser.see(".chips", "deleted since");
    for (String change : List.of("New", "Edit", "Duplicate", "Delete")) {
      assertEquals(0, browser.count("main button", change), change);
    }
    browser.click("summary", "Actions for all keys shown");
    browser.see(".menu", "Restore these keys");
    assertEquals(0, browser.count(".menu button", "Delete all"));

    String address = browser.run("return location.hash").getAsString();
    assertTrue(address.matches(".*then=\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\dZ.*"), address);
    browser.click(".row", "name");
    browser.see("pre.value", "corner");
    browser.see(".chips", "changed since");
    browser.click("article .actions button", "Restore");
    browser.click("dialog button", "Restore");
    browser.see("#toasts", "Restored");
    assertEquals("corner", value("shop/name"));

    browser.click(".banner button", "Restore these keys");
    browser.click("dialog button", "Restore");
    browser.see("1 key restored");
    browser.see(".summary", "2 keys under shop/");
    assertEquals("5", value("shop/limit"));
    assertEquals(List.of(), browser.complaints());
  }

  @Test
  @Tag("extended")
  void acceptsARevisionOrALocalTime() throws Exception {
    balsa.client().kv().put("a", "old").await();
    balsa.faults().advanceClock(Duration.ofHours(2));
    balsa.client().kv().put("a", "new").await();
    open("keys?key=a&then=2");
    browser.see("pre.value", "old");
    browser.see(".banner", "You are viewing revision 2");
    browser.click("a", "Back to now");
    browser.see("pre.value", "new");
    open("keys?key=a&then=" + LocalDateTime.now(ZoneId.systemDefault()).plusHours(1).withNano(0));
    browser.see("pre.value", "old");
    browser.type(".moment input", "soon" + Browser.ENTER);
    browser.see("[role=alert]", "write 10m, 09:30");
    browser.type(".moment input", "now" + Browser.ENTER);
    browser.see("pre.value", "new");
    assertEquals(0, browser.count(".banner", "viewing"));
  }

  @Test
  @Tag("extended")
  void asksBeforeDiscardingUnsavedEdits() throws Exception {
    balsa.client().kv().put("a", "one").await();
    balsa.client().kv().put("b", "two").await();
    open("keys?key=a");
    browser.click("button", "Edit");
    browser.type("textarea", "mine");
    for (String way : List.of("[href*='key=b']", "nav a[href*=history]")) {
      browser.click(way, "");
      browser.see("dialog", "Discard your changes?");
      browser.click("dialog button", "Keep editing");
    }
    browser.type("textarea", "mine, too" + Browser.ESCAPE);
    browser.see("dialog", "Discard your changes?");
    browser.press(Browser.ENTER); // the safe answer
    assertEquals(
        "mine, too", browser.run("return document.querySelector('textarea').value").getAsString());
    browser.click("[href*='key=b']", "");
    browser.click("dialog button", "Discard");
    browser.see("pre.value", "two");

    browser.click("button", "New");
    browser.type("dialog textarea", "typed" + Browser.ESCAPE);
    browser.click("dialog button", "Keep editing");
    browser.see("dialog", "New key");
  }

  @Test
  @Tag("extended")
  void keysOfOtherClientsAppearAndAreFoundByAnyPartOfTheirName() throws Exception {
    balsa.client().kv().put("/config/shop/limit", "5").await();
    balsa.client().kv().put("/config/mail", "5").await();
    open("keys");
    browser.click(".row", "/config/");
    browser.see(".row", "mail");
    balsa.client().kv().put("/config/new", "1").await();
    browser.see(".summary", "3 keys");
    browser.see("[role=group] .row", "new");
    balsa.client().kv().delete("/config/mail").await();
    browser.see(".summary", "2 keys");
    assertEquals(0, browser.count("[role=group] .row", "mail"));
    browser.type("input[type=search]", "SHOP");
    browser.see(".found .row", "/config/shop/");
    for (String key : List.of(Browser.DOWN, Browser.ENTER)) {
      browser.press(key);
    }
    browser.click(".found .row", "limit");
    browser.see("pre.value", "5");
  }

  @Test
  @Tag("extended")
  void renewsAndRevokesALease() throws Exception {
    open("keys");
    browser.click("button", "Create the first key");
    browser.answer("Create", "input[name=key]", "session", "input[name=ttl]", "600");
    browser.see(".chips", "unless renewed");

    open("leases");
    browser.see("1 lease");
    browser.click("button", "Renew");
    browser.see("Renewed");
    browser.click("td button", "Revoke");
    browser.see("dialog", "session");
    assertTrue(balsa.client().kv().get("session").await().isPresent());
    browser.click("dialog button", "Revoke");
    browser.see("No leases");
    assertTrue(balsa.client().kv().get("session").await().isEmpty());
  }

  @Test
  @Tag("extended")
  void formatsValuesByType() throws Exception {
    byte[] type = message(1, "v1", 2, "Pod");
    byte[] meta = message(1, "web-1", 3, "shop");
    byte[] env = message(1, "DEBUG", 2, "true");
    byte[] container = message(1, "web", 2, "shop/web:2", 3, "sh", 7, env, 8, "");
    byte[] object = message(1, meta, 2, message(2, container));
    Bytes pod = Bytes.of("k8s\0").plus(Bytes.of(message(1, type, 2, object)));
    balsa.client().kv().put(Bytes.of("v:k8s:pod"), pod).await();
    balsa.client().kv().put("v:yaml", "a: 1\nb:\n  - x\n").await();
    balsa.client().kv().put(Bytes.of("v:bytes"), Bytes.of(new byte[] {-1, -2, 'A'})).await();
    balsa.client().kv().put("v:json", "{\"long\":12345678901234567890}").await();
    open("keys?sep=:");
    browser.click(".row", "v:");
    browser.click(".row", "k8s:");
    browser.click(".row", "pod");
    browser.see(".choice", "Kubernetes Pod");
    browser.see("pre.value", "namespace: shop");
    String yaml = browser.see("pre.value", "image: shop/web:2");
    assertEquals(
        Map.of(
            "apiVersion",
            "v1",
            "kind",
            "Pod",
            "metadata",
            Map.of("name", "web-1", "namespace", "shop"),
            "spec",
            Map.of(
                "containers",
                List.of(
                    Map.of(
                        "name",
                        "web",
                        "image",
                        "shop/web:2",
                        "command",
                        List.of("sh"),
                        "env",
                        List.of(Map.of("name", "DEBUG", "value", "true")),
                        "resources",
                        Map.of())))),
        new Load(LoadSettings.builder().build()).loadFromString(yaml));
    browser.click(".row", "yaml");
    browser.see(".choice", "YAML");
    browser.click(".row", "bytes");
    browser.see("pre.value", "ff fe 41");
    browser.click(".row", "json");
    browser.see("pre.value", "\"long\": 12345678901234567890");
  }

  /** A protobuf message: field numbers, each followed by a text or a message. */
  private static byte[] message(Object... fields) {
    UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
    for (int i = 0; i < fields.length; i += 2) {
      ByteString value =
          fields[i + 1] instanceof byte[] bytes
              ? ByteString.copyFrom(bytes)
              : ByteString.copyFromUtf8((String) fields[i + 1]);
      message.mergeField(
          (int) fields[i], UnknownFieldSet.Field.newBuilder().addLengthDelimited(value).build());
    }
    return message.build().toByteArray();
  }

  @Test
  @Tag("extended")
  void aSmallChangeInALongLineIsMarkedAlone() throws Exception {
    balsa.client().kv().put("long", "x".repeat(300_000) + "a" + "y".repeat(300_000)).await();
    balsa.client().kv().put("long", "x".repeat(300_000) + "b" + "y".repeat(300_000)).await();
    open("keys?key=long&tab=history");
    assertEquals("a", browser.see(".gone mark", ""));
    assertEquals("b", browser.see(".come mark", ""));
    assertTrue(browser.see(".diff", "more characters").length() < 1_000);
  }

  @Test
  void showsVersionsThatSurvivedCompaction() throws Exception {
    balsa.client().kv().put("a", "old").await();
    balsa.client().kv().put("a", "kept").await();
    balsa.client().kv().put("b", "later").await();
    balsa.faults().compact();
    balsa.client().kv().put("a", "new").await();
    open("keys?key=a&tab=history");
    browser.see(".versions", "Older versions are compacted");
    browser.see(".diff .gone", "kept");
    browser.see(".diff .come", "new");
  }

  @Test
  @Tag("extended")
  void exportAndImportPreserveEveryByte() throws Exception {
    byte[] bytes = {0, 1, (byte) 0xff, '"', '\n'};
    balsa.client().kv().put("x/text", "grüße\n\"<b>\u2028").await();
    balsa.client().kv().put(Bytes.of(bytes), Bytes.of(bytes)).await();
    Path folder = Files.createTempDirectory("balsa-export");
    browser.devTools(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", folder.toString()));
    open("keys");
    browser.click("summary", "Actions for all keys shown");
    browser.click("button", "Export");
    browser.see("2 keys exported");
    Path file = folder.resolve("keys.jsonl");
    browser.until("not saved: " + file, () -> Files.exists(file));
    balsa.client().kv().delete("x/text").await();

    browser.click("summary", "Actions for all keys shown");
    browser.click("button", "Import");
    browser.answer("Import", "input[type=file]", file.toString());
    browser.see("1 of 2 keys imported");
    assertEquals("grüße\n\"<b>\u2028", value("x/text"));
    Files.delete(file);
    Files.delete(folder);
  }

  @Test
  void neverRendersKeysValuesOrNamesAsMarkup() throws Exception {
    String markup =
        "<img src=x onerror=hacked=1><script>hacked=1</script>\u202e\0\u0007&amp;</pre>";
    Lease lease = balsa.client().leases().grant(Duration.ofMinutes(10)).await();
    balsa.client().kv().put(markup + "/" + markup, markup).await();
    balsa
        .client()
        .kv()
        .put(markup + "/" + markup, "{\"" + "</script>" + "\":\"" + "<b>" + "\"}")
        .await();
    lease.put(markup + "/" + Long.toHexString(lease.id()), markup).await();
    balsa.client().auth().addUser("<b>u</b>" + "<img src=x onerror=hacked=1>", "p").await();
    balsa.client().auth().addRole("<i>r</i>").await();
    for (String page : List.of("keys", "history", "load", "leases", "locks", "access")) {
      open(page);
      browser.see(page.equals("access") ? "<i>r</i>" : "<img src=x onerror=hacked=1>");
      isClean(page);
    }
    open("keys");
    browser.click(".row", "<img");
    browser.click("[role=group] .row", "<img");
    browser.click(".row[href]", "pre>");
    browser.see("pre", "</script>");
    browser.click(".tabs a", "History");
    browser.see(".difference", "<img");
    isClean("history of a key");
    open("live");
    browser.see("Waiting for changes");
    balsa.client().kv().put(markup, markup).await();
    browser.see(".change", "<script>hacked=1</script>");
    isClean("live");
    assertEquals(List.of(), browser.complaints());
  }

  private void isClean(String page) throws IOException {
    assertEquals(
        "0 undefined",
        browser
            .run(
                "return document.querySelectorAll('main img, main script, main b > img, main"
                    + " i').length + ' ' + typeof window.hacked")
            .getAsString(),
        page);
  }

  @Test
  @Tag("extended")
  void liveChangesCanBePausedAndFiltered() throws Exception {
    open("live?at=job/");
    browser.see("Waiting for changes");
    balsa.client().kv().put("other", "1").await();
    balsa.client().kv().put("job/1", "first").await();
    browser.see(".change", "job/1");
    browser.miss("other");
    browser.click("button", "Pause");
    balsa.client().kv().put("job/2", "second").await();
    browser.see("1 new change");
    browser.miss("job/2");
    browser.click("button", "Resume");
    browser.see(".change", "job/2");
    browser.type("[aria-label='Filter by text']", "FIRST");
    browser.miss("job/2");
    browser.see(".change", "job/1");
  }

  @Test
  @Tag("extended")
  void itWorksByKeyboardAndFitsAPhone() throws Exception {
    balsa.client().kv().put("/a/" + "long/".repeat(40) + "x", "1".repeat(500)).await();
    balsa.client().kv().put("/b/c", "found").await();
    open("keys");
    browser.see("2 keys");
    browser.press("/");
    browser.press("/b/");
    browser.see(".summary", "1 key under /b/");
    browser.press(Browser.DOWN);
    browser.press(Browser.ENTER);
    browser.see("pre.value", "found");
    browser.open("about:blank");
    open("keys");
    browser.see("2 keys");
    browser.press(Browser.DOWN); // at once, without a tab stop
    browser.press(Browser.DOWN);
    browser.press(Browser.ENTER);
    browser.see("[role=group] .row", "c");
    try {
      browser.devTools(
          "Emulation.setDeviceMetricsOverride",
          Map.of("width", 360, "height", 740, "deviceScaleFactor", 1, "mobile", true));
      for (String page :
          List.of(
              "keys",
              "keys?key=/b/c",
              "keys?key=/b/c&tab=history",
              "history",
              "live",
              "cluster",
              "load",
              "leases",
              "locks",
              "jobs",
              "access")) {
        open(page);
        browser.see("main", "");
        assertEquals(
            360,
            browser.run("return document.documentElement.scrollWidth").getAsInt(),
            page + " is wider than the screen");
      }
    } finally {
      browser.devTools("Emulation.clearDeviceMetricsOverride", Map.of());
    }
  }
}
