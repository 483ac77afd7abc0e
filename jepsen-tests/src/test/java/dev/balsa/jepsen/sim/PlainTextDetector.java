package dev.balsa.jepsen.sim;

import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.wal.disk.Disk;
import dev.balsa.wal.disk.DiskFile;
import dev.balsa.wal.disk.ForwardingDisk;
import dev.balsa.wal.disk.ForwardingFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Searches everything that members write, at the moment they do, for what clients have stored. */
final class PlainTextDetector {

  /** A key as a field of a message, and a value: too long to appear in encrypted data by chance. */
  private static final List<String> MARKS = List.of("\n\u0004k10", "xxxxxxxxxx");

  private final SortedSet<String> found = new TreeSet<>();

  /** The marks that were found, each with the place. */
  SortedSet<String> found() {
    return found;
  }

  private void search(String place, byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    for (String mark : MARKS) {
      if (text.contains(mark)) {
        found.add((mark.startsWith("x") ? "value in " : "key in ") + place);
      }
    }
  }

  /** Lets the detector see what members write. */
  InjectionPoints points() {
    return new InjectionPoints() {
      @Override
      Disk disk(Machine machine, Disk real) {
        return below(real);
      }

      @Override
      Backend backend(Machine machine, MemoryBackend real) {
        return below(real);
      }
    };
  }

  private Disk below(Disk real) {
    return new ForwardingDisk(real) {
      @Override
      public DiskFile open(Path file, Access access) throws IOException {
        return new ForwardingFile(super.open(file, access)) {
          @Override
          public void write(ByteBuffer source, long position) throws IOException {
            byte[] bytes = new byte[source.remaining()];
            source.duplicate().get(bytes);
            search("the log", bytes);
            super.write(source, position);
          }
        };
      }
    };
  }

  private Backend below(Backend real) {
    return new ForwardingBackend(real) {

      // Records of the history up to this one have been searched.
      private byte[] last = {};

      @Override
      public void write(Batch batch) {
        super.write(batch);
        for (Space space : Space.values()) {
          real.scan(
              space,
              space == Space.KEY ? last : null,
              null,
              (key, value) -> {
                last = space == Space.KEY ? key : last;
                search("the store", key);
                search("the store", value);
                return true;
              });
        }
      }
    };
  }
}
