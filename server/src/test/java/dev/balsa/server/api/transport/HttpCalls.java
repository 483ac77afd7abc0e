package dev.balsa.server.api.transport;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import javax.net.ssl.SSLContext;

/** Sends HTTP requests for pages and for JSON calls. */
public final class HttpCalls {

  private HttpCalls() {}

  /**
   * Requests a page.
   *
   * @param headers names and values in turn
   */
  public static HttpResponse<String> get(String url, String... headers)
      throws IOException, InterruptedException {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    return send(headers.length == 0 ? request : request.headers(headers));
  }

  /**
   * Posts a message.
   *
   * @param token the user's token; empty for none
   */
  public static HttpResponse<String> post(String url, String json, String token)
      throws IOException, InterruptedException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url)).POST(HttpRequest.BodyPublishers.ofString(json));
    return send(token.isEmpty() ? request : request.header("Authorization", token));
  }

  /** Posts a message with the certificate of a client. */
  public static HttpResponse<String> post(SSLContext tls, String url, String json)
      throws IOException, InterruptedException {
    return HttpClient.newBuilder()
        .sslContext(tls)
        .build()
        .send(
            HttpRequest.newBuilder(URI.create(url))
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build(),
            HttpResponse.BodyHandlers.ofString());
  }

  private static HttpResponse<String> send(HttpRequest.Builder request)
      throws IOException, InterruptedException {
    return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
