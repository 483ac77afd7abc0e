package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.api.transport.TestKeys;
import dev.balsa.server.platform.tls.TestAuthority;
import dev.balsa.server.platform.tls.TestAuthority.Wish;
import dev.balsa.server.platform.tls.TlsConfig;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's calls for other programs, over HTTP. */
class ConsoleCallsTest {

  @AutoClose private final EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();

  @Test
  void redirectsBrowsersToTheConsoleAndRespondsToOtherClientsLikeEtcd() throws Exception {
    HttpResponse<String> browser = get("/", "text/html,*/*;q=0.8");
    assertEquals(302, browser.statusCode());
    assertEquals("/console/", browser.headers().firstValue("location").orElseThrow());
    assertEquals("404 page not found\n", get("/", "*/*").body());
    assertTrue(get("/version", "text/html").body().startsWith("{\"etcdserver\""));
    HttpResponse<String> page = get("/console/", "text/html");
    assertTrue(page.body().contains("<title>Balsa</title>"));
    String script = page.body().replaceAll("(?s).*src=\"(.*?/app.js)\".*", "$1");
    assertTrue(
        get("/console/" + script, "*/*")
            .headers()
            .firstValue("cache-control")
            .orElseThrow()
            .contains("immutable"),
        script);
    assertTrue(page.headers().firstValue("access-control-allow-origin").isEmpty());
    String policy = page.headers().firstValue("content-security-policy").orElseThrow();
    assertTrue(policy.contains("frame-ancestors 'none'") && !policy.contains("unsafe"), policy);
    assertEquals(404, get("/console/version.properties", "*/*").statusCode());
    assertEquals(404, get("/console/WebFiles.class", "*/*").statusCode());
  }

  @Test
  void aConsoleThatIsOffSaysHowToSwitchItOn() throws Exception {
    try (EmbeddedBalsa without =
        EmbeddedBalsa.builder().listen().flag("balsa-console", "false").start()) {
      for (String path : new String[] {"/", "/console/", "/balsa/about"}) {
        var response = HttpCalls.get(without.endpoints().get(0) + path, "Accept", "text/html");
        assertEquals(404, response.statusCode());
        assertTrue(response.body().contains("set --balsa-console=on"), response.body());
      }
      assertEquals(
          "404 page not found\n",
          HttpCalls.get(without.endpoints().get(0) + "/", "Accept", "*/*").body());
    }
  }

  @Test
  void servesTreeLevelsAndChangesAsJson() throws Exception {
    balsa.client().kv().put("/a/b", "1").await();
    balsa.client().kv().put("/a/b", "22").await();
    balsa.client().kv().put("/a/c/d", "3").await();
    JsonObject level = post("tree", "{\"prefix\":\"" + base64("/a/") + "\"}");
    assertEquals("2", level.get("keys").getAsString());
    assertEquals(
        "[{\"key\":\"L2EvYg==\",\"create_revision\":\"2\",\"mod_revision\":\"3\",\"version\":\"2\"},"
            + "{\"prefix\":\"L2EvYy8=\",\"keys\":\"1\"}]",
        level.get("entries").toString());
    JsonObject changes = post("changes", "{\"key\":\"" + base64("/a/b") + "\",\"limit\":1}");
    assertEquals("3", changes.get("next").getAsString());
    JsonObject change = changes.getAsJsonArray("changes").get(0).getAsJsonObject();
    assertEquals(base64("22"), change.get("preview").getAsString());
    assertEquals("1", post("tree", "{\"revision\":\"3\"}").get("keys").getAsString());
    String time = change.get("time_ms").getAsString();
    assertEquals(time, post("moment", "{\"revision\":\"3\"}").get("time_ms").getAsString());
    String first = post("moment", "{\"revision\":\"2\"}").get("time_ms").getAsString();
    assertEquals(
        "1", post("moment", "{\"time_ms\":\"" + first + "\"}").get("at_revision").getAsString());
    assertTrue(
        refusal("moment", "{\"time_ms\":\"9000000000000\"}", "").contains("is in the future"));
    assertEquals("3", post("moment", "{\"at\":\"rev 3\"}").get("moment").getAsString());
    assertEquals("4", post("moment", "{\"at\":\"now\"}").get("at_revision").getAsString());
    assertEquals(
        "[{\"prefix\":\"L2EvYy8=\",\"keys\":\"1\"}]",
        post("tree", "{\"contains\":\"" + base64("C") + "\"}").get("entries").toString());
  }

  @Test
  void everyFieldOfACallMayBeLeftOut() throws Exception {
    balsa.client().kv().put("a", "1").await();
    balsa.client().kv().put("b", "1").await();
    assertEquals(2, post("changes", "{\"limit\":2}").getAsJsonArray("changes").size());
    assertEquals("2", post("tree", "{}").get("keys").getAsString());
    assertEquals("3", post("moment", "{}").get("at_revision").getAsString());
  }

