package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.JsonElement;
import dev.balsa.client.Put;
import dev.balsa.programs.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Long names leave room for figures and buttons, in narrow and in wide windows. */
@Tag("extended")
class ConsoleLayoutTest extends ConsoleFixture {

  private static final String LONG_NAME =
      "/service-discovery/the-long-name-of-a-team/europe-west-1/cluster-17/registrations/a";

  @AfterEach
  void restoreWindow() throws IOException {
    browser.devTools("Emulation.clearDeviceMetricsOverride", Map.of());
  }

  @ParameterizedTest
  @ValueSource(ints = {360, 800, 1300})
  void theLoadPageShowsAllFigures(int width) throws Exception {
    resize(width);
    open("load");
    Eventually.until(
        "the key is listed",
        () -> {
          balsa.client().kv().put(LONG_NAME, "1").await(); // a report forgets it after seconds
          return browser.count(".card td", LONG_NAME) > 0;
        });
    assertNothingIsCutOff();
  }

  @ParameterizedTest
  @ValueSource(ints = {360, 800, 1300})
  void theAccessPageShowsAllButtons(int width) throws Exception {
    resize(width);
    open("access");
    browser.click("button", "New role");
    browser.answer("Add", "input", "the-role-of-an-operations-team");
    browser.click(".member button", "Grant access");
    browser.answer("Grant", "input[name=key]", LONG_NAME);
    browser.see(".member li", LONG_NAME);
    browser.click("button", "New user");
    browser.answer("Add", "input[name=name]", "pipeline@example.com", "input[type=password]", "pw");
    browser.see("td", "pipeline@example.com");
    assertNothingIsCutOff();
  }

  @ParameterizedTest
  @ValueSource(ints = {320, 360, 390, 800})
  void theNavigationShowsTheWholeNameOfEveryPage(int width) throws Exception {
    resize(width);
    open("keys");
    browser.see("nav a", "Access");
    assertEquals(
        "",
        browser
            .run(
                "return [...document.querySelectorAll('nav a')].filter(a => a.scrollWidth > a.clientWidth"
                    + " || a.getBoundingClientRect().right > innerWidth).map(a => a.textContent).join()")
            .getAsString());
  }

  /** Leaves screenshots in the build directory. */
  @ParameterizedTest
  @ValueSource(ints = {390, 800, 1300})
  void thePagesOfLeasesAndJobsShowAllButtons(int width) throws Exception {
    resize(width);
    balsa.client().kv().put(Put.of(LONG_NAME, "").withLease(grant())).await();
    String record = "after=2026-01-01T00:00:00Z due=2026-01-02T00:00:00Z attempts=1";
    balsa.client().kv().put(LONG_NAME + "/#job/record", record).await();
    balsa.client().kv().put("jobs/invoices/#job/record", record).await();
    for (String page : List.of("leases", "jobs")) {
      open(page);
      browser.see("td button", page.equals("jobs") ? "Pause" : "Revoke");
      JsonElement image = browser.devTools("Page.captureScreenshot", Map.of());
      Files.write(
          Path.of("target/console-%s-%d.png".formatted(page, width)),
          Base64.getDecoder().decode(image.getAsJsonObject().get("data").getAsString()));
      assertNothingIsCutOff();
    }
  }

  private void resize(int width) throws IOException {
    browser.devTools(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", 900, "deviceScaleFactor", 1, "mobile", false));
  }

  private void assertNothingIsCutOff() throws IOException {
    assertEquals(
        "",
        browser
            .run(
                "return [...document.querySelectorAll('.card')].flatMap(card =>"
                    + " [...card.querySelectorAll('*')].filter(e => e.checkVisibility() &&"
                    + " e.getBoundingClientRect().right > card.getBoundingClientRect().right))"
                    + ".map(e => e.outerHTML).join('\\n')")
            .getAsString());
  }
}
