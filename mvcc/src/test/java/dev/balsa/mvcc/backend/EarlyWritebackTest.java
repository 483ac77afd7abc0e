package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Growing files reach the disk early. */
class EarlyWritebackTest {

  private static final int MIB = 1 << 20;

  @TempDir private Path directory;

  private final List<Runnable> syncs = new ArrayList<>();
  private final List<IOException> failures = new ArrayList<>();
  private final EarlyWriteback writeback = new EarlyWriteback(syncs::add, failures::add);

  private FileChannel file() throws IOException {
    return FileChannel.open(
        directory.resolve("f"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  @Test
  void aFileIsSyncedEveryTwoMebibytes() throws IOException {
    try (FileChannel file = file()) {
      for (int i = 0; i < 9; i++) {
        writeback.wrote(file, file.write(ByteBuffer.allocate(MIB)));
      }
      assertEquals(4, syncs.size());
      syncs.forEach(Runnable::run);
    }
    assertEquals(List.of(), failures);
  }

  @Test
  void aFileClosedConcurrentlyIsNotAFailure() throws IOException {
    FileChannel file = file();
    writeback.wrote(file, 2 * MIB);
    file.close();
    syncs.forEach(Runnable::run);
    assertEquals(List.of(), failures);
  }
}
