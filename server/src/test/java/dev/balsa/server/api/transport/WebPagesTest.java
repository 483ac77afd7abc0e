package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Ports;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Which web pages may use a member, by the headers that browsers and other programs send. */
class WebPagesTest {

  private static final String PUT = "POST /v3/kv/put";
  private static final String LANGUAGE = "Accept-Language: en-US,en;q=0.9";
  private static final String FIREFOX =
      "User-Agent: Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";
  private static final String UPGRADE =
      "Upgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Version: 13\r\n"
          + "Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==";

  private static final List<String> PAGES =
      List.of("GET /version", "GET /health", "GET /metrics", "GET /debug/vars", "HEAD /readyz");
  private static final List<String> CALLS =
      List.of(PUT, "POST /v3beta/kv/range", "POST /balsa/tree", "OPTIONS /v3/kv/put");

  @AutoClose private EmbeddedBalsa balsa;
  private int port;

  private void start(String... flagsAndValues) {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder().listen();
    for (int i = 0; i < flagsAndValues.length; i += 2) {
      builder.flag(flagsAndValues[i], flagsAndValues[i + 1]);
    }
    balsa = builder.start();
    port = URI.create(balsa.endpoints().get(0)).getPort();
  }

  @Test
  void pagesOfOtherSitesAreRefusedOnEveryPath() throws IOException {
    start();
    for (String origin :
        List.of("http://site.example", "null", "http://127.0.0.1:8080", "http://localhost:2379")) {
      for (String request : concat(PAGES, CALLS)) {
        String response = send(request, "127.0.0.1:2379", "Origin: " + origin);
        assertStatus(403, response);
        assertFalse(response.contains("access-control-"), response);
      }
      assertStatus(403, send("GET /v3/kv/put", "127.0.0.1:2379", "Origin: " + origin, UPGRADE));
    }
    assertTrue(balsa.client().kv().get("a").await().isEmpty());
    String response = send(PUT, "127.0.0.1:2379", "Origin: http://site.example");
    assertTrue(response.contains("--cors=http://site.example"), response);
  }

  @Test
  void aSiteThatPointsItsOwnNameAtTheMemberIsRefused() throws IOException {
    start();
    for (String name : List.of("site.example", "site", "127.0.0.1.example", "localhost.example")) {
      String host = name + ":2379";
      for (String request : CALLS) {
        assertStatus(403, send(request, host, "Origin: http://" + host));
      }
      assertStatus(403, send("GET /v3/watch", host, "Origin: http://" + host, UPGRADE));
      for (String request : PAGES) {
        assertStatus(403, send(request, host, FIREFOX));
        assertStatus(403, send(request, host, "User-Agent: curl/8.5.0", "Accept-Language:"));
      }
    }
    String response = send(PUT, "site.example:2379", "Origin: http://site.example:2379");
    assertTrue(response.contains("--host-whitelist='*,site.example'"), response);
  }

  @Test
  void otherSitesMayLinkToPagesButNotLoadThem() throws IOException {
    start("enable-pprof", "true");
    String foreign = "Sec-Fetch-Site: cross-site";
    assertStatus(200, send("GET /metrics", "localhost", foreign, "Sec-Fetch-Mode: navigate"));
    assertStatus(403, send("GET /metrics", "localhost", foreign, "Sec-Fetch-Mode: no-cors"));
    assertStatus(
        403, send("GET /debug/pprof/heap", "localhost", foreign, "Sec-Fetch-Mode: navigate"));
  }

  @Test
  void theMembersOwnPagesWorkAtItsAddresses() throws IOException {
    start();
    for (String host : List.of("127.0.0.1:2379", "[::1]:2379", "LocalHost:2379", "a.localhost")) {
      for (String request : concat(PAGES, CALLS)) {
        assertStatus(200, send(request, host, "Origin: http://" + host, FIREFOX, LANGUAGE));
      }
      assertStatus(101, send("GET /v3/watch", host, "Origin: http://" + host, UPGRADE));
    }
  }

  @Test
  void programsNeedNoSettingAtAnyName() throws IOException {
    start();
    for (String headers :
        List.of(
            "User-Agent: curl/8.5.0",
            "User-Agent: kube-probe/1.34",
            "User-Agent: Prometheus/3.5.0\r\nX-Forwarded-For: 10.0.0.7",
            "User-Agent: Mozilla/5.0 (Windows NT 10.0; en-US) PowerShell/7.5.2",
            "User-Agent: node\r\nAccept-Language: *\r\nSec-Fetch-Mode: cors")) {
      for (String request : concat(PAGES, CALLS)) {
        assertStatus(200, send(request, "balsa.default.svc:2379", headers));
      }
      assertStatus(101, send("GET /v3/watch", "balsa.default.svc:2379", headers, UPGRADE));
    }
  }

