package dev.balsa.server.platform.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The attributes that reveal a changed file without reading it.
 *
 * @param attributes empty if the file is missing or out of reach
 */
public record FileStamp(Map<String, Object> attributes) {

  private static final String PORTABLE = "lastModifiedTime,size,fileKey";

  /** Follows links. Only {@code ctime} shows a file that {@code cp -p} has overwritten in place. */
  public static FileStamp of(Path file) {
    boolean unix = file.getFileSystem().supportedFileAttributeViews().contains("unix");
    try {
      return new FileStamp(Files.readAttributes(file, unix ? "unix:ctime," + PORTABLE : PORTABLE));
    } catch (IOException e) {
      return new FileStamp(Map.of()); // the attempt to read the file reports the cause
    }
  }
}
