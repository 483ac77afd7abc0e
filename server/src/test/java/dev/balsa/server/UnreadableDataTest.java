package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.MvccException;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.programs.UnreadableFiles;
import dev.balsa.server.platform.errors.DataDamagedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file whose reads fail is damaged, like one with wrong bytes. */
@Tag("extended")
@Needs(Program.STRACE)
class UnreadableDataTest extends ServerCluster {
  private static final String SEGMENT = "wal/0.*\\.wal";
  private static final String TABLE = "store/.*\\.sst";

  private String[] settings = {};

  /** Starts one member whose values are in a table file, and in no cache. */
  private void startWithTables(boolean encrypted) throws IOException {
    founders = 1;
    if (encrypted) {
      Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
      settings = new String[] {"--balsa-encryption-key-file=" + key};
    }
    startBalsa(0, settings);
    put("m0", "value");
    startBalsa(0, settings);
  }

  private UnreadableFiles unreadable(String name, String pattern) throws IOException {
    Path member = directory.resolve(name).resolve("member");
    try (Stream<Path> files = Files.walk(member)) {
      List<Path> found =
          files.filter(file -> member.relativize(file).toString().matches(pattern)).toList();
      assertNotEquals(List.of(), found, pattern);
      return new UnreadableFiles(found);
    }
  }

  private Throwable verify(String name) {
    CompletableFuture<Throwable> outcome = new CompletableFuture<>();
    server(name).memberApi().maintenance().damage().verify(outcome::complete);
    return outcome.join();
  }

  private static void assertNamesFileAndCause(DataDamagedException damage, String name) {
    assertTrue(damage.details().contains(name), damage.details());
    assertTrue(damage.details().contains("Input/output error"), damage.details());
  }

  @ParameterizedTest
  @CsvSource({
    SEGMENT + ", .wal, false",
    SEGMENT + ", .wal, true",
    TABLE + ", .sst, false",
    "store/MANIFEST.*, MANIFEST, false",
    "store/CURRENT, CURRENT, false"
  })
  void verificationAndAStartReportTheFile(String pattern, String name, boolean encrypted)
      throws Exception {
    startWithTables(encrypted);
    UnreadableFiles sectors = unreadable("m0", pattern);
    try (sectors) {
      assertNamesFileAndCause(assertInstanceOf(DataDamagedException.class, verify("m0")), name);
    }
    stop(0);
    UnreadableFiles still = unreadable("m0", pattern);
    try (still) {
      IOException refusal = assertThrows(IOException.class, () -> startBalsa(0, settings));
      assertNamesFileAndCause(DataDamagedException.in(refusal).orElseThrow(), name);
    }
    startBalsa(0, settings);
    assertEquals("value", get("m0"));
  }

  @Test
  void aReadOfAnUnreadableTableIsReported() throws Exception {
    startWithTables(false);
    UnreadableFiles sectors = unreadable("m0", TABLE);
    try (sectors) {
      MvccException failure =
          assertThrows(MvccException.class, () -> server(0).memberApi().reads().view().hash());
      assertNamesFileAndCause(DataDamagedException.in(failure).orElseThrow(), ".sst");
      Eventually.until(
          "the report", () -> server(0).memberApi().maintenance().damage().found().isPresent());
    }
  }

  @Test
  void oneUnreadableCopyOfTheKeysIsReplacedByTheOther() throws Exception {
    startWithTables(true);
    stop(0);
    UnreadableFiles sectors = unreadable("m0", "encryption-keys");
    try (sectors) {
      startBalsa(0, settings);
    }
    assertEquals("value", get("m0"));
    assertNull(verify("m0"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"wal/join", SEGMENT})
  void aMemberThatCannotReadAFileAtItsStartIsRebuilt(String pattern) throws Exception {
    startThree();
    awaitVoters("a", "b", "c");
    put("a", "value");
    long formerId = cluster("a").memberId();
    kill("a", "b");
    UnreadableFiles sectors = unreadable("a", pattern);
    try (sectors) {
      start("a", 0);
      awaitReason("a", "this member has stopped because");
    }
    start("b", 1);
    awaitVoters("a", "b", "c");
    assertNotEquals(formerId, cluster("a").memberId());
    assertEquals("value", get("a"));
  }
}
