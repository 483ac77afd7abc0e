package dev.balsa.server.storage.store;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.ContentLogReader;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Takes the files of a received snapshot, one after the other. */
interface ReceivedFiles extends Closeable {

  /** A file that is being received. */
  interface Target extends Closeable {

    /** Takes the next bytes. */
    void write(ByteBuffer bytes, long position) throws IOException;

    /** Called when the file is complete, before it is closed. */
    void finish() throws IOException;
  }

  Target create(String name) throws IOException;

  /** Makes everything durable and releases it. Idempotent. */
  @Override
  void close() throws IOException;

  /** Writes the files as they are. */
  static ReceivedFiles onDisk(Disk disk, Path directory) {
    return new ReceivedFiles() {
      @Override
      public Target create(String name) throws IOException {
        DiskFile file = disk.open(directory.resolve(name), Disk.Access.CREATE);
        return new Target() {
          @Override
          public void write(ByteBuffer bytes, long position) throws IOException {
            file.write(bytes, position);
          }

          @Override
          public void finish() throws IOException {
            file.sync();
          }

          @Override
          public void close() throws IOException {
            file.close();
          }
        };
      }

      @Override
      public void close() {
        // each file is synced when it is complete
      }
    };
  }

  /**
   * Writes only records, into an encrypted store. A sender whose files contain them otherwise is
   * refused, and sends them like this the next time.
   *
   * @param store closed with these files
   * @param others takes the key index
   */
  static ReceivedFiles intoStore(Backend store, ReceivedFiles others) {
    return new ReceivedFiles() {
      @Override
      public Target create(String name) throws IOException {
        if (name.equals(IndexFile.NAME)) {
          return others.create(name);
        } else if (name.endsWith(".sst")) {
          throw new IOException(
              "this member encrypts its store and cannot accept unencrypted store files; the"
                  + " next attempt sends records");
        }
        ContentLogReader reader = name.endsWith(".log") ? new ContentLogReader(store) : null;
        return new Target() {
          @Override
          public void write(ByteBuffer bytes, long position) throws IOException {
            if (reader != null) {
              readable(() -> reader.write(bytes));
            }
          }

          @Override
          public void finish() throws IOException {
            if (reader != null) {
              readable(reader::finish);
            }
          }

          @Override
          public void close() {
            // the store is closed later
          }
        };
      }

      @Override
      public void close() {
        store.close();
      }
    };
  }

  private static void readable(Runnable read) throws IOException {
    try {
      read.run();
    } catch (MvccException e) {
      throw new IOException("failed to write snapshot: " + e.getMessage(), e);
    }
  }
}
