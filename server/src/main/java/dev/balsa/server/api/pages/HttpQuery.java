package dev.balsa.server.api.pages;

import io.grpc.netty.shaded.io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A request's method, path and parameters.
 *
 * @param path decoded, such as {@code /livez}
 * @param redirect the normalized path to redirect to; empty if the path is normalized already
 * @param accept the value of the Accept header; empty if there is none
 */
public record HttpQuery(
    String method,
    String path,
    String redirect,
    Map<String, List<String>> parameters,
    String accept) {

  /** Limits the memory that a request line can make the server allocate. */
  private static final int MAX_PARAMETERS = 64;

  /** An absolute URL as request target, as clients send it to proxies. */
  private static final Pattern ABSOLUTE = Pattern.compile("(?i)https?://[^/?#]*");

  private static final String GATEWAY = "/v3";

  /**
   * Parses a request line.
   *
   * @throws IllegalArgumentException if the target is malformed
   */
  public static HttpQuery of(String method, String target, String accept) {
    QueryStringDecoder decoder =
        new QueryStringDecoder(
            ABSOLUTE.matcher(target).replaceFirst(""),
            StandardCharsets.UTF_8,
            true,
            MAX_PARAMETERS);
    return new HttpQuery(method, decoder.path(), redirect(decoder), decoder.parameters(), accept);
  }

  private static String redirect(QueryStringDecoder decoder) {
    String path = decoder.path();
    String shortest = path.startsWith("/") ? shortest(path) : path;
    if (shortest.equals(path)) {
      return "";
    }
    try {
      String encoded = new URI(null, null, shortest, null).toASCIIString();
      return decoder.rawQuery().isEmpty() ? encoded : encoded + "?" + decoder.rawQuery();
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException("not a path: " + path, e);
    }
  }

  /**
   * Normalizes a path: removes empty, {@code .} and {@code ..} segments, and keeps a slash at the
   * end.
   */
  private static String shortest(String path) {
    ArrayDeque<String> steps = new ArrayDeque<>();
    for (String step : path.split("/", -1)) {
      if (step.equals("..")) {
        steps.pollLast();
      } else if (!step.isEmpty() && !step.equals(".")) {
        steps.add(step);
      }
    }
    String whole = "/" + String.join("/", steps);
    boolean slash = path.endsWith("/") || whole.equals(GATEWAY);
    return slash && !steps.isEmpty() ? whole + "/" : whole;
  }

  /** Returns a copy with another method. */
  HttpQuery with(String otherMethod) {
    return new HttpQuery(otherMethod, path, redirect, parameters, accept);
  }

  boolean has(String parameter) {
    return parameters.containsKey(parameter);
  }

  List<String> all(String parameter) {
    return parameters.getOrDefault(parameter, List.of());
  }
}
