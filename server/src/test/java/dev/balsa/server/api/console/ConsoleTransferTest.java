package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Export, import, copy and restore of many keys, in a real browser. */
class ConsoleTransferTest extends ConsoleFixture {

  private static final String KEEP = "input[name=keep]";

  @TempDir private Path folder;

  @Test
  @Tag("extended")
  void importsMoreKeysThanFitInATransaction() throws Exception {
    open("keys");
    importFile(lines("a/", 300));
    browser.see("#toasts", "300 of 300 keys imported");
    assertEquals(300, contents("a/").size());
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "max-txn-ops, 128, 5000, 20",
    "max-txn-ops, 1, 30, 20",
    "max-txn-ops, 7, 200, 20",
    "max-request-bytes, 20000, 60, 9000",
    "max-txn-ops, 128, 8, 1500000"
  })
  void copyImportAndRestoreKeepEveryByteAndLease(String flag, String limit, int keys, int bytes)
      throws Exception {
    start(flag, limit);
    long[] leases = {0, grant(), grant()};
    for (int from = 0; from < keys; from += 100) {
      IntStream.range(from, Math.min(keys, from + 100))
          .mapToObj(i -> Put.of(binary("a/", i, 0), binary("", i, bytes)).withLease(leases[i % 3]))
          .map(balsa.client().kv()::put)
          .toList()
          .forEach(Reply::await);
    }
    List<String> original = contents("a/");
    long revision = revision();
    String all = "%1$,d of %1$,d keys ".formatted(keys).replace(',', '\u202f');

    open("keys?at=a/");
    choose("Copy to another prefix");
    browser.answer("Copy", "input[name=to]", "b/");
    browser.see("#toasts", all + "copied");
    assertEquals(original, contents("b/"));

    open("keys?at=a/");
    Path file = export("a.jsonl");
    balsa.client().kv().delete(Delete.prefix("a/")).await();
    importFile(file);
    browser.see("#toasts", all + "imported");
    assertEquals(original, contents("a/"));

    balsa.client().kv().delete(Delete.prefix("a/")).await();
    balsa.client().kv().put(binary("a/", 1, 0), Bytes.of("changed")).await();
    restorePrefix("a/", revision);
    browser.see("#toasts", all + "restored");
    assertEquals(original, contents("a/"));
  }

  @Test
  @Tag("extended")
  void keysWhoseLeaseIsGoneBecomePermanentOnlyOnRequest() throws Exception {
    long lease = grant();
    balsa.client().kv().put(Put.of("a/session", "1").withLease(lease)).await();
    balsa.client().kv().put("a/setting", "2").await();
    long revision = revision();
    open("keys?at=a/");
    Path file = export("a.jsonl");
    balsa.client().leases().revoke(lease).await();
    balsa.client().kv().delete("a/setting").await();

    importFile(file);
    browser.see("dialog h2", "1 of 2 keys imported");
    browser.see("dialog details", "a/session");
    browser.press(Browser.ENTER); // the safe answer
    browser.miss("their lease is gone");
    assertTrue(balsa.client().kv().get("a/session").await().isEmpty());

    restorePrefix("a/", revision);
    browser.see("dialog h2", "0 of 1 key restored");
    assertTrue(balsa.client().kv().get("a/session").await().isEmpty());
    browser.see("dialog .note", "a key that exists with another lease keeps that one");
    browser.click("dialog button", "Write 1 key anyway");
    browser.see("#toasts", "1 of 1 key restored");
    assertEquals(0, lease("a/session"));
  }

  @Test
  @Tag("extended")
  void aKeyThatExpiresStillDoesAfterItIsOverwritten() throws Exception {
    long lease = grant();
    balsa.client().kv().put(Put.of("a/1", "old").withLease(lease)).await();
    balsa.client().kv().put("a/2", "old").await();
    open("keys");
    importFile(lines("a/", 4));
    browser.see("#toasts", "2 of 4 keys imported; 2 keep their current value");
    assertEquals("old", value("a/1"));

    choose("Import");
    browser.click("dialog " + KEEP, "");
    browser.answer("Import", "input[type=file]", lines("a/", 4).toString());
    browser.see("#toasts", "4 of 4 keys imported");
    assertEquals("new", value("a/1"));
    assertEquals(lease, lease("a/1"));
    assertEquals(0, lease("a/2"));
  }

  @Test
  @Tag("extended")
  void aFileThatCannotBeReadExactlyIsRefusedAsAWhole() throws Exception {
    String good = "{\"key\":\"a\",\"value\":\"1\"}\r\n";
    Path file = folder.resolve("keys.jsonl");
    open("keys");
    choose("Import");
    Files.writeString(
        file, good + "{\"key\":\"b\",\"value\":\"Grüße\"}", Charset.forName("windows-1252"));
    browser.answer("Import", "input[type=file]", file.toString());
    browser.see("dialog", "Line 2 is not UTF-8");
    Map<String, String> errors =
        Map.of(
            "{\"key\":\"b\",\"value\":\"\\ud800\"}", "Line 2 has half a surrogate pair",
            "{\"key\":\"b\",\"value\":\"\",\"lease\":7587}", "Line 2 has a lease that is not",
            "{\"key\":\"b\",\"value\":\"\",\"Lease\":\"7a\"}",
                "Line 2 has the unknown field \"Lease\"",
            "{\0\"\0k\0e\0y\0", "Line 2 is not UTF-8");
    for (Map.Entry<String, String> error : errors.entrySet()) {
      Path other =
          Files.writeString(Files.createTempFile(folder, "", ".jsonl"), good + error.getKey());
      browser.answer("Import", "input[type=file]", other.toString());
      browser.see("dialog", error.getValue());
    }
    assertEquals(List.of(), contents(""));

    Path marked = folder.resolve("marked.jsonl");
    Files.writeString(marked, "\ufeff" + good + "\r\n" + good.replace("1", "Grüße"));
    browser.answer("Import", "input[type=file]", marked.toString());
    browser.see("#toasts", "1 of 1 key imported");
    assertEquals("Grüße", value("a"));
  }

  @Test
  @Tag("extended")
  void namesTheKeysThatTheServerRefusesAndWritesTheOthers() throws Exception {
    Auth auth = balsa.client().auth();
    auth.addRole("ann").await();
    auth.allow("ann", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix("a/"))).await();
    enableUsers();
    Path file = lines("a/", 150);
    Files.writeString(
        file,
        "{\"key\":\"other\",\"value\":\"\"}\n{\"key\":\"a/large\",\"value\":\"%s\"}\n%s"
            .formatted("x".repeat(1_700_000), Files.readString(file)));
    open("keys?at=a/");
    logIn("ann");
    importFile(file);
    browser.see("dialog h2", "150 of 152 keys imported");
    assertTrue(browser.see("dialog details", "permission denied").contains("other"));
    assertTrue(browser.see("dialog details", "too large").contains("a/large"));
    try (BalsaClient root = root()) {
      assertEquals(150, root.kv().get(Get.prefix("")).await().count());
    }
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "throw new TypeError(), 100 keys may or may not have been written",
    "document.querySelector('dialog').close(), You have stopped it"
  })
  void saysWhatWasWrittenWhenItIsInterrupted(String interruption, String reason) throws Exception {
    open("keys");
    browser.run(
        """
        const send = fetch;
        let transactions = 0;
        window.fetch = (url, options) => {
          if (url.endsWith('/txn') && ++transactions === 2) %s;
          return send(url, options);
        }"""
            .formatted(interruption));
    importFile(lines("a/", 1000));
    browser.see("dialog", reason);
    int written = contents("a/").size();
    assertTrue(written > 0 && written < 1000, "written: " + written);
    browser.see("dialog h2", written + " of 1\u202f000 keys imported");
    allowDownloads();
    browser.click("dialog button", "Download the full list");
    Path list = folder.resolve("report.tsv");
    browser.until("not saved: " + list, () -> Files.exists(list));
    assertEquals(
        balsa.client().kv().get(Get.prefix("a/")).await().kvs().stream()
            .map(kv -> kv.keyText() + "\twritten")
            .collect(Collectors.toSet()),
        Files.readAllLines(list).stream()
            .filter(line -> line.endsWith("\twritten"))
            .collect(Collectors.toSet()));
  }

  @Test
  @Tag("extended")
  void continuesAfterAnInterruptionAndNoticesALeaseThatEndsMeanwhile() throws Exception {
    long lease = grant();
    Path file = lines("a/", 300);
    Files.writeString(
        file, Files.readString(file).replace("9\",", "9\",\"lease\":\"%x\",".formatted(lease)));
    open("keys");
    browser.run(
        """
        const send = fetch;
        let transactions = 0;
        window.fetch = async (url, options) => {
          if (url.endsWith('/txn') && ++transactions === 1) throw new TypeError();
          if (url.endsWith('/txn') && transactions === 2) await send('/v3/lease/revoke', {method: 'POST', body: JSON.stringify({ID: arguments[0]})});
          return send(url, options);
        }""",
        Long.toString(lease));
    importFile(file);
    browser.click("dialog button", "Continue");
    browser.see("dialog h2", "270 of 300 keys imported");
    browser.see("dialog", "30 keys skipped, because their lease is gone");
    assertEquals(270, contents("a/").size());
  }

  @Test
  @Tag("extended")
  void keysWhoseAnswerWasLostCountAsWrittenAfterItContinues() throws Exception {
    balsa.client().kv().put("a/1", "old").await();
    open("keys");
    browser.run(
        """
        const send = fetch;
        let transactions = 0;
        window.fetch = async (url, options) => {
          const answer = await send(url, options);
          if (url.endsWith('/txn') && ++transactions === 1) throw new TypeError();
          return answer;
        }""");
    importFile(lines("a/", 10));
    browser.click("dialog button", "Continue");
    browser.see("#toasts", "9 of 10 keys imported; 1 keeps its current value");
  }

  @Test
  @Tag("extended")
  void namesAProxyAsAPossibleLimit() throws Exception {
    open("keys");
    browser.run(
        """
        const send = fetch;
        window.fetch = async (url, options) => url.endsWith('/txn') ? new Response('<html>', {status: 413}) : send(url, options)
        """);
    importFile(lines("a/", 1));
    browser.see("dialog details", "too large for a proxy");
  }

  /** A text, followed by bytes that are not UTF-8. */
  private static Bytes binary(String text, int number, int padding) {
    return Bytes.of(text + number + "é".repeat(padding / 2)).plus(Bytes.of(new byte[] {-1, 0}));
  }

  private List<String> contents(String prefix) {
    List<KeyValue> kvs = balsa.client().kv().get(Get.prefix(prefix)).await().kvs();
    return kvs.stream()
        .map(
            kv ->
                kv.key().toString().replace(prefix, "")
                    + " "
                    + kv.value().hashCode()
                    + " "
                    + kv.lease())
        .toList();
  }

  private long revision() {
    return balsa.client().kv().get(Get.key("any")).await().header().revision();
  }

  private Path lines(String prefix, int count) throws IOException {
    return Files.write(
        Files.createTempFile(folder, "", ".jsonl"),
        IntStream.range(0, count)
            .mapToObj(i -> "{\"key\":\"" + prefix + i + "\",\"value\":\"new\"}")
            .toList());
  }

  private void importFile(Path file) throws IOException {
    choose("Import");
    browser.answer("Import", "input[type=file]", file.toString());
  }

  private void restorePrefix(String prefix, long revision) throws IOException {
    open("keys?at=" + prefix + "&then=" + revision);
    browser.click(".banner button", "Restore these keys");
    browser.click("dialog button", "Restore");
  }

  private void allowDownloads() throws IOException {
    browser.devTools(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", folder.toString()));
  }

  private Path export(String name) throws IOException {
    allowDownloads();
    choose("Export");
    Path file = folder.resolve(name);
    browser.until("not saved: " + file, () -> Files.exists(file));
    return file;
  }
}
