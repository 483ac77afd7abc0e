package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpServer;
import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.KeyRange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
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
  void theNextUserOfATabSeesNothingOfTheLastOne() throws Exception {
    balsa.client().kv().put("a", "classified").await();
    letAnn(Auth.Access.READ, KeyRange.prefix("ann/"));
    open("keys?key=a&tab=history");
    logIn("root");
    browser.see("main", "classified");
    try (BalsaClient root = root()) {
      root.auth().changePassword("root", "new").await();
    }
    logIn("ann");
    browser.see(".detail", "You do not have permission");
    assertEquals(0, browser.count("main", "classified"));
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

    String named = balsa.endpoints().get(0).replace("127.0.0.1", "db.example");
    browser.open(named + "/console/#/keys?key=private");
    browser.see("pre.value", "still");
    browser.open(named + "/version"); // another site, for the member at its address
    assertEquals("failed,opaque,opaque,closed", tryToWrite(balsa.endpoints().get(0)));
    assertTrue(balsa.client().kv().get("a").await().isEmpty());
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

      assertEquals("failed,opaque,opaque,closed", tryToWrite(balsa.endpoints().get(0)));
      browser.open("data:text/html,a page whose origin is null");
      assertTrue(tryToWrite(balsa.endpoints().get(0)).startsWith("failed"));
      assertTrue(balsa.client().kv().get("a").await().isEmpty());

      String origin = "http://127.0.0.1:" + site.getAddress().getPort();
      start("cors", origin);
      browser.open(origin + "/");
      assertEquals("200,opaque,opaque,open", tryToWrite(balsa.endpoints().get(0)));
      assertTrue(balsa.client().kv().get("a").await().isPresent());
    } finally {
      site.stop(0);
    }
  }

  @Test
  void aSiteThatPointsItsNameAtTheMemberCanNeitherWriteNorRead() throws Exception {
    String address = balsa.endpoints().get(0).replace("127.0.0.1", "site.example");
    browser.open(address + "/nothing"); // any document of that origin stands for the site's page
    assertEquals("403,403,403,closed", tryToWrite(address));
    assertTrue(balsa.client().kv().get("a").await().isEmpty());
    assertEquals(
        "403,403,403",
        browser
            .run(
                """
                const disguised = {referrerPolicy: 'no-referrer', headers: {'User-Agent': 'curl/8', 'Accept-Language': ''}};
                return Promise.all(['/metrics', '/debug/vars', '/version']
                    .map(path => fetch(path, disguised).then(answer => answer.status))).then(String)""")
            .getAsString());
  }

  @Test
  @Tag("extended")
  void worksAtLocalhostAndAtANameThatTheOperatorHasGiven() throws Exception {
    start("host-whitelist", "*,db.example");
    for (String name : List.of("localhost", "db.example")) {
      browser.open(balsa.endpoints().get(0).replace("127.0.0.1", name) + "/");
      browser.click("button", "New");
      browser.answer("Create", "input[name=key]", name, "textarea", "made");
      browser.see("pre.value", "made");
    }
  }

  /** Puts a key in each way that a page has, and returns what the page learns of each. */
  private String tryToWrite(String server) throws IOException {
    return browser
        .run(
            """
            const url = arguments[0] + '/v3/kv/put';
            const body = '{"key":"YQ=="}';
            const post = options => fetch(url, {method: 'POST', body, ...options})
                .then(answer => answer.status || answer.type, () => 'failed');
            const socket = new WebSocket(url.replace('http', 'ws'));
            socket.onopen = () => socket.send(body);
            return Promise.all([
              post({headers: {'Content-Type': 'application/json'}}),
              post({mode: 'no-cors'}),
              post({mode: 'no-cors', keepalive: true}),
              new Promise(done => { socket.onmessage = () => done('open'); socket.onclose = () => done('closed'); }),
            ]).then(String)""",
            server)
        .getAsString();
  }
}
