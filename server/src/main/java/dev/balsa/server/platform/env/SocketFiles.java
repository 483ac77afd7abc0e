package dev.balsa.server.platform.env;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.net.BindException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.util.Collection;

/** Unix domain socket files, which stay behind when a process dies. */
public final class SocketFiles {

  private static final Log LOG = Log.of(SocketFiles.class);

  private SocketFiles() {}

  /** Whether the scheme of a URL is {@code unix} or {@code unixs}. */
  public static boolean isSocketUrl(URI url) {
    return url.getScheme().equals("unix") || url.getScheme().equals("unixs");
  }

  /** Returns the path of such a URL, as in etcd: a/b for unix://a/b, /a/b for unix:///a/b. */
  public static UnixDomainSocketAddress of(URI url) {
    if (url.isOpaque()) {
      return UnixDomainSocketAddress.of(url.getSchemeSpecificPart());
    }
    String first = url.getRawAuthority() == null ? "" : url.getRawAuthority();
    return UnixDomainSocketAddress.of(first + url.getPath());
  }

  /**
   * Removes socket files that a dead process left at these addresses; other kinds of addresses are
   * ignored.
   *
   * @throws IOException if a process listens there, or the file cannot be removed
   */
  public static void clear(Collection<? extends SocketAddress> addresses) throws IOException {
    for (SocketAddress each : addresses) {
      if (each instanceof UnixDomainSocketAddress address) {
        requireFree(address);
        Files.deleteIfExists(address.getPath());
      }
    }
  }

  /**
   * Checks that no process listens on a socket file, and changes nothing.
   *
   * @throws IOException if a process listens there
   */
  public static void requireFree(UnixDomainSocketAddress address) throws IOException {
    if (isAlive(address)) {
      throw new BindException("Address already in use");
    }
  }

  private static boolean isAlive(UnixDomainSocketAddress address) {
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      return probe.connect(address);
    } catch (IOException e) {
      return false; // no process listens
    }
  }

  /** Removes the socket files at these addresses, if possible. */
  public static void remove(Collection<? extends SocketAddress> addresses) {
    for (SocketAddress each : addresses) {
      if (each instanceof UnixDomainSocketAddress address) {
        try {
          Files.deleteIfExists(address.getPath());
        } catch (IOException e) {
          LOG.warn("failed to delete socket file", "path", address, "error", e);
        }
      }
    }
  }
}
