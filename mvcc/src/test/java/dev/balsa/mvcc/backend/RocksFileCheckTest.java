package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.MvccException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RocksFileCheckTest {
  @TempDir Path directory;

  /** The receiver of a snapshot checks every byte, so its sender must be able to find the same. */
  @ParameterizedTest
  @CsvSource({"KEY, false", "KEY, true", "META, false"})
  @Tag("extended")
  void aCheckInStepsFindsAFlipInEveryByteOfATable(Space space, boolean encrypted)
      throws IOException {
    try (RocksBackend backend =
        RocksBackend.open(directory, ScratchSpace.Factory.NONE, encrypted)) {
      Batch batch = new Batch();
      batch.put(space, new byte[] {1}, new byte[100]);
      batch.delete(space, new byte[] {2});
      backend.write(batch);
      backend.flush();
      assertFalse(findsDamage(backend));

      Path table = table();
      byte[] good = Files.readAllBytes(table);
      List<Integer> missed = new ArrayList<>();
      for (int at = 0; at < good.length; at++) {
        byte[] bad = good.clone();
        bad[at] ^= 0x55;
        Files.write(table, bad, StandardOpenOption.WRITE);
        if (!findsDamage(backend)) {
          missed.add(at);
        }
      }
      assertEquals(List.of(), missed);
    }
  }

  private Path table() throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".sst")).findFirst().orElseThrow();
    }
  }

  private static boolean findsDamage(Backend backend) throws IOException {
    try (FileCheck check = backend.checkFiles()) {
      while (check.step()) {
        // it throws at the first damaged block
      }
      return false;
    } catch (MvccException e) {
      assertEquals(Kind.CORRUPT, e.kind(), e.getMessage());
      return true;
    }
  }
}
