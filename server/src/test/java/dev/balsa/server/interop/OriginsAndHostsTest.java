package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.config.HttpSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/**
 * Cross-origin requests and host names get the same status and CORS headers from etcd and from
 * Balsa, except that Balsa refuses the origins whose requests etcd serves without those headers.
 */
@Needs(Program.ETCD)
class OriginsAndHostsTest {

  private static final String ORIGINS = "http://good.example:8000,http://other.example:8080";
  private static final String HOSTS = "db.example,127.0.0.1,fd00::7";

  private static final List<String> REQUESTS =
      List.of(
          "GET /version",
          "GET /health",
          "OPTIONS /v3/kv/put",
          "OPTIONS /nothing",
          "POST /v3/kv/put");

  /** An empty one stands for a request that has no such header. */
  private static final List<String> FROM =
      List.of(
          "",
          "http://good.example:8000",
          "http://good.example",
          "http://other.example:8080",
          "http://other.example",
          "http://GOOD.example:8000",
          "https://good.example:8000",
          "http://evil.example",
          "null");

  private static final List<String> TO =
      List.of(
          "",
          "db.example",
          "db.example:2379",
          "DB.example",
          "127.0.0.1:2379",
          "[fd00::7]:2379",
          "localhost:2379",
          "db.example.evil",
          "evil.db.example:80",
          "evil:db.example");

  private static List<String> responsesOf(Subject server) {
    List<String> responses = new ArrayList<>();
    for (String request : REQUESTS) {
      FROM.forEach(origin -> responses.add(response(server, request, origin, "db.example")));
      TO.forEach(
          host -> responses.add(response(server, request, "http://good.example:8000", host)));
    }
    return responses;
  }

  private static String response(Subject server, String request, String origin, String host) {
    String body = request.startsWith("POST") ? "{\"key\":\"YQ==\"}" : "";
    String head =
        request
            + " HTTP/1.1\r\nConnection: close\r\nContent-Length: "
            + body.length()
            + "\r\nHost: "
            + host
            + (origin.isEmpty() ? "" : "\r\nOrigin: " + origin);
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.clientPort())) {
      socket
          .getOutputStream()
          .write((head + "\r\n\r\n" + body).getBytes(StandardCharsets.US_ASCII));
      String all = new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
      return request + " of " + origin + " to " + host + ": " + whatCounts(all);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The status, and what a browser goes by. */
  private static String whatCounts(String response) {
    List<String> head = response.substring(0, response.indexOf("\r\n\r\n")).lines().toList();
    List<String> granted =
        head.stream()
            .map(line -> line.toLowerCase(Locale.ROOT))
            .filter(line -> line.startsWith("access-control-"))
            .sorted()
            .toList();
    return head.get(0).split(" ", 3)[1] + " " + granted;
  }

  @Test
  void areAllowedAndRejectedAsInEtcd() {
    List<String> expected;
    try (Subject etcd = EtcdProcess.start("--cors=" + ORIGINS, "--host-whitelist=" + HOSTS)) {
      expected = responsesOf(etcd);
    }
    try (Subject balsa =
        BalsaSubject.start(
            Subjects.HEARTBEAT,
            Subjects.ELECTION_TIMEOUT,
            settings ->
                settings.set(HttpSettings.CORS, ORIGINS).set(HttpSettings.HOST_WHITELIST, HOSTS))) {
      assertEquals(
          String.join("\n", expected).replaceAll("( of \\S+ to .*): 200 \\[]", "$1: 403 []"),
          String.join("\n", responsesOf(balsa)));
    }
    for (String part : List.of(": 200 [access", ": 200 []", ": 421 []")) {
      assertTrue(expected.stream().anyMatch(line -> line.contains(part)), part);
    }
  }

  @Test
  void aWildcardAllowsAllAsEtcdDoesByDefault() {
    try (Subject etcd = Subjects.etcd();
        Subject balsa =
            BalsaSubject.start(
                Subjects.HEARTBEAT,
                Subjects.ELECTION_TIMEOUT,
                settings -> settings.set(HttpSettings.CORS, "*"))) {
      assertEquals(String.join("\n", responsesOf(etcd)), String.join("\n", responsesOf(balsa)));
    }
  }
}
