package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Permissions in the console, in a real browser. */
class ConsoleAccessTest extends ConsoleFixture {

  @Test
  void loggedInUsersSeeWhatTheirRolesPermit() throws Exception {
    balsa.client().kv().put("mine/a", "1").await();
    balsa.client().kv().put("others/b", "2").await();
    open("access");
    browser.click("button", "Create root");
    browser.answer("Create", "input", "secret");
    browser.click("button", "New role");
    browser.answer("Add", "input", "me");
    browser.click("article button", "Grant access");
    browser.answer("Grant", "input[name=key]", "mine/");
    browser.see(".rights", "read and write");
    browser.click("button", "New user");
    browser.answer("Add", "input[name=name]", "ann", "input[name=password]", "pw");
    browser.type("select[aria-label='Add a role to ann']", "me");
    browser.see("tr", "ann");
    browser.click("button", "Turn on");
    browser.click("dialog button", "Turn on");
    browser.see("dialog h2", "Log in");

    browser.open("about:blank");
    open("keys");
    browser.answer("Log in", "input[name=name]", "ann", "input[name=password]", "wrong");
    browser.see("dialog", "authentication failed");
    browser.answer("Log in", "input[name=password]", "pw");
    browser.see("Your roles allow you to read:");
    browser.click("a.row", "mine/");
    browser.click(".row", "a");
    browser.see("pre.value", "1");
    browser.miss("others");
    for (String page : List.of("history", "live")) {
      browser.click("nav a[href*=" + page + "]", "");
      browser.see(".card", "Your roles allow you to read:");
      browser.click("a.row", "mine/");
      browser.see(page.equals("live") ? "Waiting for changes" : "created");
    }
    browser.click("nav a[href*=locks]", "");
    browser.see("No locks or elections");
    String token = browser.run("return sessionStorage.getItem('balsa-token')").getAsString();
    assertFalse(
        browser.run("return location.href + document.cookie").getAsString().contains(token));
  }

  @Test
  void showsAnErrorForAHostNameThatIsNotAllowed() throws Exception {
    String address = balsa.endpoints().get(0).replace("127.0.0.1", "db.example");
    for (String page : List.of("keys", "cluster")) {
      browser.open("about:blank");
      browser.open(address + "/console/#/" + page);
      browser.see("main [role=alert]", "--host-whitelist");
      assertEquals(0, browser.count("main input, main section, main .card", ""), page);
    }
  }

  @Test
  void worksOverTls() throws Exception {
    start("auto-tls", "true");
    balsa.client().kv().put("private", "yes").await();
    open("live");
    browser.see("Waiting for changes");
    balsa.client().kv().put("private", "still").await();
    browser.see(".change", "still");
    open("keys?key=private");
    browser.see("pre.value", "still");
  }

  @Test
  void aReadOnlyConsoleNeitherOffersNorAcceptsChanges() throws Exception {
    start("balsa-console", "read-only");
    balsa.client().kv().put("a", "1").await();
    open("keys?key=a");
    browser.see("pre.value", "1");
    browser.see("header", "read-only");
    browser.miss("Edit");
    assertEquals(
        "403",
        browser
            .run(
                "return fetch('/v3/kv/put', {method: 'POST', body: '{\"key\":\"YQ==\"}'}).then(a"
                    + " => '' + a.status)")
            .getAsString());
    assertEquals("1", value("a"));
  }

  @Test
  void otherSitesCanNeitherCallNorEmbedTheConsole() throws Exception {
    HttpServer site =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    site.createContext(
        "/",
        exchange -> {
          byte[] page =
              "<!doctype html><title>other</title><body>other".getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, page.length);
          exchange.getResponseBody().write(page);
          exchange.close();
        });
    site.start();
    try {
      browser.open("http://127.0.0.1:" + site.getAddress().getPort() + "/");
      assertEquals(
          "nothing",
          browser
              .run(
                  "return fetch(arguments[0] + '/balsa/tree', {method: 'POST', body: '{}'})"
                      + ".then(a => a.text()).catch(e => 'nothing')",
                  balsa.endpoints().get(0))
              .getAsString());
      assertEquals(
          "null",
          browser
              .run(
                  "return new Promise(done => { const frame = document.createElement('iframe');"
                      + " frame.src = arguments[0] + '/console/'; frame.onload = () =>"
                      + " done(String(frame.contentDocument)); document.body.append(frame); })",
                  balsa.endpoints().get(0))
              .getAsString());
      assertTrue(browser.complaints().stream().anyMatch(each -> each.contains("frame-ancestors")));
    } finally {
      site.stop(0);
    }
  }
}
