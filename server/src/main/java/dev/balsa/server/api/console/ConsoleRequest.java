package dev.balsa.server.api.console;

import dev.balsa.server.state.auth.Credentials;
import io.grpc.Attributes;
import java.util.function.UnaryOperator;

/**
 * A request to the console.
 *
 * @param path decoded
 * @param header returns a header by its lower-case name; null if it is missing
 * @param body empty if there is none
 * @param connection the attributes of the client's connection, such as its address
 * @param commonName the name in the client's certificate; null if it does not authenticate the
 *     caller, as over HTTP
 */
public record ConsoleRequest(
    String method,
    String path,
    UnaryOperator<String> header,
    String body,
    Attributes connection,
    String commonName) {

  private static final String AUTHORIZATION = "authorization";

  /** A request without attributes. */
  ConsoleRequest(String method, String path, UnaryOperator<String> header, String body) {
    this(method, path, header, body, Attributes.EMPTY, null);
  }

  /** Returns the request for a call that has come over gRPC. */
  public static ConsoleRequest ofCall(
      String name, String body, Credentials caller, Attributes connection) {
    return new ConsoleRequest(
        "POST",
        Console.CALLS + name,
        header -> header.equals(AUTHORIZATION) ? caller.token() : null,
        body,
        connection,
        caller.commonName());
  }

  /** Returns what the caller has shown. */
  public Credentials credentials() {
    return new Credentials(Credentials.tokenOf(null, header.apply(AUTHORIZATION)), commonName);
  }

  /** Whether a browser requests a page, as opposed to a program that requests data. */
  boolean wantsPage() {
    String accept = header.apply("accept");
    return method.equals("GET") && accept != null && accept.contains("text/html");
  }
}
