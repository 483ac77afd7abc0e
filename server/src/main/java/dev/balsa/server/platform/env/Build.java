package dev.balsa.server.platform.env;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * Identifies the running build. The commit tells apart releases with the same version.
 *
 * @param version the Maven version
 * @param commit abbreviated; {@code unknown} for a build from sources that do not say
 * @param commitDate such as {@code 2026-01-31}, or {@code unknown}
 */
public record Build(String version, String commit, String commitDate) {

  private static final String UNKNOWN = "unknown";

  /** This build. */
  public static final Build CURRENT = read();

  private static Build read() {
    try (InputStream in = Build.class.getResourceAsStream("/dev/balsa/server/version.properties")) {
      Properties recorded = new Properties();
      recorded.load(in);
      return new Build(
          recorded.getProperty("balsa"),
          recorded.getProperty("commit", UNKNOWN),
          recorded.getProperty("commit.date", UNKNOWN));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The name for operators, such as {@code 0.1.0 (182f6760, 2026-01-31)}. */
  public String label() {
    return version
        + (commit.equals(UNKNOWN) ? " (unknown commit)" : " (" + commit + ", " + commitDate + ")");
  }
}
