package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ScratchDirectoryTest {
  @TempDir Path disk;

  @Test
  void createsAMissingDirectoryAndDeletesOnlyItsScratchFiles() throws Exception {
    Path requested = disk.resolve("not/there/yet");
    Path scratch;
    try (ScratchDirectory made = ScratchDirectory.in(requested)) {
      scratch = made.path();
      assertEquals(requested, scratch.getParent());
      Files.writeString(Files.createDirectory(scratch.resolve("member")).resolve("file"), "data");
    }
    assertFalse(Files.exists(scratch));
    assertTrue(Files.isDirectory(requested));
  }
}
