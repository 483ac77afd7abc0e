package dev.balsa.server.storage.archive;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.ChildJvm;
import dev.balsa.raft.Entry;
import dev.balsa.raft.EntryType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class ChunkPackerTest {
  private static Entry entry(long index, int size) {
    byte[] data = new byte[size];
    new Random(size).nextBytes(data);
    return new Entry(7, index, EntryType.NORMAL, data);
  }

  @Test
  void entriesAreUnpackedWhereverTheyEndInABuffer() throws IOException {
    ChunkPacker packer = new ChunkPacker();
    ChunkHeader header =
        new ChunkHeader(
            new ChunkHeader.Origin(9, 7, 1, "", 1),
            1,
            3,
            List.of(new ChunkHeader.Mark(3, 0)),
            null,
            false,
            List.of(),
            false);
    for (int size = (16 << 10) - 45; size <= 16 << 10; size++) {
      List<Entry> entries = List.of(entry(1, size), entry(2, 0), entry(3, size % 2 * 100_000));
      List<Entry> unpacked = Chunk.unpack(header, packer.pack(entries));
      for (int i = 0; i < entries.size(); i++) {
        assertArrayEquals(entries.get(i).data(), unpacked.get(i).data());
        assertEquals(7, unpacked.get(i).term());
      }
    }
  }

  @Test
  @Tag("extended")
  void garbageIsCollectedWhileEntriesArePacked() throws Exception {
    ChildJvm.Result jvm =
        ChildJvm.quick(
                "-Xmx48m",
                "-XX:+UseG1GC",
                "-XX:+IgnoreUnrecognizedVMOptions",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:GCLockerRetryAllocationCount=0") // or it would take bad luck three times
            .run(Host.class);
    assertEquals(0, jvm.exitCode(), jvm.output());
  }

  /** Allocates many times its heap while other threads pack. */
  static final class Host {
    private Host() {}

    public static void main(String[] args) {
      List<Entry> entries = List.of(entry(1, 400_000));
      for (int i = 0; i < 3; i++) {
        ChunkPacker packer = new ChunkPacker();
        packer.pack(entries); // loading classes from a jar uses zlib, too
        Thread packing =
            new Thread(
                () -> {
                  while (true) {
                    packer.pack(entries);
                  }
                });
        packing.setDaemon(true);
        packing.start();
      }
      List<byte[]> recent = new ArrayList<>();
      for (int i = 0; i < 3_000; i++) {
        recent.add(new byte[1_000_000]);
        if (recent.size() == 25) {
          recent.clear();
        }
      }
    }
  }
}
