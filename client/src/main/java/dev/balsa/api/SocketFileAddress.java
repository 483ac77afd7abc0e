package dev.balsa.api;

import io.grpc.netty.shaded.io.netty.channel.unix.DomainSocketAddress;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The address of a Unix domain socket that gRPC accepts whatever letters its path contains. */
public final class SocketFileAddress extends DomainSocketAddress {

  private static final long serialVersionUID = 1L;
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");

  /** Creates the address of the socket at this path. */
  public SocketFileAddress(Path file) {
    super(file.toString());
  }

  /** gRPC makes a URI of this text, escapes only ASCII characters in it, and refuses all others. */
  @Override
  public String toString() {
    return NOT_ASCII
        .matcher(path())
        .replaceAll(letters -> URLEncoder.encode(letters.group(), StandardCharsets.UTF_8));
  }
}
