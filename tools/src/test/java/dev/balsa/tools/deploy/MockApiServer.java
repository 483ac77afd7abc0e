package dev.balsa.tools.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** As much of Kubernetes' API as Helm's lookup needs, on the loopback interface. */
final class MockApiServer implements AutoCloseable {

  private final Map<String, String> documents = new ConcurrentHashMap<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  MockApiServer() throws IOException {
    documents.put("/version", "{'major':'1','minor':'34','gitVersion':'v1.34.0'}");
    documents.put("/api", "{'versions':['v1']}");
    documents.put(
        "/apis",
        "{'groups':[{'name':'apps','versions':[{'groupVersion':'apps/v1','version':'v1'}]}]}");
    documents.put("/api/v1", resources("v1", "Pod", "Secret", "ConfigMap", "Service"));
    documents.put("/apis/apps/v1", resources("apps/v1", "StatefulSet"));
    server.createContext("/", this::answer);
    server.start();
  }

  private static String resources(String version, String... kinds) {
    return Stream.of(kinds)
        .map(
            kind ->
                "{'name':'%s','kind':'%s','namespaced':true,'verbs':['get']}"
                    .formatted(plural(kind), kind))
        .collect(Collectors.joining(",", "{'groupVersion':'" + version + "','resources':[", "]}"));
  }

  private static String plural(String kind) {
    return kind.toLowerCase(Locale.ROOT) + "s";
  }

  /**
   * Stores an object in the namespace "default".
   *
   * @param fields JSON with single quotes
   */
  void put(String version, String kind, String name, String fields) {
    documents.put(
        "/%s/%s/namespaces/default/%s/%s"
            .formatted(version.equals("v1") ? "api" : "apis", version, plural(kind), name),
        "{'apiVersion':'%s','kind':'%s',%s}".formatted(version, kind, fields));
  }

  private void answer(HttpExchange exchange) throws IOException {
    try (exchange) {
      String found = documents.get(exchange.getRequestURI().getPath());
      String json =
          found == null
              ? "{'apiVersion':'v1','kind':'Status','status':'Failure','reason':'NotFound','code':404}"
              : found;
      exchange.getResponseHeaders().add("Content-Type", "application/json");
      exchange.sendResponseHeaders(found == null ? 404 : 200, 0);
      exchange.getResponseBody().write(json.replace('\'', '"').getBytes(UTF_8));
    }
  }

  /** Writes the file that leads Helm to this server. */
  Path kubeconfig(Path directory) throws IOException {
    return Files.writeString(
        directory.resolve("kubeconfig"),
        """
        {apiVersion: v1, kind: Config, current-context: mock, contexts: [{name: mock, context: {cluster: mock}}],
         clusters: [{name: mock, cluster: {server: "http://127.0.0.1:%d"}}]}
        """
            .formatted(server.getAddress().getPort()));
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
