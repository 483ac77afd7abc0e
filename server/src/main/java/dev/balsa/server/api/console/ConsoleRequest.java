package dev.balsa.server.api.console;

import io.grpc.Attributes;
import java.util.function.UnaryOperator;

/**
 * A request to the console.
 *
 * @param path decoded
 * @param header returns a header by its lower-case name; null if it is missing
 * @param body empty if there is none
 * @param connection the attributes of the client's connection, such as its address
 */
public record ConsoleRequest(
    String method, String path, UnaryOperator<String> header, String body, Attributes connection) {

  /** A request without attributes. */
  ConsoleRequest(String method, String path, UnaryOperator<String> header, String body) {
    this(method, path, header, body, Attributes.EMPTY);
  }

  /** Whether a browser requests a page, as opposed to a program that requests data. */
  boolean wantsPage() {
    String accept = header.apply("accept");
    return method.equals("GET") && accept != null && accept.contains("text/html");
  }
}
