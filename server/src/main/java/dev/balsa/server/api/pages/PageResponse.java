package dev.balsa.server.api.pages;

import dev.balsa.server.api.console.ConsoleResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * An HTTP response: status, type and content. The array is never modified after construction.
 *
 * @param allow the allowed methods if the request used another one, else null
 * @param headers further headers; if there are any, pages of other origins may not read the
 *     response
 */
public record PageResponse(
    int status, String contentType, byte[] content, String allow, Map<String, String> headers) {

  /** The content type of text for people. */
  public static final String PLAIN_TEXT = "text/plain; charset=utf-8";

  /** The content type of data for programs. */
  public static final String JSON = "application/json";

  private static final int OK = 200;
  private static final int TEMPORARY_REDIRECT = 307;

  /** Creates a response without further headers. */
  public PageResponse(int status, String contentType, byte[] content, String allow) {
    this(status, contentType, content, allow, Map.of());
  }

  /** Returns a successful response. */
  public static PageResponse ok(String contentType, String content) {
    return new PageResponse(OK, contentType, content.getBytes(StandardCharsets.UTF_8), null);
  }

  static PageResponse of(ConsoleResponse answer) {
    return new PageResponse(
        answer.status(), answer.contentType(), answer.content(), null, answer.headers());
  }

  /** Returns an error as Go sends it: plain text with a line end. */
  public static PageResponse error(int status, String text) {
    byte[] content = (text + "\n").getBytes(StandardCharsets.UTF_8);
    return new PageResponse(status, PLAIN_TEXT, content, null);
  }

  /**
   * Redirects the client to another path with the same method; a GET response contains a link for
   * people.
   */
  public static PageResponse redirect(String method, String location) {
    boolean reads = method.equals("GET") || method.equals("HEAD");
    String safe = location.replace("&", "&amp;").replace("\"", "&#34;").replace("'", "&#39;");
    String link = "<a href=\"" + safe + "\">Temporary Redirect</a>.\n\n";
    return new PageResponse(
        TEMPORARY_REDIRECT,
        "text/html; charset=utf-8",
        reads ? link.getBytes(StandardCharsets.UTF_8) : new byte[0],
        null,
        Map.of("Location", location));
  }

  /** Returns the response for an unknown path. */
  public static PageResponse notFound() {
    return error(404, "404 page not found");
  }

  /** Returns the response for a method that the page does not support. */
  public static PageResponse methodNotAllowed(String allow) {
    PageResponse error = error(405, "Method Not Allowed");
    return new PageResponse(error.status(), error.contentType(), error.content(), allow);
  }

  /** Whether the status is not 200. */
  public boolean isError() {
    return status != OK;
  }
}