  @Test
  void rejectsInvalidArgumentsWithTheReason() throws Exception {
    assertEquals("the body is not a JSON object", refusal("tree", "[1", ""));
    assertEquals("prefix: illegal base64 data", refusal("tree", "{\"prefix\":\"é\"}", ""));
    assertEquals(
        "before must be an integer (a revision)", refusal("changes", "{\"before\":\"x\"}", ""));
    assertEquals(
        "time_ms must be an integer (a time in milliseconds)",
        refusal("moment", "{\"time_ms\":\"noon\"}", ""));
    assertEquals("limit must be an integer (a count)", refusal("tree", "{\"limit\":\"x\"}", ""));
    assertEquals(
        "{\"code\":11,\"message\":\"revision 99 is a future revision; the current revision is"
            + " 1\",\"details\":[]}",
        post("tree", "{\"revision\":\"99\"}").toString());
    assertTrue(refusal("moment", "{\"at\":\"soon\"}", "").startsWith("\"soon\": "));
    assertEquals(
        "zone: unknown time zone Moon",
        refusal("moment", "{\"at\":\"10m\",\"zone\":\"Moon\"}", ""));
    assertEquals("Not Found", refusal("nothing", "", ""));
  }

  @Test
  void enforcesPermissions() throws Exception {
    balsa.client().kv().put("mine/a", "1").await();
    gateway("auth/user/add", "{\"name\":\"root\",\"password\":\"r\"}");
    gateway("auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    gateway("auth/user/add", "{\"name\":\"ann\",\"password\":\"a\"}");
    gateway("auth/role/add", "{\"name\":\"mine\"}");
    gateway(
        "auth/role/grant",
        "{\"name\":\"mine\",\"perm\":{\"permType\":\"READ\",\"key\":\""
            + base64("mine/")
            + "\",\"range_end\":\""
            + base64("mine0")
            + "\"}}");
    gateway("auth/user/grant", "{\"user\":\"ann\",\"role\":\"mine\"}");
    gateway("auth/enable", "{}");
    String mine = "{\"prefix\":\"" + base64("mine/") + "\"}";
    assertEquals("etcdserver: user name is empty", refusal("tree", mine, ""));
    assertEquals("etcdserver: user name is empty", refusal("figures", "{}", ""));
    String token =
        gateway("auth/authenticate", "{\"name\":\"ann\",\"password\":\"a\"}")
            .get("token")
            .getAsString();
    assertEquals("1", send("/balsa/tree", mine, token).get("keys").getAsString());
    assertEquals("etcdserver: permission denied", refusal("tree", "{}", token));
    assertEquals("etcdserver: permission denied", refusal("changes", "{}", token));
  }

  @Test
  void aCertificateOverHttpNamesTheClientInTheAuditLogButIdentifiesNoUser(@TempDir Path directory)
      throws Exception {
    Path log = directory.resolve("audit.log");
    TestAuthority authority = TestAuthority.in(directory, "known");
    TlsConfig.KeyFiles server = authority.issue("server", Wish.of("server", "localhost"));
    TlsConfig.KeyFiles alice = authority.issue("alice", Wish.of("alice", "client.test"));
    try (EmbeddedBalsa audited =
        EmbeddedBalsa.builder()
            .listen()
            .flag("balsa-audit-log", log.toString())
            .flag("balsa-audit-methods", "all")
            .flag("balsa-audit-users", "alice")
            .flag("cert-file", server.certificate().toString())
            .flag("key-file", server.key().toString())
            .flag("trusted-ca-file", authority.certificate().toString())
            .flag("client-cert-auth", "true")
            .start()) {
      String body = "{\"key\":\"" + base64("app/limit") + "\"}";
      String url = "https://localhost:" + URI.create(audited.endpoints().get(0)).getPort();
      SSLContext tls = TestKeys.context(authority, alice);
      assertEquals(200, HttpCalls.post(tls, url + "/v3/kv/put", body).statusCode());
      assertEquals(200, HttpCalls.post(tls, url + "/balsa/changes", body).statusCode());
      audited.client().auth().addUser("root", "root").await();
      audited.client().auth().grantRole("root", "root").await();
      audited.client().auth().enable().await();
      assertEquals(400, HttpCalls.post(tls, url + "/v3/kv/range", body).statusCode());
    }
    String client = "\"cn\":\"alice\",\"client\":\"127.0.0.1:";
    List<String> lines = Files.readAllLines(log);
    assertEquals(2, lines.size(), lines::toString);
    assertTrue(lines.get(0).contains("\"method\":\"Put\"," + client), lines.get(0));
    assertTrue(lines.get(1).contains("\"method\":\"ConsoleChanges\"," + client), lines.get(1));
    assertTrue(lines.get(1).contains("\"key\":\"app/limit\",\"result\":\"OK\""), lines.get(1));
  }

  private HttpResponse<String> get(String path, String accept) throws Exception {
    return HttpCalls.get(balsa.endpoints().get(0) + path, "Accept", accept);
  }

  private JsonObject post(String call, String body) throws Exception {
    return send("/balsa/" + call, body, "");
  }

  /** Why a call was refused. */
  private String refusal(String call, String body, String token) throws Exception {
    return send("/balsa/" + call, body, token).get("message").getAsString();
  }

  private JsonObject gateway(String call, String body) throws Exception {
    return send("/v3/" + call, body, "");
  }

  private JsonObject send(String path, String body, String token) throws Exception {
    String answer = HttpCalls.post(balsa.endpoints().get(0) + path, body, token).body();
    return JsonParser.parseString(answer).getAsJsonObject();
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
