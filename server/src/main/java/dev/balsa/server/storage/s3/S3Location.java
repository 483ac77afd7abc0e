package dev.balsa.server.storage.s3;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A prefix in a bucket: {@code s3://bucket/prefix?endpoint=URL&region=NAME&path-style=false}. The
 * options override the usual settings of AWS clients.
 *
 * @param prefix empty, or ending in a slash
 */
public record S3Location(
    String bucket,
    String prefix,
    Optional<URI> endpoint,
    Optional<String> region,
    Optional<Boolean> pathStyle) {

  private static final Pattern URL =
      Pattern.compile("(?i)s3://([a-z0-9][\\w.-]*)(?:/+([^?]*?)/*)?(?:\\?(.*))?");

  private static final Set<String> OPTIONS = Set.of("endpoint", "region", "path-style");

  /**
   * Parses a URL.
   *
   * @throws IllegalArgumentException if it is invalid; the message is for the operator
   */
  public static S3Location parse(String text) {
    Matcher url = URL.matcher(text.strip());
    if (!url.matches()) {
      throw new IllegalArgumentException(
          "expected s3://BUCKET/PREFIX; credentials belong in AWS_ACCESS_KEY_ID and"
              + " AWS_SECRET_ACCESS_KEY, the server's address in AWS_ENDPOINT_URL");
    }
    Map<String, String> options = options(url.group(3) == null ? "" : url.group(3));
    return new S3Location(
        url.group(1),
        url.group(2) == null || url.group(2).isEmpty() ? "" : url.group(2) + "/",
        Optional.ofNullable(options.get("endpoint")).map(S3Location::parseEndpoint),
        Optional.ofNullable(options.get("region")),
        Optional.ofNullable(options.get("path-style")).map(S3Location::parseSwitch));
  }

  private static Map<String, String> options(String query) {
    Map<String, String> options = new TreeMap<>();
    for (String option : query.split("&", -1)) {
      String[] parts = option.split("=", 2);
      if (parts.length == 2 && OPTIONS.contains(parts[0]) && !parts[1].isBlank()) {
        options.put(parts[0], URLDecoder.decode(parts[1], StandardCharsets.UTF_8));
      } else if (!option.isEmpty()) {
        throw new IllegalArgumentException(
            "invalid option \"%s\"; expected endpoint=URL, region=NAME or path-style=true|false"
                .formatted(parts[0]));
      }
    }
    return options;
  }

  static URI parseEndpoint(String text) {
    if (!text.matches("(?i)https?://[^\\s/]+\\S*")) {
      throw new IllegalArgumentException(
          "the S3 endpoint \"" + text + "\" must be a URL such as https://s3.example.com:9000");
    }
    return URI.create(text);
  }

  private static boolean parseSwitch(String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException("path-style must be true or false, not \"" + text + "\"");
    }
    return text.equals("true");
  }

  /** The key of an object below the prefix; for the empty name, that which the URL itself names. */
  String key(String name) {
    return name.isEmpty() ? prefix.substring(0, prefix.length() - 1) : prefix + name;
  }

  /** The URL without options. */
  @Override
  public String toString() {
    return "s3://" + bucket + ("/" + prefix).substring(0, prefix.length());
  }
}
