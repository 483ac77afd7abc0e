package dev.balsa.server.storage.backup;

import dev.balsa.server.config.BackupSettings;
import dev.balsa.server.storage.archive.BackupStore;
import dev.balsa.server.storage.archive.DirectoryStore;
import dev.balsa.server.storage.s3.S3Location;
import dev.balsa.server.storage.s3.S3Store;
import dev.balsa.wal.disk.Disk;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the store that a value of {@code --balsa-backup-dir} names. */
public final class BackupLocation {

  private BackupLocation() {}

  /**
   * Opens a directory or a bucket, without accessing it.
   *
   * @param disk for a directory
   * @throws IOException if the URL is invalid, or the S3 client is missing
   */
  public static BackupStore open(String location, Disk disk) throws IOException {
    if (!BackupSettings.isUrl(location)) {
      return new DirectoryStore(disk, Path.of(location));
    }
    try {
      S3Location bucket = S3Location.parse(location);
      requireClient();
      return new S3Store(bucket);
    } catch (IllegalArgumentException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static void requireClient() throws IOException {
    ClassLoader loader = BackupLocation.class.getClassLoader();
    try {
      Class.forName("software.amazon.awssdk.services.s3.S3Client", false, loader);
      Class.forName(
          "software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient", false, loader);
    } catch (ClassNotFoundException e) {
      throw new IOException(
          "backups in S3 need software.amazon.awssdk:s3 and"
              + " software.amazon.awssdk:url-connection-client; add them to the application's"
              + " dependencies",
          e);
    }
  }
}