  @Test
  void aProgramThatSendsALanguageMayCallTheGatewayAtAnyName() throws IOException {
    start();
    assertStatus(200, send(PUT, "balsa:2379", "User-Agent: Deno/2.9.6", "Accept-Language: *"));
  }

  @Test
  void theWayToTheConsoleIsOpenBehindAProxyThatChangesTheHost() throws IOException {
    start("cors", "https://proxy.example");
    for (String request : List.of("GET /", "GET /console")) {
      assertStatus(302, send(request, "upstream", FIREFOX, "Accept: text/html"));
    }
  }

  @Test
  void aProxyIsAskedNotToHoldBackTheEventsOfAWatch() throws IOException {
    start();
    URI watch = URI.create(balsa.endpoints().get(0) + "/v3/watch");
    HttpURLConnection call = (HttpURLConnection) watch.toURL().openConnection();
    try {
      call.setDoOutput(true);
      call.getOutputStream().write("{\"create_request\":{}}".getBytes(StandardCharsets.UTF_8));
      assertEquals("no", call.getHeaderField("X-Accel-Buffering"));
    } finally {
      call.disconnect();
    }
  }

  @Test
  void namedSitesAndHostsGetInHoweverTheyAreTyped() throws IOException {
    start(
        "cors", "HTTPS://Admin.example:443/, http://app.example:8000",
        "host-whitelist", "*,DB.example:2379");
    for (String origin : List.of("https://admin.example", "http://app.example:8000")) {
      String response = send(PUT, "any.example", "Origin: " + origin);
      assertStatus(200, response);
      assertTrue(response.contains("access-control-allow-origin: " + origin), response);
      assertStatus(200, send("POST /balsa/tree", "127.0.0.1", "Origin: " + origin));
    }
    assertStatus(200, send(PUT, "db.example:2379", "Origin: http://db.example:2379"));
    assertStatus(403, send(PUT, "site.example:2379", "Origin: http://site.example:2379"));
    assertStatus(403, send(PUT, "db.example:2379", "Origin: http://admin.example"));
  }

  @Test
  void aWildcardOpensEtcdsPathsButNotTheConsolesCalls() throws IOException {
    start("cors", "*");
    assertStatus(200, send(PUT, "127.0.0.1", "Origin: http://site.example"));
    assertStatus(403, send("POST /balsa/tree", "127.0.0.1", "Origin: http://site.example"));
  }

  @Test
  void aReadOnlyConsoleChangesNothingOverWebSocket() throws IOException {
    start("balsa-console", "read-only");
    assertStatus(403, send("GET /v3/kv/put", "localhost", "Origin: http://localhost", UPGRADE));
    assertStatus(101, send("GET /v3/watch", "localhost", "Origin: http://localhost", UPGRADE));
  }

  @Test
  void thePortForMetricsHasTheSameRulesForPagesAndNoneForPrograms() throws IOException {
    int metrics = Ports.free();
    start("listen-metrics-urls", "http://127.0.0.1:" + metrics, "host-whitelist", "db.example");
    port = metrics;
    assertStatus(403, send("GET /metrics", "127.0.0.1", "Origin: http://site.example"));
    assertStatus(403, send("GET /metrics", "site.example", LANGUAGE));
    assertStatus(200, send("GET /metrics", "db.example", LANGUAGE));
    assertStatus(200, send("GET /metrics", "balsa.default.svc", "User-Agent: Prometheus/3.5.0"));
  }

  private static List<String> concat(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private static void assertStatus(int expected, String response) {
    assertEquals(String.valueOf(expected), response.split(" ", 3)[1], response);
  }

  /** Returns the whole response, or the first line of an upgrade, followed by the request. */
  private String send(String request, String host, String... headers) throws IOException {
    String body = request.startsWith("POST") ? "{\"key\":\"YQ==\"}" : "";
    String head =
        "%s HTTP/1.1\r\nHost: %s\r\n%s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n"
            .formatted(request, host, String.join("\r\n", headers), body.length());
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.getOutputStream().write((head + body).getBytes(StandardCharsets.US_ASCII));
      BufferedReader in =
          new BufferedReader(
              new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      String status = in.readLine();
      String rest = status.contains(" 101 ") ? "" : in.lines().collect(Collectors.joining("\n"));
      return String.join("\n", status, rest, head);
    }
  }
}
