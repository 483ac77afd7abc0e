package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Rejects unknown column families: a newer version has created them. */
final class FamilyCheck {

  private FamilyCheck() {}

  static void check(Path directory, byte[] history) {
    if (Files.notExists(directory.resolve("CURRENT"))) {
      return;
    }
    try (EnginePath path = EnginePath.of(directory);
        Options plain = new Options()) {
      for (byte[] name : RocksDB.listColumnFamilies(plain, path.toString())) {
        if (!Arrays.equals(name, RocksDB.DEFAULT_COLUMN_FAMILY) && !Arrays.equals(name, history)) {
          throw new MvccException(
              Kind.NEWER_FORMAT,
              directory
                  + " contains the unknown column family "
                  + new String(name, StandardCharsets.UTF_8)
                  + ": it was written by a newer version");
        }
      }
    } catch (RocksDBException e) {
      throw TableCheck.blame(directory, RocksBackend.toMvccException("open " + directory, e));
    }
  }
}
