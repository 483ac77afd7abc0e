package dev.balsa.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * The only files of members on the heap: generated certificates and their private keys. They are in
 * a temporary directory that only this user can read, and are deleted with the members.
 *
 * @param exist whether there are such certificates; if not, the directory is never created
 */
record HeapFiles(Path directory, boolean exist) {

  /**
   * @param storeOnDisk whether the store is in files, too, because the member receives a copy of
   *     the files of other members
   */
  static HeapFiles make(Map<String, String> flags, boolean storeOnDisk) {
    if (!storeOnDisk && flags.keySet().stream().noneMatch(flag -> flag.endsWith("auto-tls"))) {
      return new HeapFiles(
          Path.of(System.getProperty("java.io.tmpdir"), "balsa-on-the-heap"), false);
    }
    try {
      return new HeapFiles(Files.createTempDirectory("balsa-"), true);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory: " + e.getMessage(), e);
    }
  }

  void delete() {
    if (!exist) {
      return;
    }
    try {
      FileTree.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory + ": " + e.getMessage(), e);
    }
  }
}
