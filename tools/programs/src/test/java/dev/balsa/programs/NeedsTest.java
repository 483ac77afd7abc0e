package dev.balsa.programs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A test gets the programs that it declares, and no others. */
class NeedsTest {

  @Test
  @Needs(Program.SH)
  void aDeclaredProgramIsInstalled() {
    assertTrue(Files.isExecutable(Program.SH.path()));
  }

  @Test
  void anUndeclaredProgramFailsTheTestEvenWhereItIsInstalled() {
    assertEquals(
        "annotate this test with @Needs(Program.SH)",
        assertThrows(IllegalStateException.class, Program.SH::path).getMessage());
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "helm"})
  @Needs(value = Program.HELM, variant = "helm")
  void onlyTheNamedVariantNeedsTheProgram(String variant) {
    assertTrue(variant.equals("plain") || Files.isExecutable(Program.HELM.path()));
  }

  @Test
  void aDirectoryWithTheNameOfAProgramIsPassedOver(@TempDir Path directory) throws IOException {
    Path unpacked = Files.createDirectory(directory.resolve("etcd"));
    Path spaced = Files.createDirectory(directory.resolve("my programs"));
    Path program = Files.createFile(spaced.resolve("etcd"));
    assertTrue(unpacked.toFile().canExecute() && program.toFile().setExecutable(true));
    String searchPath = String.join(File.pathSeparator, "" + directory, "", "" + spaced);
    assertEquals(Optional.of(program), Program.ETCD.findOn(searchPath));
  }

  @Test
  void theSummaryNamesTheProgramsAndTheirPackagesInOneLine(@TempDir Path directory)
      throws IOException {
    Path record = Files.createFile(directory.resolve("skipped"));
    assertEquals("", SkippedTests.summary(record));
    SkippedTests.add(record, String.class, List.of(Program.ETCD, Program.HELM));
    SkippedTests.add(record, Path.class, List.of(Program.ETCD));
    assertEquals(
        "Skipped tests of 2 classes for lack of etcd, helm on the PATH."
            + " These packages would run them: etcd-server helm (not in Debian)\n",
        SkippedTests.summary(record));
  }
}
