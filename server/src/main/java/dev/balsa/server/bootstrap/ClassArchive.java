package dev.balsa.server.bootstrap;

import dev.balsa.server.platform.logging.Log;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The archive of loaded classes that {@code balsa archive-classes} creates. It makes the JVM start
 * much faster, but the JVM does not report if it is missing or belongs to other jars or another
 * Java version.
 */
public final class ClassArchive {

  private static final Log LOG = Log.of(ClassArchive.class);

  /** The files mapped into this process; only Linux has it. */
  private static final Path MAPPINGS = Path.of("/proc/self/maps");

  private ClassArchive() {}

  /** Logs how to create an archive if the launcher started this JVM without a matching one. */
  public static void logIfUnused() throws IOException {
    boolean launched = System.getProperty("balsa.launcher") != null;
    if (launched && Files.isReadable(MAPPINGS)) {
      logIfUnused(Files.readString(MAPPINGS, StandardCharsets.ISO_8859_1));
    }
  }

  /** Checks the given content of {@code /proc/self/maps}. */
  static void logIfUnused(String mappings) {
    if (!hasArchive(mappings, ".jsa\n") && !hasArchive(mappings, ".aot\n")) {
      LOG.info(
          "no class archive matches this Java version and these jars; an archive halves the"
              + " CPU time of a start",
          "create-with",
          "balsa archive-classes");
    }
  }

  /** Whether an archive is mapped other than those that every JDK has for its own classes. */
  private static boolean hasArchive(String mappings, String ending) {
    int end = mappings.indexOf(ending);
    while (end >= 0) {
      int name = mappings.lastIndexOf('/', end);
      if (!mappings.startsWith("/classes", name)) {
        return true;
      }
      end = mappings.indexOf(ending, end + 1);
    }
    return false;
  }
}
