package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.TableProperties;

/** RocksDB may flush or compact between any two of the reads that make up a measurement. */
class RocksSizesTest {

  private static final int RECORDS = 200;

  enum Measurement {
    RECORDS_STORED,
    BYTES,
    BYTES_IN_USE;

    long of(RocksSizes sizes) throws RocksDBException {
      return switch (this) {
        case RECORDS_STORED -> sizes.storedRecords();
        case BYTES -> sizes.bytes();
        case BYTES_IN_USE -> sizes.bytesInUse(RECORDS);
      };
    }
  }

  @TempDir Path root;

  @ParameterizedTest
  @EnumSource
  void aCompactionDoesNotHideAFileFromBeforeARestart(Measurement measurement)
      throws RocksDBException {
    assertShowsTheStateBeforeOrAfter(measurement, false);
  }

  @ParameterizedTest
  @EnumSource
  void aFlushNeitherHidesNorDoublesTheRecordsInMemory(Measurement measurement)
      throws RocksDBException {
    assertShowsTheStateBeforeOrAfter(measurement, true);
  }

  /** Tries a flush and a compaction after each read of the measurement. */
  private void assertShowsTheStateBeforeOrAfter(Measurement measurement, boolean withUnflushed)
      throws RocksDBException {
    for (int read = 1; ; read++) {
      int chosen = read;
      Path directory = root.resolve("db" + read);
      try (Reopened db = new Reopened(directory)) {
        if (withUnflushed) {
          db.writeMore();
        }
        long before = measurement.of(db.sizes());
        db.compactAfter(each -> each == chosen);
        long during = measurement.of(db.sizes());
        if (db.reads < chosen) {
          assertTrue(chosen > 2, "a measurement has several reads");
          return;
        }
        long after = measurement.of(db.sizes());
        assertTrue(
            during == before || during == after,
            "%d instead of %d or %d, after read %d".formatted(during, before, after, read));
      }
    }
  }

  @Test
  void aMeasurementEndsEvenIfACompactionFollowsEveryRead() throws RocksDBException {
    try (Reopened db = new Reopened(root.resolve("db"))) {
      db.compactAfter(each -> true);
      assertEquals(RECORDS, db.sizes().storedRecords());
    }
  }

  /** A database with a file from before it was opened, which compacts only when it is told to. */
  private static final class Reopened implements AutoCloseable {
    private final RocksOptions options;
    private final List<ColumnFamilyHandle> families = new ArrayList<>();
    private final RocksDB db;
    private final Batch written = new Batch();
    private IntPredicate compacts = each -> false;
    int reads;

    Reopened(Path directory) throws RocksDBException {
      try (RocksBackend backend = RocksBackend.open(directory)) {
        Batch batch = new Batch();
        for (int i = 0; i < RECORDS; i++) {
          batch.put(Space.KEY, key(i), new byte[100]);
        }
        backend.write(batch);
      }
      options = new RocksOptions(RocksConfig.MINIMAL);
      options.history.setDisableAutoCompactions(true);
      byte[] name = "key".getBytes(StandardCharsets.US_ASCII);
      List<ColumnFamilyDescriptor> descriptors =
          List.of(
              new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, options.small),
              new ColumnFamilyDescriptor(name, options.history));
      db = RocksDB.open(options.database, directory.toString(), descriptors, families);
    }

    private static byte[] key(int number) {
      return ByteBuffer.allocate(Integer.BYTES).putInt(number).array();
    }

    /** Replaces half of the records by new ones, in memory. */
    void writeMore() throws RocksDBException {
      for (int i = 0; i < RECORDS / 2; i++) {
        db.put(families.get(1), options.write, key(RECORDS + i), new byte[100]);
        written.put(Space.KEY, key(RECORDS + i), new byte[100]);
        db.delete(families.get(1), options.write, key(i));
        written.delete(Space.KEY, key(i));
      }
    }

    /** Flushes and compacts after the chosen reads, which are numbered from 1. */
    void compactAfter(IntPredicate chosen) {
      reads = 0;
      compacts = chosen;
    }

    /** A new instance, which has not cached anything. */
    RocksSizes sizes() {
      RocksSizes sizes =
          new RocksSizes(
              new HookedDb(), families.get(0), families.get(1), options, (from, to) -> false);
      sizes.wrote(written);
      return sizes;
    }

    private <T> T afterRead(T result) {
      if (compacts.test(++reads)) {
        try {
          new ColumnFamilyCompaction(db).rewrite(families.get(1));
        } catch (RocksDBException e) {
          throw new IllegalStateException(e);
        }
      }
      return result;
    }

    @Override
    public void close() {
      families.forEach(ColumnFamilyHandle::close);
      db.close();
      options.close();
    }

    /** The same native database, with a hook after each read. */
    private final class HookedDb extends RocksDB {
      HookedDb() {
        super(db.getNativeHandle());
        disOwnNativeHandle();
      }

      @Override
      public long getLongProperty(ColumnFamilyHandle family, String name) throws RocksDBException {
        return afterRead(db.getLongProperty(family, name));
      }

      @Override
      public List<LiveFileMetaData> getLiveFilesMetaData() {
        return afterRead(db.getLiveFilesMetaData());
      }

      @Override
      public Map<String, TableProperties> getPropertiesOfAllTables(ColumnFamilyHandle family)
          throws RocksDBException {
        return afterRead(db.getPropertiesOfAllTables(family));
      }
    }
  }
}
