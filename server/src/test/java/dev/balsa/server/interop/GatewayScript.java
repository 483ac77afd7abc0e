package dev.balsa.server.interop;

import dev.balsa.programs.Eventually;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Plays {@code gateway.txt}, which describes its format, to the JSON gateway of a server. */
final class GatewayScript {

  private static final Path SCRIPT = Path.of("src/test/resources/gateway.txt");
  private static final Pattern VARIABLE = Pattern.compile("\\$([a-z]+)");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final String server;
  private final List<Exchange> exchanges = new ArrayList<>();
  private final Map<String, String> variables = new TreeMap<>();
  private final Map<String, CompletableFuture<HttpResponse<Stream<String>>>> started =
      new TreeMap<>();
  private String authorization = "";

  private GatewayScript(Subject subject) {
    server = "http://" + subject.endpoint();
  }

  /**
   * A request and its response.
   *
   * @param authorization the header of the request; empty if it had none
   * @param lines the lines of the response, as far as they were read
   */
  record Exchange(
      String method,
      String path,
      String body,
      String authorization,
      int status,
      List<String> lines) {}

  /** Runs the whole script and returns the requests in their order. */
  static List<Exchange> play(Subject subject) throws IOException, InterruptedException {
    GatewayScript script = new GatewayScript(subject);
    List<String> lines =
        Files.readAllLines(SCRIPT).stream()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    for (int i = 0; i < lines.size(); ) {
      int next = i + 1;
      while (next < lines.size() && lines.get(next).startsWith("  ")) {
        next++;
      }
      try {
        script.step(lines.get(i), lines.subList(i + 1, next));
      } catch (IOException | CompletionException e) {
        throw new IOException(subject.name() + " failed the step " + lines.get(i), e);
      }
      i = next;
    }
    return script.exchanges;
  }

  private void step(String line, List<String> meanwhile) throws IOException, InterruptedException {
    String[] words = VARIABLE.matcher(line).replaceAll(this::value).split(" ", 2);
    String rest = words.length == 1 ? "" : words[1];
    String[] more = rest.split(" ", 2);
    switch (words[0]) {
      case "let" -> variables.put(more[0], lastValueOf(more[1].replace("= ", "")));
      case "authorization" -> authorization = rest;
      case "start" -> {
        String[] pathAndBody = more[1].split(" ", 2);
        HttpRequest request = request("POST", pathAndBody[0], pathAndBody[1]);
        started.put(more[0], http.sendAsync(request, BodyHandlers.ofLines()));
      }
      case "cancel" -> started.get(rest).cancel(true);
      case "join" -> {
        HttpResponse<Stream<String>> response = started.get(rest).join();
        String path = response.uri().getPath();
        List<String> lines = response.body().toList();
        exchanges.add(new Exchange("POST", path, "", authorization, response.statusCode(), lines));
      }
      case "await" -> awaitKeys("\"count\":\"" + more[0] + "\"", more[1]);
      default -> {
        if (words[0].startsWith("/")) {
          send("POST", words[0], rest, Integer.MAX_VALUE, meanwhile);
        } else if (Character.isDigit(words[0].charAt(0))) {
          send("POST", more[0], more[1], Integer.parseInt(words[0]), meanwhile);
        } else {
          send(words[0], rest, "", Integer.MAX_VALUE, meanwhile);
        }
      }
    }
  }

  private void awaitKeys(String count, String range) throws IOException, InterruptedException {
    Eventually.contains(
        count,
        () -> http.send(request("POST", "/v3/kv/range", range), BodyHandlers.ofString()).body());
  }

  /**
   * Debian's etcd answers a membership change before its Raft node has recorded it as applied.
   * Until then, the node drops the next change, which is never answered. A linearizable read waits
   * for it.
   */
  private void awaitLastMembershipChange() throws IOException, InterruptedException {
    http.send(request("POST", "/v3/kv/range", "{\"key\":\"YQ==\"}"), BodyHandlers.discarding());
  }

  private String value(java.util.regex.MatchResult variable) {
    return Matcher.quoteReplacement(variables.get(variable.group(1)));
  }

  /**
   * The first field with this name in the last response: a text without its quotes, or an object.
   */
  private String lastValueOf(String field) {
    String response = exchanges.get(exchanges.size() - 1).lines().get(0);
    Matcher found =
        Pattern.compile("\"%s\": ?(?:\"([^\"]*)\"|(\\{[^}]*}))".formatted(field)).matcher(response);
    if (!found.find()) {
      throw new IllegalStateException("no " + field + " in " + response);
    }
    return found.group(1) == null ? found.group(2) : found.group(1);
  }

  private HttpRequest request(String method, String path, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(server + path))
            .timeout(TIMEOUT)
            .header("Content-Type", "application/json")
            .method(
                method,
                method.equals("POST") ? BodyPublishers.ofString(body) : BodyPublishers.noBody());
    return (authorization.isEmpty() ? request : request.header("Authorization", authorization))
        .build();
  }

  private void send(
      String method, String path, String text, int linesToRead, List<String> afterFirstLine)
      throws IOException, InterruptedException {
    String body = text.replace("\\n", "\n").replace("\\t", "\t");
    if (path.startsWith("/v3/cluster/member/")) {
      awaitLastMembershipChange();
    }
    int place = exchanges.size();
    HttpResponse<InputStream> response =
        http.send(request(method, path, body), BodyHandlers.ofInputStream());
    List<String> lines = new ArrayList<>();
    try (BufferedReader in =
        new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
      for (String line; lines.size() < linesToRead && (line = in.readLine()) != null; ) {
        lines.add(line);
        for (String step : lines.size() == 1 ? afterFirstLine : List.<String>of()) {
          step(step.replaceFirst("^ +(\\+ )?", ""), List.of());
          if (step.startsWith("  + ")) {
            lines.add(in.readLine());
          }
        }
      }
    }
    exchanges.add(
        place, new Exchange(method, path, body, authorization, response.statusCode(), lines));
  }
}
