package dev.balsa.server.platform.env;

import dev.balsa.api.NettyDefaults;
import dev.balsa.client.tls.TlsLibrary;
import dev.balsa.mvcc.backend.ExecutableDirectory;
import dev.balsa.server.platform.logging.Log;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;

/**
 * Loads Netty's native libraries, epoll and BoringSSL, if {@code /tmp} is mounted {@code noexec}
 * and Netty could therefore not load them after unpacking. Without them, TLS takes a fifth more
 * processor time, and Netty logs a warning in the application's log.
 */
public final class NetworkLibraries {

  private static final Log LOG = Log.of(NetworkLibraries.class);

  /** Netty's property for the directory to which it unpacks native libraries. */
  private static final String PLACE = "io.grpc.netty.shaded.io.netty.native.workdir";

  /** Netty's property for temporary files; it logs a warning if the directory does not exist. */
  private static final String SHORT_LIVED = "io.grpc.netty.shaded.io.netty.tmpdir";

  private static final String READY = "netty_tcnative";

  private NetworkLibraries() {}

  /**
   * Loads the libraries; to be called before the first connection. Does nothing if Netty finds them
   * by itself.
   *
   * @param own a directory of the caller, which need not exist yet
   */
  public static synchronized void load(Path own) {
    if (System.getProperty(PLACE) != null || areOnLibraryPath()) {
      return;
    }
    NettyDefaults.apply();
    Path existing = own.toAbsolutePath();
    while (existing.getParent() != null && !Files.isDirectory(existing)) {
      existing = existing.getParent();
    }
    Optional<Path> directory = ExecutableDirectory.make(existing);
    if (directory.isEmpty()) {
      return;
    }
    try {
      if (!directory.get().getParent().equals(Path.of(System.getProperty("java.io.tmpdir")))) {
        System.setProperty(PLACE, directory.get().toString());
        System.setProperty(SHORT_LIVED, directory.get().toString());
        // These calls load the libraries, which stay loaded after their files are deleted.
        LOG.debug(
            "loaded native network libraries",
            "from",
            directory.get(),
            "epoll",
            Epoll.isAvailable(),
            "boringssl",
            TlsLibrary.fastest() == TlsLibrary.BORING_SSL);
      }
    } finally {
      delete(directory.get());
    }
  }

  private static boolean areOnLibraryPath() {
    return Arrays.stream(System.getProperty("java.library.path", "").split(File.pathSeparator))
        .map(directory -> new File(directory).list((where, name) -> name.contains(READY)))
        .anyMatch(found -> found != null && found.length > 0);
  }

  private static void delete(Path directory) {
    try {
      Files.delete(directory);
    } catch (IOException e) {
      directory.toFile().deleteOnExit(); // a file in it is still in use
    }
  }
}
