package dev.balsa.server.storage.store;

import dev.balsa.server.platform.errors.DataDamagedException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Objects;

/**
 * Tells a directory in use from another one under its name. Open files go on working after they
 * were deleted, so nothing else shows that the next start will not find them.
 *
 * @param key the file system's, which it does not reuse while a file below the directory is open;
 *     null on systems without keys
 */
public record DirectoryIdentity(Path path, Object key) {

  /** The directory that has this name now. */
  public static DirectoryIdentity of(Path path) throws IOException {
    try {
      return new DirectoryIdentity(
          path, Files.readAttributes(path, BasicFileAttributes.class).fileKey());
    } catch (AccessDeniedException withoutReason) {
      throw new AccessDeniedException(path.toString(), null, "permission denied");
    }
  }

  /**
   * Checks that the name still leads to the same directory.
   *
   * @param role such as {@code "its data directory"}
   * @throws DataDamagedException if it does not
   */
  public void require(String role) throws IOException {
    if (isGone()) {
      throw lossOf(role, path);
    }
  }

  /** The damage of a member whose directory is no longer under its name. */
  public static DataDamagedException lossOf(String role, Path path) {
    return new DataDamagedException(
        role + " was deleted, moved or replaced",
        new IOException(path + " is not the directory in use"));
  }

  private boolean isGone() throws IOException {
    try {
      return !Objects.equals(key, of(path).key);
    } catch (NoSuchFileException deleted) {
      return true;
    } catch (AccessDeniedException hidden) {
      return false; // wrong permissions lose nothing
    }
  }
}
