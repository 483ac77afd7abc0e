package dev.balsa.api;

import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import java.io.File;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The address of a Unix domain socket that gRPC accepts whatever letters its path contains. */
public final class SocketFileAddress extends DomainSocketAddress {

  private static final long serialVersionUID = 1L;
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");

  private static final Pattern NO_ESCAPE = Pattern.compile("%(?!\\p{XDigit}{2})");

  /** The path to use while there is no file at the first one. */
  private final String fallback;

  /** Creates the address of the socket at this path. */
  public SocketFileAddress(Path file) {
    this(file.toString(), file.toString());
  }

  private SocketFileAddress(String path, String fallback) {
    super(path);
    this.fallback = fallback;
  }

  /**
   * Creates the address for the path in a client's endpoint. Programs either append a file's path
   * to {@code unix://}, or copy the server's URL, in which {@code %} escapes a byte and {@code ?}
   * or {@code #} ends the path.
   */
  public static SocketFileAddress ofEndpoint(String path) {
    String escaped = NO_ESCAPE.matcher(path.split("[?#]", 2)[0]).replaceAll("%25");
    return new SocketFileAddress(
        path, URLDecoder.decode(escaped.replace("+", "%2B"), StandardCharsets.UTF_8));
  }

  /** Decided for each connection, because the server may start after the client. */
  @Override
  public String path() {
    String literal = super.path();
    return literal.equals(fallback) || new File(literal).exists() ? literal : fallback;
  }

  /** gRPC makes a URI of this text, escapes only ASCII characters in it, and refuses all others. */
  @Override
  public String toString() {
    return NOT_ASCII
        .matcher(super.path())
        .replaceAll(letters -> URLEncoder.encode(letters.group(), StandardCharsets.UTF_8));
  }
}
