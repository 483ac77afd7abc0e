package dev.balsa.server.api.pages;

import dev.balsa.server.api.console.ConsoleAnswer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An HTTP response: status, type and content. The array is never modified after construction.
 *
 * @param allow the allowed methods if the request used another one, else null
 * @param headers further headers; if there are any, pages of other origins may not read the
 *     response
 */
public record HttpAnswer(
    int status, String contentType, byte[] content, String allow, Map<String, String> headers) {

  /** The content type of text for people. */
  public static final String PLAIN_TEXT = "text/plain; charset=utf-8";

  /** The content type of data for programs. */
  public static final String JSON = "application/json";

  private static final int OK = 200;
  private static final int TEMPORARY_REDIRECT = 307;

  /** Creates a response without further headers. */
  public HttpAnswer(int status, String contentType, byte[] content, String allow) {
    this(status, contentType, content, allow, Map.of());
  }

  /** Returns a successful response. */
  public static HttpAnswer ok(String contentType, String content) {
    return new HttpAnswer(OK, contentType, content.getBytes(StandardCharsets.UTF_8), null);
  }

  static HttpAnswer of(ConsoleAnswer answer) {
    return new HttpAnswer(
        answer.status(), answer.contentType(), answer.content(), null, answer.headers());
  }

  /** Returns an error as Go sends it: plain text with a line end. */
  public static HttpAnswer error(int status, String text) {
    byte[] content = (text + "\n").getBytes(StandardCharsets.UTF_8);
    return new HttpAnswer(status, PLAIN_TEXT, content, null);
  }

  /**
   * Redirects the client to another path with the same method; a GET response contains a link for
   * people.
   */
  public static HttpAnswer redirect(String method, String location) {
    boolean reads = method.equals("GET") || method.equals("HEAD");
    String safe = location.replace("&", "&amp;").replace("\"", "&#34;").replace("'", "&#39;");
    String link = "<a href=\"" + safe + "\">Temporary Redirect</a>.\n\n";
    return new HttpAnswer(
        TEMPORARY_REDIRECT,
        "text/html; charset=utf-8",
        reads ? link.getBytes(StandardCharsets.UTF_8) : new byte[0],
        null,
        Map.of("Location", location));
  }

  /** Returns the response for an unknown path. */
  public static HttpAnswer notFound() {
    return error(404, "404 page not found");
  }

  /** Returns the response for a method that the page does not support. */
  public static HttpAnswer methodNotAllowed(String allow) {
    HttpAnswer error = error(405, "Method Not Allowed");
    return new HttpAnswer(error.status(), error.contentType(), error.content(), allow);
  }

  /** Whether the status is not 200. */
  public boolean isError() {
    return status != OK;
  }
}
