package dev.balsa.jepsen.requests;

import com.google.gson.JsonObject;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.api.AuthenticateResponse;
import dev.balsa.jepsen.live.tls.TlsFiles;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.ChannelCredentials;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The connections of a client to one run of a member, with its tokens. */
final class Connection implements AutoCloseable {
  enum Protocol {
    GRPC,
    HTTP_1_1,
    HTTP_2
  }

  /** The users of a cluster that has any. */
  enum User {
    ROOT("root"),
    /** May read and write all keys, so its permissions are checked. */
    APP("app"),
    /** Has no token. */
    NONE("");

    static final String PASSWORD = "secret";

    final String login;

    User(String login) {
      this.login = login;
    }
  }

  private final int port;
  private final Optional<TlsFiles> tls;
  private final boolean hasUsers;
  private final ManagedChannel channel;
  private final HttpClient http;
  private final Map<User, String> tokens = new EnumMap<>(User.class);

  Connection(int port, Optional<TlsFiles> tls, boolean hasUsers) throws IOException {
    this.port = port;
    this.tls = tls;
    this.hasUsers = hasUsers;
    channel = newChannel();
    HttpClient.Builder builder = HttpClient.newBuilder().proxy(HttpClient.Builder.NO_PROXY);
    http = (tls.isPresent() ? builder.sslContext(tls.get().context()) : builder).build();
  }

  /** Another connection to the member, which the caller shuts down. */
  ManagedChannel newChannel() throws IOException {
    ChannelCredentials credentials =
        tls.isPresent() ? tls.get().credentials() : InsecureChannelCredentials.create();
    return Grpc.newChannelBuilderForAddress("127.0.0.1", port, credentials)
        .proxyDetector(address -> null)
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .disableRetry()
        .build();
  }

  int port() {
    return port;
  }

  String url() {
    return (tls.isPresent() ? "https" : "http") + "://127.0.0.1:" + port;
  }

  /**
   * Starts a call; over gRPC if the gateway does not offer it.
   *
   * @param variant selects among the paths of a method
   */
  Exchange open(Call call, Protocol protocol, User user, int variant) throws InterruptedException {
    List<String> paths = GatewayExchange.pathsOf(call.method());
    if (protocol == Protocol.GRPC || paths.isEmpty()) {
      return new GrpcExchange(channel, call, token(user));
    }
    String path = paths.get(variant % paths.size());
    return new GatewayExchange(call, http(path, Json.of(call.request()), protocol, user));
  }

  /**
   * Sends an HTTP request.
   *
   * @param body null for a GET
   */
  CompletableFuture<HttpResponse<InputStream>> http(
      String path, JsonObject body, Protocol protocol, User user) throws InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .version(
                protocol == Protocol.HTTP_2 && tls.isPresent()
                    ? HttpClient.Version.HTTP_2
                    : HttpClient.Version.HTTP_1_1);
    if (body != null) {
      request.POST(HttpRequest.BodyPublishers.ofString(body.toString()));
    }
    if (!token(user).isEmpty()) {
      request.header("Authorization", token(user));
    }
    return http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofInputStream());
  }

  /** Logs in if necessary; empty if the user needs no token. */
  String token(User user) throws InterruptedException {
    if (!hasUsers || user == User.NONE) {
      return "";
    } else if (!tokens.containsKey(user)) {
      Call login =
          Call.of(
              AuthGrpc.getAuthenticateMethod(),
              AuthenticateRequest.newBuilder().setName(user.login).setPassword(User.PASSWORD));
      Answer answer = new GrpcExchange(channel, login, "").finish();
      if (answer.is(EtcdError.AUTH_NOT_ENABLED)) {
        return "";
      }
      tokens.put(user, answer.as(AuthenticateResponse.class).getToken());
    }
    return tokens.get(user);
  }

  void forgetTokens() {
    tokens.clear();
  }

  @Override
  public void close() {
    channel.shutdownNow();
  }
}
