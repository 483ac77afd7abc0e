package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.programs.Ports;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LoggingSettings;
import dev.balsa.server.platform.logging.LogTap;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The log contains no password, token or key, even at the debug level. */
class SecretsTest {

  private static final Logger ALL = Logger.getLogger("dev.balsa");
  private static final Pattern BCRYPT = Pattern.compile("\\$2[aby]\\$\\d\\d\\$");

  @TempDir private Path directory;

  private final SecureRandom random = new SecureRandom();

  @AutoClose
  private final LogTap tap =
      new LogTap(
          ALL.getName(),
          said -> new SimpleFormatter().format(said) + Arrays.toString(said.getParameters()));

  private final List<String> secrets = new ArrayList<>();
  private String url;

  @BeforeEach
  void listen() {
    ALL.setLevel(Level.ALL);
  }

  @AfterEach
  void stopListening() {
    ALL.setLevel(null);
  }

  private String secret(String what) {
    byte[] drawn = new byte[8];
    random.nextBytes(drawn);
    String made = what + HexFormat.of().formatHex(drawn);
    secrets.add(made);
    return made;
  }

  private BalsaConfig config(String authToken) {
    // With this setting every request counts as slow and is logged.
    return SingleServer.in(directory.resolve(authToken.substring(0, 3)))
        .peerUrl(Ports.url(Ports.free()))
        .set(LoggingSettings.LOG_LEVEL, "debug")
        .set(LoggingSettings.WARNING_APPLY_DURATION, Duration.ofNanos(1))
        .set(LoggingSettings.WARNING_UNARY_REQUEST_DURATION, Duration.ofNanos(1))
        .set(AuthSettings.AUTH_TOKEN, authToken)
        .set(AuthSettings.BCRYPT_COST, 4L)
        .build();
  }

  @Test
  void noSecretIsExposedWithSimpleTokens() throws Exception {
    useEverything("simple");
    slowRequestsWereLogged();
    noSecretWasExposed();
  }

  @Test
  void noSecretIsExposedWithSignedTokens() throws Exception {
    Path key = directory.resolve("key");
    Files.writeString(key, secret("a key of thirty-two bytes or more "));
    useEverything("jwt,sign-method=HS256,priv-key=" + key);
    noSecretWasExposed();
  }

  private void useEverything(String authToken) throws Exception {
    String first = secret("first");
    String second = secret("second");
    String wrong = secret("wrong");
    String root = secret("root");
    try (BalsaServer server = BalsaServer.start(config(authToken))) {
      url = "http://127.0.0.1:" + server.clientPort();
      try (BalsaClient client = BalsaClient.connect(url)) {
        client.auth().addUser("root", root).await();
        client.auth().addRole("root").await();
        client.auth().grantRole("root", "root").await();
        client.auth().addUser("alice", first).await();
        client.auth().changePassword("alice", second).await();
        client.auth().enable().await();
      }
      try (BalsaClient client = BalsaClient.builder().endpoints(url).user("root", root).build()) {
        client.kv().put("a", secret("value")).await();
        client.kv().get("a").await();
        client.auth().changePassword("alice", first).await();
        AuthenticateRequest wrongly =
            AuthenticateRequest.newBuilder().setName("alice").setPassword(wrong).build();
        assertThrows(
            RuntimeException.class,
            () -> client.raw().read(AuthGrpc.getAuthenticateMethod(), wrongly).await());
      }
      throughTheGateway(first, wrong);
    }
  }

  private void throughTheGateway(String password, String wrong) throws Exception {
    String login = "{\"name\":\"alice\",\"password\":\"%s\"}";
    assertEquals(400, post("auth/authenticate", "", login.formatted(wrong)).statusCode());
    String response = post("auth/authenticate", "", login.formatted(password)).body();
    String token = response.replaceAll(".*\"token\":\"([^\"]+)\".*", "$1");
    assertFalse(token.contains("{"), response);
    secrets.add(token);
    assertEquals(403, post("kv/range", token, "{\"key\":\"YQ==\"}").statusCode());
    assertEquals(401, post("kv/range", secret("token"), "{\"key\":\"YQ==\"}").statusCode());
    // Invalid input is not repeated either.
    assertEquals(400, post("auth/authenticate", token, "{\"password\":" + wrong).statusCode());
  }

  private HttpResponse<String> post(String path, String token, String body) throws Exception {
    return HttpCalls.post(url + "/v3/" + path, body, token);
  }

  /** Checks that slow requests are logged with their kind and the duration of each stage. */
  private void slowRequestsWereLogged() {
    String put = received("request stats", "/etcdserverpb.KV/Put");
    assertTrue(
        put.matches("(?s).* queued=[0-9.]+m?s replicated=[0-9.]+m?s applied=[0-9.]+m?s.*"), put);
    String range = received("request stats", "/etcdserverpb.KV/Range");
    assertTrue(range.matches("(?s).* confirmed=[0-9.]+m?s read=[0-9.]+m?s.*"), range);
    String applied = received("apply request took too long", "key:");
    assertTrue(applied.matches("(?s).* took=[0-9.]+m?s.*"), applied);
  }

  private String received(String what, String about) {
    return tap.lines.stream()
        .filter(line -> line.contains(what) && line.contains(about))
        .findFirst()
        .orElseThrow(() -> new AssertionError(what + " " + about + " in " + tap.lines));
  }

  private void noSecretWasExposed() {
    assertTrue(
        tap.lines.stream().anyMatch(line -> line.contains("auth_user_change_password")),
        () -> "requests are told of, or this test sees nothing: " + tap.lines);
    for (String line : tap.lines) {
      assertFalse(BCRYPT.matcher(line).find(), line);
      for (String secret : secrets) {
        String base64 = Base64.getEncoder().encodeToString(secret.getBytes(StandardCharsets.UTF_8));
        assertFalse(line.contains(secret) || line.contains(base64), line);
      }
    }
  }
}
