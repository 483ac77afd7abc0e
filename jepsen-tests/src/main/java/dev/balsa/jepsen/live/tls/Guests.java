package dev.balsa.jepsen.live.tls;

import com.google.gson.JsonParser;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyRange;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.UnavailableException;
import dev.balsa.client.Watch;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;

/**
 * Clients that come and go over TLS while others work: each logs in or is known by its certificate,
 * reads, watches briefly, asks for what it may not have, uses the JSON gateway, or disconnects in
 * the middle of a message. They write nothing, so that the history of the others stays complete.
 */
public final class Guests implements AutoCloseable {

  private static final String NAME = "guest";
  private static final String PASSWORD = "word of the guest";
  private static final int PAUSE_MILLIS = 60;

  private final TlsFiles tls;
  private final URI server;
  private final SSLContext context;
  private final HttpClient http;
  private final SplittableRandom random;
  private final Consumer<String> violations;
  private final Thread thread = new Thread(this::visit, "guests");
  private volatile boolean over;

  /**
   * Starts the clients.
   *
   * @param violations receives descriptions of wrong answers
   */
  public Guests(TlsFiles tls, URI server, SplittableRandom random, Consumer<String> violations)
      throws IOException {
    this.tls = tls;
    this.server = server;
    this.random = random;
    this.violations = violations;
    context = tls.context();
    http = HttpClient.newBuilder().sslContext(context).version(HttpClient.Version.HTTP_1_1).build();
    thread.start();
  }

  /** Adds their users, each with a range of keys, to a server without authentication. */
  public static void addUsers(Auth auth) {
    auth.addUser(NAME, PASSWORD).await();
    auth.addUserWithoutPassword(TlsFiles.CERTIFIED).await();
    for (String user : List.of(NAME, TlsFiles.CERTIFIED)) {
      auth.addRole(user).await();
      auth.allow(user, new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.prefix(user + "/"))).await();
      auth.grantRole(user, user).await();
    }
  }

  public HttpClient http() {
    return http;
  }

  private void visit() {
    while (!over) {
      try {
        Thread.sleep(PAUSE_MILLIS);
        switch (random.nextInt(4)) {
          case 0 -> useGateway();
          case 1 -> breakOff();
          case 2 -> read(TlsFiles.CERTIFIED, tls.client(server.toString(), true));
          default -> read(NAME, tls.client(server.toString(), false).user(NAME, PASSWORD));
        }
      } catch (UnavailableException | RetryLaterException | OutcomeUnknownException e) {
        violations.accept("a guest got no answer: " + e);
      } catch (IOException | RuntimeException e) {
        violations.accept("a guest got a wrong answer: " + e);
      } catch (InterruptedException e) {
        return;
      }
    }
  }

  /** Reads and watches what the user may read, and tries two requests that must be refused. */
  private void read(String user, BalsaClient.Builder builder) {
    try (BalsaClient client = builder.build()) {
      client.kv().get(user + "/key").await();
      client.watches().listen(Watch.key(user + "/key"), batch -> {}).started().await();
      requireRefused(() -> client.kv().get("of others").await());
      AuthenticateRequest wrong =
          AuthenticateRequest.newBuilder().setName(NAME).setPassword("wrong").build();
      requireRefused(() -> client.raw().read(AuthGrpc.getAuthenticateMethod(), wrong).await());
    }
  }

  private void requireRefused(Runnable request) {
    try {
      request.run();
    } catch (NotAllowedException | InvalidRequestException expected) {
      return;
    }
    violations.accept("a request without permission was answered");
  }

  private void useGateway() throws IOException, InterruptedException {
    String login = "{\"name\":\"%s\",\"password\":\"%s\"}".formatted(NAME, PASSWORD);
    String response = post("/v3/auth/authenticate", "", login);
    String token = JsonParser.parseString(response).getAsJsonObject().get("token").getAsString();
    post("/v3/kv/range", token, "{\"key\":\"Z3Vlc3Qva2V5\"}"); // guest/key
  }

  private String post(String path, String token, String json)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(server.resolve(path))
            .POST(HttpRequest.BodyPublishers.ofString(json));
    if (!token.isEmpty()) {
      request.header("Authorization", token);
    }
    HttpResponse<String> response =
        http.send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) {
      throw new IOException(path + ": HTTP " + response.statusCode() + " " + response.body());
    }
    return response.body();
  }

  /** Disconnects in the middle of a handshake, or of a request. */
  private void breakOff() throws IOException {
    boolean handshakes = random.nextBoolean();
    InetAddress host = InetAddress.getLoopbackAddress();
    try (Socket socket =
        handshakes
            ? context.getSocketFactory().createSocket(host, server.getPort())
            : new Socket(host, server.getPort())) {
      byte[] request = "POST /v3/kv/r".getBytes(StandardCharsets.US_ASCII);
      socket.getOutputStream().write(handshakes ? request : new byte[] {22, 3});
      socket.getOutputStream().flush();
    }
  }

  @Override
  public void close() {
    over = true;
    thread.interrupt();
    boolean interrupted = false;
    while (thread.isAlive()) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
  }
}
