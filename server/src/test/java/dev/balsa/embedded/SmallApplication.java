package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchIterator;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/** Starts a server, and puts, watches and reads through each of its endpoints. */
public final class SmallApplication {

  static final String DONE = "all of it works";

  private SmallApplication() {}

  /**
   * Throws if a step fails.
   *
   * @param args more programs, each called with the server's address
   */
  public static void main(String[] args) throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      use(balsa.client());
      String endpoint = balsa.endpoints().get(0);
      use(endpoint);
      getOverHttp(endpoint);
      for (String each : args) {
        Class.forName(each)
            .getMethod("main", String[].class)
            .invoke(null, (Object) new String[] {endpoint});
      }
    }
    try (EmbeddedBalsa unlistened = EmbeddedBalsa.start()) {
      use(unlistened.client());
    }
    System.out.println(DONE);
  }

  /** Puts and watches on a server. */
  public static String use(String endpoint) {
    try (BalsaClient client = BalsaClient.connect(endpoint)) {
      return use(client);
    }
  }

  static String use(BalsaClient client) {
    try (WatchIterator changes = client.watches().iterate(Watch.key("greeting"))) {
      changes.watcher().started().await();
      client.kv().put("greeting", "hello").await();
      return changes.next().events().get(0).kv().valueText();
    }
  }

  private static void getOverHttp(String endpoint) throws IOException, InterruptedException {
    HttpRequest range =
        HttpRequest.newBuilder(URI.create(endpoint + "/v3/kv/range"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"Z3JlZXRpbmc=\"}"))
            .build();
    HttpResponse<String> response =
        HttpClient.newHttpClient().send(range, HttpResponse.BodyHandlers.ofString());
    if (!response.body().contains("\"value\":\"aGVsbG8=\"")) {
      throw new IOException("not the greeting: " + response.body());
    }
  }
}
