package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Put;
import dev.balsa.client.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page of locks shows whole queues, and does not guess who holds them, in a real browser. */
@Tag("extended")
class ConsoleLocksTest extends ConsoleFixture {

  private String join(String queue, long lease, String value) {
    String id = Long.toHexString(lease);
    balsa.client().kv().put(Put.of(queue + "/" + id, value).withLease(lease)).await();
    return id;
  }

  private List<String> listedLeases() throws IOException {
    return browser
        .run("return [...document.querySelectorAll('.queue code')].map(id => id.textContent)")
        .getAsJsonArray()
        .asList()
        .stream()
        .map(id -> id.getAsString())
        .toList();
  }

  /** Leaves a screenshot in the build directory. */
  @Test
  void aQueueIsShownInItsOrderAndNobodyIsCalledItsHolder() throws Exception {
    long early = grant();
    List<String> queues =
        List.of(
            join("readers", grant(), "shared"),
            join("readers", early, "shared"),
            join("semaphore", grant(), ""),
            join("semaphore", grant(), ""));
    balsa.client().kv().put(Put.of("semaphore/data", "").withLease(early)).await();
    open("locks");
    String page = browser.see(".members", "semaphore");
    assertEquals(queues, listedLeases());
    assertFalse(page.matches("(?is).*(holder|waiting|leader|election).*"), page);
    String image =
        browser
            .devTools("Page.captureScreenshot", Map.of())
            .getAsJsonObject()
            .get("data")
            .getAsString();
    Files.write(Path.of("target/console-locks.png"), Base64.getDecoder().decode(image));
  }

  @Test
  void aQueueIsWholeBesideManyOlderKeysWithItsPrefix() throws Exception {
    long early = grant();
    String first = join("orders", grant(), "");
    IntStream.range(0, 1_000)
        .mapToObj(i -> balsa.client().kv().put("orders/" + i, ""))
        .toList()
        .forEach(Reply::await);
    List<String> queue = List.of(first, join("orders", grant(), ""), join("orders", early, ""));
    open("locks");
    browser.see(".members", "orders");
    assertEquals(queue, listedLeases());
  }

  @Test
  void aQueueIsWholeAlthoughItsFirstLeaseIsNotAmongThoseThatAreSearched() throws Exception {
    long last = balsa.client().leases().grantUnattended(Duration.ofDays(1)).await();
    List<String> queue = List.of(join("lock", last, ""), join("lock", grant(), ""));
    IntStream.range(0, 1_000)
        .mapToObj(any -> balsa.client().leases().grantUnattended(Duration.ofHours(2)))
        .toList()
        .forEach(Reply::await);
    open("locks");
    browser.see("button", "Search more leases");
    assertEquals(queue, listedLeases());
    browser.click(".queue li:first-child button", "Revoke");
    assertTrue(browser.see("dialog ul", "lock/").endsWith(queue.getFirst()));
  }
}
