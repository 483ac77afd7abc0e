package dev.balsa.server.api.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.state.apply.CommandKind;
import java.io.BufferedReader;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The gateway: the services as JSON. */
class GatewayTest {

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ServerFixture server = new ServerFixture();
  private final HttpClient client =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @AfterEach
  void stop() {
    server.close();
  }

  private HttpRequest.Builder request(String path, String body) {
    return HttpRequest.newBuilder(
            URI.create("http://127.0.0.1:" + server.address().getPort() + path))
        .timeout(TIMEOUT)
        .POST(HttpRequest.BodyPublishers.ofString(body));
  }

  private HttpResponse<String> post(String path, String body) throws Exception {
    return client.send(request(path, body).build(), HttpResponse.BodyHandlers.ofString());
  }

  /** The lines of a response to a watch. */
  private BufferedReader watch() throws Exception {
    HttpResponse<InputStream> watch =
        client.send(
            request("/v3/watch", "{\"create_request\":{\"key\":\"YQ==\"}}").build(),
            HttpResponse.BodyHandlers.ofInputStream());
    assertEquals(200, watch.statusCode());
    return new BufferedReader(new InputStreamReader(watch.body(), StandardCharsets.UTF_8));
  }

  @Test
  void honorsTheClientsTimeout() throws Exception {
    String lock = "{\"name\":\"bA==\"}";
    assertEquals(200, post("/v3/lock/lock", lock).statusCode());
    HttpResponse<String> late =
        client.send(
            request("/v3/lock/lock", lock).header("Grpc-Timeout", "20m").build(),
            HttpResponse.BodyHandlers.ofString());
    assertEquals(504, late.statusCode());
    assertTrue(late.body().contains("context deadline exceeded"), late.body());
    HttpResponse<String> odd =
        client.send(
            request("/v3/lock/lock", lock).header("Grpc-Timeout", "soon").build(),
            HttpResponse.BodyHandlers.ofString());
    assertEquals(400, odd.statusCode());
    assertTrue(odd.body().contains("invalid grpc-timeout: soon"), odd.body());
  }

  /** Different names would be decoded to the same one. */
  @Test
  void aNameThatIsNotUtf8IsRefused() throws Exception {
    byte[] body = "{\"name\":\"j\u00fcrgen\"}".getBytes(StandardCharsets.ISO_8859_1);
    HttpRequest latin1 =
        request("/v3/auth/user/add", "").POST(HttpRequest.BodyPublishers.ofByteArray(body)).build();
    for (HttpClient.Version version : HttpClient.Version.values()) {
      HttpResponse<String> refused =
          HttpClient.newBuilder()
              .version(version)
              .build()
              .send(latin1, HttpResponse.BodyHandlers.ofString());
      assertEquals(400, refused.statusCode());
      assertEquals(
          "{\"code\":3,\"message\":\"proto: syntax error: invalid UTF-8 in string\"}",
          refused.body());
    }
  }

  @Test
  void aTimeoutOfZeroIsNone() throws Exception {
    HttpRequest range =
        request("/v3/kv/range", "{\"key\":\"YQ==\"}").header("Grpc-Timeout", "0S").build();
    assertEquals(200, client.send(range, HttpResponse.BodyHandlers.ofString()).statusCode());
  }

  @Test
  void idsAreUnsigned() throws Exception {
    String body = post("/v3/kv/range", "{\"key\":\"Zm9v\"}").body();
    assertTrue(
        body.contains("\"cluster_id\":\"" + Long.toUnsignedString(DirectReplica.CLUSTER_ID)), body);
  }

  @Test
  void ignoresHeadersThatAreInvalidInGrpc() throws Exception {
    try (HttpClientProbe probe = new HttpClientProbe(server.address())) {
      probe.send(
          String.join(
              "\r\n",
              "POST /v3/maintenance/status HTTP/1.1",
              "Host: x",
              "Grpc-Metadata-a+b: c",
              "Grpc-Metadata-d: e",
              "Content-Length: 0",
              "",
              ""));
      assertEquals(200, probe.read().status());
    }
  }

  @Test
  void anInFlightCallGetsAResponseAtShutdown() throws Exception {
    BlockingQueue<Runnable> held = new LinkedBlockingQueue<>();
    DirectReplica slow =
        new DirectReplica() {
          @Override
          public void propose(CommandKind kind, byte[] body, CommandReply reply) {
            held.add(() -> super.propose(kind, body, reply));
          }
        };
    String put =
        "POST /v3/kv/put HTTP/1.1\r\nHost: x\r\nContent-Length: 14\r\n\r\n{\"key\":\"YQ==\"}";
    try (ServerFixture fixture = new ServerFixture(slow, ApiSettings.DEFAULT);
        HttpClientProbe probe = new HttpClientProbe(fixture.address())) {
      probe.send(put);
      Runnable release = held.take();
      assertFalse(fixture.port.drain(), "a call is under way");
      release.run();
      assertEquals(200, probe.read().status());
      assertNull(probe.read(), "and the connection ends behind it");
    }
  }

  @Test
  void rejectsDeepNesting() throws Exception {
    assertEquals(400, post("/v3/kv/range", "[".repeat(100_000)).statusCode());
    String txn = "{\"success\":[{\"request_txn\":".repeat(2_000);
    assertEquals(400, post("/v3/kv/txn", txn).statusCode());
    assertEquals(200, post("/v3/maintenance/status", "{}").statusCode());
  }

