package dev.balsa.mvcc.backend;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.Options;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;

/**
 * Finds the damaged SST file that prevents a database from being opened: for damage in the
 * properties of any SST file RocksDB reports the manifest, and for a damaged footer it reports no
 * offset.
 */
final class TableCheck {

  private static final String SUFFIX = ".sst";

  private TableCheck() {}

  /**
   * Adds the damaged file to an error if RocksDB did not name it. Reads only the footers and
   * properties of all SST files, no records.
   */
  static MvccException blame(Path directory, MvccException refused) {
    if (refused.kind() != Kind.CORRUPT || ReadFailures.hasLocation(refused.getMessage())) {
      return refused;
    }
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> tables = files.filter(file -> file.toString().endsWith(SUFFIX)).sorted().toList();
      for (Path table : tables) {
        String damage = damageOf(table);
        if (damage != null) {
          return new MvccException(
              Kind.CORRUPT,
              String.format(
                  "cannot open %s: %s is damaged in its properties or its footer, before offset %d:"
                      + " %s",
                  directory, table, Files.size(table), damage),
              refused);
        }
      }
    } catch (IOException unreadable) {
      refused.addSuppressed(unreadable);
    }
    return refused;
  }

  /** The error when opening an SST file; null if there is none. */
  private static String damageOf(Path table) {
    try (EnginePath directory = EnginePath.of(table.getParent());
        Options plain = new Options();
        SstFileReader reader = new SstFileReader(plain)) {
      reader.open(directory.resolve(table));
      return null;
    } catch (RocksDBException e) {
      return e.getMessage();
    }
  }
}
