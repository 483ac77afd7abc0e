package dev.balsa.server.api.console;

import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page that shows who causes the load, in a real browser. */
@Tag("extended")
class ConsoleLoadTest extends ConsoleFixture {

  private final ScheduledExecutorService sender = Executors.newSingleThreadScheduledExecutor();

  @AfterEach
  void stopSending() {
    sender.close();
  }

  @Test
  void theKeyThatIsReadMostIsFoundAndShown() throws Exception {
    balsa.client().kv().put("app/limit", "5").await();
    keepSending(() -> balsa.client().kv().get("app/limit"));
    open("load");
    browser.see("td", "Range");
    browser.click("button", "CPU");
    browser.click("td a", "app/limit");
    browser.see("pre.value", "5");
  }

  @Test
  void theRateOfAKeyLeadsToItsClientsAndAClientToItsRequests() throws Exception {
    keepSending(() -> balsa.client().kv().get("<b>hot"));
    keepSending(() -> balsa.client().kv().put("other", "1"));
    open("load");
    browser.see("td", "Put");
    browser.click("tr:has(a[href$=hot]) a[title='Who sends them']", "");
    browser.see("code", "<b>hot");
    browser.see("td", "Range");
    browser.miss("other");
    browser.click("a[title^='Requests and watchers']", "");
    browser.see("Only requests and watchers of ");
    browser.see("td", "other");
    browser.click("a", "Show all");
    browser.miss("Only requests");
  }

  /** A report forgets requests after seconds, so each step needs new ones. */
  private void keepSending(Supplier<Reply<?>> request) {
    Runnable send =
        () -> {
          var _ = request.get();
        };
    var _ = sender.scheduleWithFixedDelay(send, 0, 200, TimeUnit.MILLISECONDS);
  }

  @Test
  void theNumberOfWatchersLeadsToTheirClients() throws Exception {
    for (String prefix : new String[] {"app/", "app/", "jobs/"}) {
      balsa.client().watches().listen(Watch.prefix(prefix), batch -> {}).started().await();
    }
    open("load");
    browser.see("td", "jobs/");
    browser.click("a[title='Who watches']", "2");
    browser.see("code", "app/");
    browser.see("td a[title^='Requests and watchers']", "");
    browser.miss("jobs/");
  }

  @Test
  void marksMetricsOfAnUnresponsiveMemberAsStale() throws Exception {
    open("load");
    browser.see("Member " + balsa.member(0).name() + " in the last");
    balsa.close();
    browser.see("These figures are out of date");
  }
}