  @Test
  void aWatchSendsOneLinePerMessageUntilTheClientDisconnects() throws Exception {
    try (BufferedReader lines = watch()) {
      String created = lines.readLine();
      assertTrue(created.startsWith("{\"result\":{\"header\":{"), created);
      assertTrue(created.contains("\"created\":true"), created);
      post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"MQ==\"}");
      String event = lines.readLine();
      assertTrue(event.contains("\"events\":[{\"kv\":{\"key\":\"YQ==\""), event);
      assertEquals(1, server.api.openStreams());
    }
    awaitNoStreams();
  }

  private void awaitNoStreams() {
    Eventually.value("no open stream", () -> server.api.openStreams(), seen -> seen == 0);
  }

  @Test
  void aWatchEndsWithAnErrorLineWhenTheServerStops() throws Exception {
    try (BufferedReader lines = watch()) {
      lines.readLine();
      server.api.stop();
      assertEquals(
          "{\"error\":{\"code\":14,\"message\":\"etcdserver: server stopped\"}}", lines.readLine());
    }
  }

  @Test
  void aLargeValueFits() throws Exception {
    String value = Base64.getEncoder().encodeToString(new byte[1_500_000]);
    assertEquals(
        200, post("/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"" + value + "\"}").statusCode());
    String read = post("/v3/kv/range", "{\"key\":\"YQ==\"}").body();
    assertTrue(read.contains(value));
  }

  @Test
  void convertsLargeMessagesOffTheEventLoopOrRejectsThem() throws Exception {
    String put = "{\"key\":\"YQ==\",\"value\":\"" + "QUJD".repeat(30_000) + "\"}";
    assertEquals(200, post("/v3/kv/put", put).statusCode());
    server.replica.full = true;
    assertEquals(500, post("/v3/kv/put", put).statusCode());
    HttpResponse<String> refused = post("/v3/kv/range", "{\"key\":\"YQ==\"}");
    assertEquals(503, refused.statusCode());
    assertEquals(
        "{\"code\":14,\"message\":\"etcdserver: too many requests; try again later\"}",
        refused.body());
    assertEquals(200, post("/v3/kv/range", "{\"key\":\"Yg==\"}").statusCode());
    server.replica.full = false;
    assertEquals(200, post("/v3/kv/range", "{\"key\":\"YQ==\"}").statusCode());
  }

  @Test
  void aRefusedRequestIsNotAnsweredAgainWhenItsTimeIsUp() throws Exception {
    String put = "{\"key\":\"YQ==\",\"value\":\"" + "QUJD".repeat(30_000) + "\"}";
    String head = " HTTP/1.1\r\nHost: x\r\nContent-Length: ";
    server.replica.full = true;
    try (HttpClientProbe probe = new HttpClientProbe(server.address())) {
      probe.send("POST /v3/kv/put" + head + put.length() + "\r\nGrpc-Timeout: 1n\r\n\r\n" + put);
      assertEquals(500, probe.read().status());
      probe.send("POST /v3/kv/range" + head + "14\r\n\r\n{\"key\":\"Yg==\"}");
      assertEquals(200, probe.read().status());
    }
  }

  @Test
  void smallAnswersOfAStreamDoNotOvertakeLargeOnes() throws Exception {
    try (BufferedReader lines = watch()) {
      assertTrue(lines.readLine().contains("\"created\":true"));
      String large = "\"value\":\"" + "QUJD".repeat(30_000) + "\"";
      for (int i = 0; i < 10; i++) {
        post("/v3/kv/put", "{\"key\":\"YQ==\"" + (i % 2 == 0 ? "," + large : "") + "}");
      }
      Pattern revision = Pattern.compile("\"mod_revision\":\"(\\d+)\"");
      List<Integer> seen = new ArrayList<>();
      while (seen.size() < 10) { // a watcher that has to wait gets several revisions in one line
        String line = lines.readLine();
        revision.matcher(line).results().forEach(each -> seen.add(Integer.valueOf(each.group(1))));
      }
      assertEquals(IntStream.range(2, 12).boxed().toList(), seen);
      server.api.stop();
      assertTrue(lines.readLine().startsWith("{\"error\":"));
    }
  }

  private String raw(String request) throws Exception {
    try (Socket socket = new Socket(server.address().getAddress(), server.address().getPort())) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void anHttp10ClientReceivesNoChunkedEncoding() throws Exception {
    String request = "POST /v3/lease/keepalive HTTP/1.0\r\nConnection: keep-alive\r\n";
    String answer = raw(request + "Content-Length: 8\r\n\r\n{\"ID\":1}");
    String body = answer.substring(answer.indexOf("\r\n\r\n") + 4);
    assertTrue(body.startsWith("{\"result\":{") && body.endsWith("}}\n"), answer);
    assertFalse(answer.contains("chunked"), answer);
  }

  @Test
  void aTargetMayNameTheServer() throws Exception {
    String end = " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n";
    assertTrue(raw("GET http://a:2379/version?x=1" + end).startsWith("HTTP/1.1 200"));
    assertTrue(raw("GET HTTPS://a/health" + end).startsWith("HTTP/1.1 200"));
  }

  @ParameterizedTest
  @CsvSource({
    "//v3/kv/range?a=%2F, /v3/kv/range?a=%2F",
    "/v3/kv/../kv/range, /v3/kv/range",
    "/v3, /v3/",
    "/./version, /version",
    "/a//b/, /a/b/",
    "//evil.example/x, /evil.example/x",
    "/../.., /",
  })
  void redirectsToTheCanonicalPath(String path, String shortest) throws Exception {
    String answer = raw("GET " + path + " HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n");
    assertTrue(answer.startsWith("HTTP/1.1 307 "), answer);
    assertTrue(answer.contains("\r\nLocation: " + shortest + "\r\n"), answer);
    assertTrue(answer.endsWith("<a href=\"" + shortest + "\">Temporary Redirect</a>.\n\n"), answer);
  }
}
