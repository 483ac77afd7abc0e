package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.server.api.console.Browser;
import io.grpc.InsecureServerCredentials;
import io.grpc.Server;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code balsactl console}. */
class ConsoleCommandTest {

  private static final String SECRET = "0123456789abcdef".repeat(4);
  private static final String KEY_A = "{\"key\":\"YQ==\"}";
  private static final String PUT_A = "{\"key\":\"YQ==\",\"value\":\"Mg==\"}";
  private static final String WATCH_A = "{\"create_request\":" + KEY_A + "}";

  @TempDir private Path directory;

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private EmbeddedBalsa balsa;
  private Ctl.Running console;
  private URI link;

  @AfterEach
  void stop() {
    http.shutdownNow();
    try {
      if (console != null) {
        assertEquals(0, console.interrupt().exit());
      }
    } finally {
      if (balsa != null) {
        balsa.close();
      }
    }
  }

  /** A member as in an application: with a secret, and without a console or a gateway. */
  private EmbeddedBalsa.Builder securedMember() {
    return EmbeddedBalsa.builder()
        .join("127.0.0.1:" + Ports.free())
        .directory(directory)
        .voters(1)
        .joinSecretValue(SECRET)
        .flag("bcrypt-cost", "4");
  }

  private Ctl ctl() {
    return new Ctl(String.join(",", balsa.endpoints()));
  }

  private void open(String... flags) {
    open(ctl(), flags);
  }

  private void open(Ctl ctl, String... flags) {
    List<String> words = new ArrayList<>(List.of("console"));
    words.addAll(List.of(flags));
    console = ctl.start(Map.of(), "", words.toArray(String[]::new));
    Eventually.value(
        "the link", console::printed, out -> out.endsWith("\n") || console.exit().isDone());
    assertFalse(console.exit().isDone(), () -> console.end().toString());
    link = URI.create(console.printed().strip());
  }

  private String token() {
    return link.getQuery().substring("token=".length());
  }

