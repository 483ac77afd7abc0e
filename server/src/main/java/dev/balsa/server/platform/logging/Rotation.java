package dev.balsa.server.platform.logging;

/**
 * When a log file is rotated and how many rotated files are kept. Zero means no limit.
 *
 * @param maxSizeBytes a file that would grow beyond this is rotated
 * @param maxAgeDays rotated files older than this are removed
 * @param maxBackups how many rotated files are kept
 * @param localTime whether file names contain the local time instead of UTC
 * @param compress whether rotated files are compressed (gzip)
 */
public record Rotation(
    long maxSizeBytes, int maxAgeDays, int maxBackups, boolean localTime, boolean compress) {

  /** No rotation: one file that grows without limit. */
  public static final Rotation NEVER = new Rotation(0, 0, 0, false, false);
}
