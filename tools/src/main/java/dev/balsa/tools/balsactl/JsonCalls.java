package dev.balsa.tools.balsactl;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.AuthenticateRequest;
import dev.balsa.client.tls.TlsLibrary;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpClient.Version;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;

/**
 * Balsa's own API, {@code POST /balsa/...}, for what etcd's API does not offer: JSON over HTTP, on
 * the client port. The calls of one object share their connection and their login. Not thread-safe.
 */
final class JsonCalls {

  private static final int OK = 200;
  private static final int MISSING = 404;

  private final BalsaCtl ctl;
  private final Map<TlsLibrary, HttpClient> clients = new EnumMap<>(TlsLibrary.class);
  private Optional<String> token = Optional.empty();

  JsonCalls(BalsaCtl ctl) {
    this.ctl = ctl;
  }

  /**
   * Calls the first server that answers.
   *
   * @param call the last part of the path
   */
  JsonObject post(String call, JsonObject body) {
    return find(call, body)
        .orElseThrow(
            () ->
                new UserError(
                    UserError.FAILED,
                    "the server does not support this command: it is not Balsa, or runs"
                        + " with --balsa-console=off"));
  }

  /**
   * Calls the first server that answers.
   *
   * @return empty if the server does not have this call
   */
  Optional<JsonObject> find(String call, JsonObject body) {
    return find(ctl.flags().endpoints(), call, body);
  }

  Optional<JsonObject> find(List<String> endpoints, String call, JsonObject body) {
    boolean isReused = token.isPresent();
    if (!isReused) {
      token = ctl.flags().token().or(() -> ctl.flags().login(ctl.terminal()).map(this::token));
    }
    IOException last = null;
    for (String endpoint : endpoints) {
      HttpRequest.Builder request =
          HttpRequest.newBuilder(URI.create(ctl.flags().url(endpoint)).resolve("/balsa/" + call))
              .timeout(ctl.flags().commandTimeout())
              .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
      token.ifPresent(shown -> request.header("Authorization", shown));
      try {
        HttpResponse<String> response = send(request.build());
        if (isReused && response.statusCode() != OK) {
          token = Optional.empty(); // it may have expired, or be older than a change of the users
          return find(endpoints, call, body);
        }
        return read(response);
      } catch (IOException e) {
        last = e;
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new UserError(UserError.FAILED, "interrupted");
      }
    }
    throw new UserError(UserError.BAD_CONNECTION, "cannot reach any server: " + last);
  }

  private HttpClient http(TlsLibrary library) {
    return HttpClient.newBuilder()
        .connectTimeout(ctl.flags().dialTimeout())
        .version(library == TlsLibrary.JDK ? Version.HTTP_2 : Version.HTTP_1_1)
        .sslContext(ctl.flags().sslContext(library))
        .build();
  }

  /**
   * Repeats a request after a TLS failure, because this side may need BoringSSL, and the server may
   * change its library. That is safe: all requests are reads.
   */
  private HttpResponse<String> send(HttpRequest request) throws IOException, InterruptedException {
    Set<String> failures = new LinkedHashSet<>();
    for (TlsLibrary library : List.of(TlsLibrary.JDK, TlsLibrary.fastest(), TlsLibrary.JDK)) {
      try {
        return clients.computeIfAbsent(library, this::http).send(request, BodyHandlers.ofString());
      } catch (SSLException e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
          if (String.valueOf(cause.getMessage()).startsWith("x509: ")) {
            throw new SSLException(cause.getMessage(), e); // the same with every library
          }
        }
        failures.add(String.valueOf(e.getMessage()));
      }
    }
    throw new SSLException(String.join("; ", failures));
  }

  private String token(GlobalFlags.Login login) {
    return ctl.client()
        .raw()
        .read(
            AuthGrpc.getAuthenticateMethod(),
            AuthenticateRequest.newBuilder()
                .setName(login.name())
                .setPassword(login.password())
                .build())
        .await()
        .getToken();
  }

  private static Optional<JsonObject> read(HttpResponse<String> response) {
    if (response.statusCode() == MISSING) {
      return Optional.empty();
    }
    JsonObject json;
    try {
      json = JsonParser.parseString(response.body()).getAsJsonObject();
    } catch (JsonParseException | IllegalStateException e) {
      return Optional.empty(); // the server that answered is not Balsa
    }
    if (response.statusCode() != OK) {
      throw new UserError(UserError.FAILED, json.get("message").getAsString());
    }
    return Optional.of(json);
  }
}