  private HttpRequest request(String path, String body, String... headers) {
    return HttpRequest.newBuilder(link.resolve(path))
        .header("Content-Type", "application/json")
        .headers(headers)
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  private HttpResponse<String> post(String path, String body, String... headers) throws Exception {
    return http.send(request(path, body, headers), BodyHandlers.ofString());
  }

  private JsonObject call(String path, String body) throws Exception {
    HttpResponse<String> response = post(path, body, "Authorization", token());
    assertEquals(200, response.statusCode(), response::body);
    return JsonParser.parseString(response.body()).getAsJsonObject();
  }

  private Stream<String> stream(String path, String body) throws Exception {
    return http.send(request(path, body, "Authorization", token()), BodyHandlers.ofLines()).body();
  }

  /** Sends a request with a Host header that the JDK's client would not allow. */
  private String postAs(String host) throws IOException {
    try (Socket socket = new Socket(link.getHost(), link.getPort())) {
      String request =
          "POST /v3/kv/range HTTP/1.1\r\nHost: %s\r\nOrigin: http://%s\r\nAuthorization: %s\r\n"
                  .formatted(host, host, token())
              + "Connection: close\r\nContent-Length: %d\r\n\r\n%s"
                  .formatted(KEY_A.length(), KEY_A);
      socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void onlyThePagesOfTheLinkActWithTheCommandsCredentials() throws Exception {
    balsa = securedMember().flag("root-password", "pw").start();
    Output anonymous = ctl().balsactl("", "console", "--secret", SECRET);
    assertEquals("Error: the cluster requires a user: add --user NAME\n", anonymous.err());
    open("--secret", SECRET, "--user", "root:pw");
    assertTrue(InetAddress.getByName(link.getHost()).isLoopbackAddress());

    for (String path : List.of("/v3/kv/put", "/v3/watch", "/balsa/tree", "/balsa/about")) {
      for (String wrong : List.of("", "Bearer", token().substring(1), token() + "0")) {
        assertEquals(403, post(path, "{}", "Authorization", wrong).statusCode());
      }
      assertEquals(403, post(path, "{}", "Cookie", "token=" + token()).statusCode(), path);
      for (String origin : List.of("http://evil.example", "http://127.0.0.1:1", "null")) {
        HttpResponse<String> foreign = post(path, "{}", "Authorization", token(), "Origin", origin);
        assertEquals(403, foreign.statusCode(), origin);
      }
    }
    assertTrue(postAs("evil.example:" + link.getPort()).startsWith("HTTP/1.1 403"));
    assertTrue(postAs("localhost:" + link.getPort()).startsWith("HTTP/1.1 200"));

    HttpResponse<String> page =
        http.send(HttpRequest.newBuilder(link).build(), BodyHandlers.ofString());
    assertFalse(page.body().contains(token()));
    assertEquals(List.of(), page.headers().allValues("Set-Cookie"));
    assertEquals(List.of("DENY"), page.headers().allValues("X-Frame-Options"));
    assertEquals(List.of("no-referrer"), page.headers().allValues("Referrer-Policy"));
    assertEquals(404, post("/metrics", "", "Authorization", token()).statusCode());

    assertEquals(
        "root", call("/balsa/about", "{}").getAsJsonObject("caller").get("user").getAsString());
    try (Stream<String> watch = stream("/v3/watch", WATCH_A)) {
      Iterator<String> lines = watch.iterator();
      assertTrue(lines.next().contains("\"created\":true"));
      call("/v3/kv/put", PUT_A);
      assertTrue(lines.next().contains("\"value\":\"Mg==\""));
    }
    assertEquals(1, call("/balsa/tree", "{}").get("keys").getAsInt());
    assertTrue(call("/balsa/figures", "{}").has("series"));
    String mistake = post("/balsa/tree", "{\"limit\":\"x\"}", "Authorization", token()).body();
    assertTrue(mistake.contains("limit must be an integer"), mistake);
    String future = post("/v3/kv/compaction", "{\"revision\":9}", "Authorization", token()).body();
    assertTrue(future.contains("\"etcdserver: mvcc: required revision is a future"), future);
  }

  @Test
  void aReadOnlyConsoleStaysReadOnly() throws Exception {
    balsa = EmbeddedBalsa.builder().listen().flag("balsa-console", "read-only").start();
    open();
    String[] ofPage = {"Authorization", token(), "Origin", "http://" + link.getAuthority()};
    assertEquals(200, post("/v3/kv/range", KEY_A, ofPage).statusCode());
    assertEquals(403, post("/v3/kv/put", PUT_A, ofPage).statusCode());
    Output taken = ctl().balsactl("", "console", "--port", "" + link.getPort());
    assertTrue(taken.err().startsWith("Error: cannot listen on port"), taken::toString);
  }

  @Test
  void itNeedsNoConsoleOnTheServerButThisRelease() throws Exception {
    balsa = EmbeddedBalsa.builder().listen().flag("balsa-console", "off").start();
    assertEquals(0, ctl().balsactl("", "tree").exit());
    Server older =
        NettyServerBuilder.forAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                InsecureServerCredentials.create())
            .build()
            .start();
    try {
      for (String command : List.of("console", "tree", "top")) {
        Output refused = new Ctl("127.0.0.1:" + older.getPort()).balsactl("", command);
        assertTrue(refused.err().contains("it is etcd, or a Balsa before"), refused::toString);
      }
    } finally {
      older.shutdownNow();
    }
  }

  @Test
  @Tag("extended")
  void largeValuesAndSnapshotsArriveWhole() throws Exception {
    balsa = securedMember().start();
    open("--secret", SECRET);
    byte[] value = new byte[1_400_000];
    Random random = new Random(1);
    Base64.Encoder base64 = Base64.getEncoder();
    for (byte key = 1; key <= 20; key++) {
      random.nextBytes(value);
      call(
          "/v3/kv/put",
          "{\"key\":\"%s\",\"value\":\"%s\"}"
              .formatted(base64.encodeToString(new byte[] {key}), base64.encodeToString(value)));
    }
    JsonObject all = call("/v3/kv/range", "{\"key\":\"AA==\",\"range_end\":\"AA==\"}");
    JsonObject last = all.getAsJsonArray("kvs").get(19).getAsJsonObject();
    assertEquals(base64.encodeToString(value), last.get("value").getAsString());
    Output history =
        ctl().balsactl("", "--secret", SECRET, "history", "--prefix", "", "-w", "json");
    assertTrue(history.out().length() > 20 * value.length, history::err);

    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (Stream<String> lines = stream("/v3/maintenance/snapshot", "{}")) {
      lines
          .map(line -> JsonParser.parseString(line).getAsJsonObject().getAsJsonObject("result"))
          .forEach(
              part -> file.writeBytes(Base64.getDecoder().decode(part.get("blob").getAsString())));
    }
    byte[] bytes = file.toByteArray();
    int end = bytes.length - 32;
    assertTrue(end > 20 * value.length);
    assertTrue(
        MessageDigest.isEqual(
            MessageDigest.getInstance("SHA-256").digest(Arrays.copyOf(bytes, end)),
            Arrays.copyOfRange(bytes, end, bytes.length)));
  }

  private String shownMember() throws Exception {
    return call("/balsa/about", "{}").get("member_id").getAsString();
  }

  private int indexOf(String member) {
    return IntStream.range(0, 3)
        .filter(i -> Long.toUnsignedString(balsa.member(i).id()).equals(member))
        .findFirst()
        .orElseThrow();
  }

  @Test
  @Tag("extended")
  void itStaysWithOneMemberUntilThatIsLostOrCutOff() throws Exception {
    balsa = EmbeddedBalsa.builder().members(3).listen().breakable().start();
    open();
    String first = shownMember();
    for (int i = 0; i < 10; i++) {
      assertEquals(first, shownMember());
    }
    try (Stream<String> watch = stream("/v3/watch", WATCH_A)) {
      Iterator<String> lines = watch.iterator();
      assertTrue(lines.next().contains("\"created\":true"));
      balsa.faults().kill(balsa.member(indexOf(first)));
      String end = lines.next();
      assertTrue(end.contains("\"code\":14"), end);
    }
    String second = shownMember();
    assertNotEquals(first, second);
    Eventually.passes(() -> call("/v3/kv/put", PUT_A));
    String lost =
        post("/balsa/member", "{\"id\":\"" + first + "\"}", "Authorization", token()).body();
    assertTrue(lost.contains("unreachable from this member"), lost);
    assertEquals(second, shownMember());

    balsa.member(indexOf(first)).start();
    balsa.faults().isolate(balsa.member(indexOf(second)));
    Eventually.passes(
        () -> {
          call("/v3/maintenance/status", "{}");
          assertNotEquals(second, shownMember());
        });
    Eventually.passes(() -> call("/v3/kv/put", PUT_A));
  }

  @Test
  @Tag("extended")
  @Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
  void aBrowserNeedsTheLinkOnceAndThenShowsChangesAsTheyHappen() throws Exception {
    balsa = securedMember().flag("root-password", "pw").start();
    open("--secret", SECRET, "--user", "root:pw");
    String pages = link.resolve("/console/").toString();
    try (Browser browser = Browser.start()) {
      browser.open(pages);
      browser.see("open the link that balsactl console has printed");
      browser.open(link.toString());
      browser.see("#person", "root");
      assertFalse(
          browser.run("return location.href + document.cookie").toString().contains(token()));
      ctl().balsactl("", "--secret", SECRET, "--user", "root:pw", "put", "greeting", "hello");
      browser.see("greeting");

      browser.run("sessionStorage.clear()"); // as in a new tab
      browser.open("about:blank");
      browser.open(pages + "#/cluster");
      browser.see("1 voter");
    }
  }

  @Test
  @Tag("extended")
  @Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
  void unsavedTextDoesNotKeepATabFromFollowingAnotherLink() throws Exception {
    balsa = EmbeddedBalsa.builder().listen().start();
    balsa.client().kv().put("a", "classified").await();
    open();
    try (Browser browser = Browser.start()) {
      browser.open(link + "#/keys?key=a");
      browser.click("button", "Edit");
      browser.see("textarea", "");
      // WebDriver always answers "Leave", so the page records whether a user could have stayed.
      browser.run(
          """
          document.querySelector('textarea').value += ' and unsaved';
          addEventListener('beforeunload', event => { sessionStorage.asked = event.defaultPrevented; });
          open(arguments[0])""",
          link.toString().replace(token(), "another"));
      Eventually.equal(
          "false", () -> browser.run("return String(sessionStorage.asked)").getAsString());
      browser.see("main", "The console is not available");
    }
  }

  @Test
  @Tag("extended")
  @Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
  void anOldLinkAndAnOldPasswordAreNamedAsTheCause() throws Exception {
    balsa = securedMember().flag("root-password", "pw").start();
    open("--secret", SECRET, "--user", "root:pw");
    try (Browser browser = Browser.start()) {
      browser.open(link.toString().replace(token(), "old"));
      String refusal = browser.see("main", "from an earlier start");
      Eventually.equal(
          "The console is not available", () -> browser.see("main h3", "not available"));
      assertFalse(refusal.contains(link.getHost()), refusal);

      browser.open(link.toString());
      browser.see("No keys yet");
      String[] change = {
        "--secret", SECRET, "--user", "root:pw", "user", "passwd", "root", "--interactive=false"
      };
      assertEquals(0, ctl().balsactl("new\n", change).exit());
      assertFalse(browser.see("body", "start balsactl console again").contains("Log in"));
    }
  }

  @Test
  @Tag("extended")
  @Needs({Program.CHROMEDRIVER, Program.CHROMIUM})
  void aFollowerShowsACommandThatTransfersLeadershipAndLoadNamesItsMember() throws Exception {
    balsa = EmbeddedBalsa.builder().members(3).listen().start();
    EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
    EmbeddedMember follower = balsa.member(balsa.member(0).equals(leader) ? 1 : 0);
    open(new Ctl(follower.endpoint()));
    try (Browser browser = Browser.start()) {
      browser.open(link + "#/load");
      browser.see("Member " + follower.name() + " in the last");
      browser.open(link.resolve("/console/#/cluster").toString());
      browser.click("button", "Transfer leadership");
      String[] words = browser.see("dialog code", "move-leader").split("[ =]", -1);
      assertEquals("ETCDCTL_ENDPOINTS", words[0]);
      Output moved = new Ctl(words[1]).balsactl("", words[3], words[4]);
      assertEquals(0, moved.exit(), moved::toString);
    }
  }

  @Test
  @Tag("extended")
  void aPeerPortIsNamedAsALikelyCause() {
    String secured = "127.0.0.1:" + Ports.free();
    balsa = securedMember().join(secured).start();
    Output refused = new Ctl(secured).balsactl("", "console", "--secret", SECRET);
    assertTrue(refused.err().contains("peer port"), refused::toString);
  }

  @Test
  @Tag("extended")
  void aPeerPortWithoutTlsIsNamedToo() {
    String plain = "127.0.0.1:" + Ports.free();
    balsa = EmbeddedBalsa.builder().join(plain).directory(directory).voters(1).start();
    Output refused = new Ctl(plain).balsactl("", "console");
    assertTrue(refused.err().contains("peer port"), refused::toString);
  }
}
