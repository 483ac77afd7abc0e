package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Scratch;
import dev.balsa.server.platform.errors.DataDamagedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that lose files before their store has a trace of what was in them. */
class LostFilesTest extends ServerCluster {
  private static final String SECOND_SEGMENT = "0000000000000001-";
  private static final String KEYS = "encryption-keys";

  private Path member(String name) {
    return directory.resolve(name).resolve("member");
  }

  static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  /** Leaves the files of an idle member as {@code kill -9} does: without a flush of the store. */
  private void crash(String name) throws IOException {
    Path image = directory.resolve("image");
    copy(member(name), image);
    kill(name);
    Scratch.delete(member(name));
    Files.move(image, member(name));
  }

  private List<Path> segments(String name) {
    return Stream.of(member(name).resolve("wal").toFile().list())
        .filter(file -> file.matches("0.*\\.wal"))
        .sorted()
        .map(member(name).resolve("wal")::resolve)
        .toList();
  }

  private Path newestSegment(String name) {
    List<Path> all = segments(name);
    return all.get(all.size() - 1);
  }

  private void beginSecondSegment(String name) {
    while (!newestSegment(name).getFileName().toString().startsWith(SECOND_SEGMENT)) {
      put(name, "x".repeat(1_000_000));
    }
  }

  private void assertRefused(String words) {
    IOException refusal = assertThrows(IOException.class, () -> startBalsa(0));
    assertTrue(refusal.getMessage().contains(words), refusal.getMessage());
    assertTrue(refusal.getMessage().contains("member rebuild"), refusal.getMessage());
    assertTrue(DataDamagedException.in(refusal).isPresent(), refusal::toString);
  }

  @ParameterizedTest
  @CsvSource({
    "wal, this member has run with it",
    "wal/0000000000000000-0000000000000000.wal, its newest segment"
  })
  void aYoungMemberThatHasLostItsOnlySegmentDoesNotStartEmpty(String lost, String words)
      throws Exception {
    founders = 1;
    startBalsa(0);
    put("m0", "acknowledged");
    crash("m0");
    Path aside = Files.move(member("m0").resolve(lost), directory.resolve("aside"));
    assertRefused(words);

    Files.move(aside, member("m0").resolve(lost));
    startBalsa(0);
    assertEquals("acknowledged", get("m0"));
  }

  @Test
  @Tag("extended")
  void theOnlyMemberGoesOnWithoutItsNewestSegmentOnlyIfItIsForced() throws Exception {
    founders = 1;
    startBalsa(0);
    beginSecondSegment("m0");
    put("m0", "lost");
    crash("m0");
    Files.delete(newestSegment("m0"));
    assertRefused("its newest segment, " + SECOND_SEGMENT);

    startBalsa(0, "--force-new-cluster");
    put("m0", "later");
    startBalsa(0);
    assertEquals("later", get("m0"));
  }

  @ParameterizedTest(name = "a mark covers it: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void verificationReportsALostOlderSegmentIfAndOnlyIfAStartWould(boolean covered)
      throws Exception {
    String[] marks = covered ? new String[] {"--snapshot-count=5"} : new String[0];
    founders = 1;
    startBalsa(0, marks);
    beginSecondSegment("m0");
    for (int i = 0; i < 30; i++) {
      put("m0", "acknowledged");
    }
    startBalsa(0, marks); // now the store's files have every write

    Files.delete(segments("m0").get(0));
    CompletableFuture<Throwable> finding = new CompletableFuture<>();
    server(0).memberApi().maintenance().damage().verify(finding::complete);

    if (covered) {
      assertNull(finding.join());
      startBalsa(0);
      assertEquals("acknowledged", get("m0"));
    } else {
      assertInstanceOf(DataDamagedException.class, finding.join());
      assertEquals("acknowledged", get("m0"));
      assertRefused("no snapshot record covers");
    }
  }

  private String[] startEncrypted() throws IOException {
    Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
    String[] flag = {"--balsa-encryption-key-file=" + key};
    founders = 1;
    startBalsa(0, flag);
    put("m0", "acknowledged");
    return flag;
  }

  @Test
  @Tag("extended")
  void aRunningMemberWritesLostDataKeysAgain() throws Exception {
    String[] flag = startEncrypted();
    Path deleted = member("m0").resolve(KEYS);
    Path emptied = member("m0").resolve("wal").resolve(KEYS);
    long size = Files.size(deleted);

    Files.delete(deleted);
    Files.write(emptied, new byte[0]);

    Eventually.until(
        "both", () -> deleted.toFile().length() == size && emptied.toFile().length() == size);
    startBalsa(0, flag);
    assertEquals("acknowledged", get("m0"));
  }

  @Test
  @Tag("extended")
  void lostDataKeysAreNotReplacedSoThatOneCopyCanBePutBack() throws Exception {
    String[] flag = startEncrypted();
    stop(0);
    Path keys = member("m0").resolve("wal").resolve(KEYS);
    Path aside = Files.move(keys, directory.resolve("aside"));
    Files.delete(member("m0").resolve(KEYS));

    IOException refusal = assertThrows(IOException.class, () -> startBalsa(0, flag));
    assertTrue(DataDamagedException.in(refusal).isPresent(), refusal::toString);

    Files.copy(aside, keys, StandardCopyOption.REPLACE_EXISTING);
    startBalsa(0, flag);
    assertEquals("acknowledged", get("m0"));
    assertTrue(refusal.getMessage().contains(KEYS + " is missing"), refusal.getMessage());
  }

  @Test
  @Tag("extended")
  void aForcedStartThatIsRefusedLeavesALogIntoWhichTheLostSegmentFits() throws Exception {
    form();
    beginSecondSegment("m0");
    for (int i = 0; i < 3; i++) {
      put("m0", "acknowledged");
    }
    kill("m0", "m1", "m2");
    Path lost = newestSegment("m0");
    Path aside = Files.move(lost, directory.resolve("aside"));
    for (int attempt = 0; attempt < 4; attempt++) { // as a service manager repeats it
      String refusal =
          assertThrows(IOException.class, () -> startBalsa(0, "--force-new-cluster")).getMessage();
      assertTrue(refusal.contains("a part of it is lost"), refusal);
    }

    Files.move(aside, lost);
    startBalsa(0, "--force-new-cluster");
    assertEquals("acknowledged", get("m0"));
    put("m0", "later");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("extended")
  void aVoterThatHasLostItsNewestSegmentElectsNoLeaderThatLacksItsWrites(boolean encrypted)
      throws Exception {
    if (encrypted) {
      Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
      flags.add("--balsa-encryption-key-file=" + key);
    }
    startThree();
    awaitVoters("a", "b", "c");
    long formerId = cluster("b").memberId();
    beginSecondSegment("b");
    kill("c");
    put("b", "acknowledged");
    crash("b");
    kill("a");
    Files.delete(newestSegment("b"));
    start("b", 1);
    start("c", 2);
    awaitReason("b", "its log is damaged");

    start("a", 0);
    awaitVoters("a", "b", "c");
    assertNotEquals(formerId, cluster("b").memberId());
    assertEquals("acknowledged", get("b"));
  }

  @Test
  @Tag("extended")
  void aYoungMemberThatHasLostItsWholeLogIsRebuilt() throws Exception {
    startThree();
    awaitVoters("a", "b", "c");
    long formerId = cluster("b").memberId();
    put("b", "acknowledged");
    crash("b");
    Scratch.delete(member("b").resolve("wal"));
    start("b", 1);
    awaitVoters("a", "b", "c");
    assertNotEquals(formerId, cluster("b").memberId());
    assertEquals("acknowledged", get("b"));
  }
}
