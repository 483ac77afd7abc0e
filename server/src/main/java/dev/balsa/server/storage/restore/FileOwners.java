package dev.balsa.server.storage.restore;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Gives files that root has written to the user of the service. Only their owner can read them, so
 * the service could not start otherwise.
 */
public final class FileOwners {

  private static final boolean UNIX =
      FileSystems.getDefault().supportedFileAttributeViews().contains("unix");
  private static final Integer ROOT = 0;

  private FileOwners() {}

  /** Gives a path and all below it, as far as root owns them, to the owner of their directory. */
  public static void inherit(Path top) throws IOException {
    if (Files.exists(top, LinkOption.NOFOLLOW_LINKS)) {
      copyOwner(top.toAbsolutePath().getParent(), top);
      inheritBelow(top);
    }
  }

  /** Like {@link #inherit}, but leaves the directory itself as it is. */
  public static void inheritBelow(Path directory) throws IOException {
    if (UNIX && Files.isDirectory(directory)) {
      try (Stream<Path> paths = Files.walk(directory.toRealPath())) {
        for (Path path : paths.skip(1).toList()) { // directories come before their contents
          copyOwner(path.getParent(), path);
        }
      }
    }
  }

  private static void copyOwner(Path from, Path to) throws IOException {
    if (runsAsRoot()
        && ROOT.equals(Files.getAttribute(to, "unix:uid", LinkOption.NOFOLLOW_LINKS))) {
      Map<String, Object> owner = Files.readAttributes(from, "unix:uid,gid");
      if (!ROOT.equals(owner.get("uid"))) {
        Files.setAttribute(to, "unix:gid", owner.get("gid"), LinkOption.NOFOLLOW_LINKS);
        Files.setAttribute(to, "unix:uid", owner.get("uid"), LinkOption.NOFOLLOW_LINKS);
      }
    }
  }

  private static boolean runsAsRoot() {
    return UNIX && "root".equals(System.getProperty("user.name"));
  }
}
