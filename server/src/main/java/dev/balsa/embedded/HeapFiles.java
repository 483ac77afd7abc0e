package dev.balsa.embedded;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * The only files of members on the heap: generated certificates and their private keys. They are in
 * a temporary directory that only this user can read, and are deleted with the members.
 *
 * @param created empty if there are no such files; the directory is then never created
 */
record HeapFiles(Path directory, Optional<ScratchDirectory> created) {

  /**
   * @param storeOnDisk whether the store is in files, too, because the member receives a copy of
   *     the files of other members
   */
  static HeapFiles make(Map<String, String> flags, boolean storeOnDisk) {
    if (!storeOnDisk && flags.keySet().stream().noneMatch(flag -> flag.endsWith("auto-tls"))) {
      return new HeapFiles(
          Path.of(System.getProperty("java.io.tmpdir"), "balsa-on-the-heap"), Optional.empty());
    }
    try {
      ScratchDirectory scratch =
          ScratchDirectory.create(Path.of(System.getProperty("java.io.tmpdir")));
      return new HeapFiles(scratch.path(), Optional.of(scratch));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create a temporary directory: " + e.getMessage(), e);
    }
  }

  void delete() {
    if (created.isEmpty()) {
      return;
    }
    try {
      created.get().close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot delete " + directory + ": " + e.getMessage(), e);
    }
  }
}
