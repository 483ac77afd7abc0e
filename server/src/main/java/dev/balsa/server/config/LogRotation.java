package dev.balsa.server.config;

/**
 * When the log file is rotated. Zero days or backups mean that no rotated file is removed.
 *
 * @param maxSizeMegabytes a file that would grow beyond this is rotated
 * @param maxAgeDays rotated files older than this are removed
 * @param maxBackups how many rotated files are kept
 * @param localTime whether file names contain the local time instead of UTC
 * @param compress whether rotated files are compressed
 */
public record LogRotation(
    int maxSizeMegabytes, int maxAgeDays, int maxBackups, boolean localTime, boolean compress) {

  /** The default, as in etcd. */
  static final int DEFAULT_MEGABYTES = 100;
}
