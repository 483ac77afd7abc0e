package dev.balsa.mvcc.backend;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "imitates a Linux on another processor")
class OtherPlatformTest {

  @Test
  void theErrorNamesThePlatformThatHasNoNativeLibrary(@TempDir Path store) throws Exception {
    ChildJvm.Result opener =
        ChildJvm.quick("-Dos.arch=ppc64").run(NativeLibraryDirectoryTest.Opener.class, store);
    String output = opener.output();
    assertEquals(1, opener.exitCode(), output);
    assertTrue(output.contains("has no storage engine for Linux on ppc64"), output);
  }
}
