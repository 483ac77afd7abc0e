package dev.balsa.server.api.pages;

import dev.balsa.server.api.console.ConsoleRequest;
import io.grpc.Attributes;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;

/**
 * A received HTTP request.
 *
 * @param body the body as text; null if it is not UTF-8, and then the request is refused
 * @param keepAlive whether the connection stays open after the response
 * @param http10 whether it is HTTP/1.0, which has no chunked encoding
 * @param secure whether it came over TLS
 * @param origin the value of Access-Control-Allow-Origin for the response; null to allow only pages
 *     of the same origin
 * @param connection the attributes of the client's connection, such as its address
 */
public record HttpRequestIn(
    HttpQuery query,
    HttpHeaders headers,
    String body,
    boolean keepAlive,
    boolean http10,
    boolean secure,
    String origin,
    Attributes connection) {

  /** Creates a request without attributes. */
  public HttpRequestIn(
      HttpQuery query,
      HttpHeaders headers,
      String body,
      boolean keepAlive,
      boolean http10,
      boolean secure,
      String origin) {
    this(query, headers, body, keepAlive, http10, secure, origin, Attributes.EMPTY);
  }

  /**
   * Returns a copy whose response pages of other origins may not read, for example because the
   * request is refused early.
   */
  public HttpRequestIn ungranted() {
    return new HttpRequestIn(query, headers, body, keepAlive, http10, secure, null, connection);
  }

  /** Returns a copy to keep while the request is served, when its body has been parsed. */
  public HttpRequestIn withoutBody() {
    return new HttpRequestIn(query, headers, "", keepAlive, http10, secure, origin, connection);
  }

  /** Returns the GET request that corresponds to this HEAD request. */
  HttpRequestIn asGet() {
    return new HttpRequestIn(
        query.with("GET"), headers, body, keepAlive, http10, secure, origin, connection);
  }

  /** Returns the request in the form that the console expects. */
  ConsoleRequest forConsole() {
    return new ConsoleRequest(query.method(), query.path(), headers::get, body, connection, null);
  }

  /**
   * Adds the header that lets a page of another origin read the response, if that origin is
   * allowed.
   */
  public void grantOrigin(HttpHeaders answer) {
    if (origin != null) {
      answer.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN, origin);
      answer.set(HttpHeaderNames.ACCESS_CONTROL_ALLOW_METHODS, "POST, GET, OPTIONS, PUT, DELETE");
      answer.set(
          HttpHeaderNames.ACCESS_CONTROL_ALLOW_HEADERS, "accept, content-type, authorization");
    }
  }
}
