package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.NotAllowedException;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Scratch;
import dev.balsa.server.member.damage.Remedy;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory is deleted or replaced under a running member. */
class DeletedDirectoryTest extends ServerCluster {

  @Test
  void aMemberAcknowledgesNoWriteAfterItsDataDirectoryWasDeleted() throws Exception {
    assertRefusesWrites("m0", false, "");
  }

  @ParameterizedTest
  @CsvSource({
    "m0, true, ''",
    "m0, false, key",
    "m0, true, key",
    "m0, false, wal-dir",
    "m0, true, wal-dir",
    "log, false, wal-dir",
    "log, true, wal-dir"
  })
  @Tag("extended")
  void norAfterItOrTheLogWasReplacedByACopy(String name, boolean replaced, String setting)
      throws Exception {
    assertRefusesWrites(name, replaced, setting);
  }

  /** The process has the last copy, so it stays until the operator has done what it says. */
  private void writeInVainAndSave() {
    var write = KVGrpc.newFutureStub(channel(0)).put(putOf("other", "after").build());
    Eventually.until(
        "the record of the loss", () -> Files.exists(data(0).resolve("member/damaged")));
    awaitReason("m0", Remedy.SAVE.words());
    assertEquals("before", get("m0"));
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    try (BalsaClient client = BalsaClient.connect(server(0).endpoint())) {
      client.maintenance().snapshotOfLastCopy(saved, _ -> {}).await();
    }
    assertTrue(saved.toString(StandardCharsets.ISO_8859_1).contains("before"));
    kill("m0");
    assertThrows(ExecutionException.class, write::get);
  }

  @ParameterizedTest
  @CsvSource({"simple, m0", "jwt, m0", "simple, m0/member/store"})
  @Tag("extended")
  void anOperatorWithAPasswordCanSaveTheLastCopy(String tokens, String lost) throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "ab".repeat(32));
    founders = 1;
    startBalsa(
        0,
        "--root-password-file=" + Files.writeString(directory.resolve("password"), "right"),
        "--auth-token=" + tokens.replace("jwt", "jwt,sign-method=HS256,priv-key=" + secret));
    try (BalsaClient early = logIn("right")) {
      early.kv().put("key", "before").await();
      Scratch.delete(Files.move(directory.resolve(lost), directory.resolve("gone")));
      var unused = early.kv().put("other", "perhaps never written");
      Eventually.until("the loss", server(0).memberApi().maintenance()::hasLostFiles);
    }

    try (BalsaClient guesser = logIn("wrong")) {
      assertThrows(NotAllowedException.class, () -> guesser.kv().get("key").await());
    }
    ByteArrayOutputStream saved = new ByteArrayOutputStream();
    try (BalsaClient operator = logIn("right")) {
      operator.maintenance().snapshotOfLastCopy(saved, _ -> {}).await();
    }
    assertTrue(saved.toString(StandardCharsets.ISO_8859_1).contains("before"));
    kill("m0");
  }

  private BalsaClient logIn(String password) {
    return BalsaClient.builder().endpoints(server(0).endpoint()).user("root", password).build();
  }

  private void assertRefusesWrites(String name, boolean replaced, String setting) throws Exception {
    List<String> settings = new ArrayList<>();
    if (setting.equals("key")) {
      Path key = Files.writeString(directory.resolve("key"), "ab".repeat(32));
      settings.add("--balsa-encryption-key-file=" + key);
    } else if (setting.equals("wal-dir")) {
      settings.add("--wal-dir=" + directory.resolve("log"));
    }
    String[] more = settings.toArray(String[]::new);
    founders = 1;
    startBalsa(0, more);
    put("m0", "before");

    Path copy = directory.resolve("copy");
    if (replaced) {
      LostFilesTest.copy(directory.resolve(name), copy);
    }
    Path gone = Files.move(directory.resolve(name), directory.resolve("gone"));
    if (replaced) {
      Files.move(copy, directory.resolve(name));
    }
    Scratch.delete(gone);

    writeInVainAndSave();
    String refusal = assertThrows(IOException.class, () -> startBalsa(0, more)).getMessage();
    assertTrue(refusal.matches("this member has stopped because .* member rebuild.*"), refusal);
  }

  @ParameterizedTest
  @ValueSource(strings = {"m0", "log"})
  @Tag("extended")
  void anOnlyMemberWhoseDirectoryWasMovedLosesNothingIfItIsMovedBack(String name) throws Exception {
    String log = "--wal-dir=" + directory.resolve("log");
    founders = 1;
    startBalsa(0, log);
    put("m0", "before");

    Path moved = Files.move(directory.resolve(name), directory.resolve("moved"));
    writeInVainAndSave();
    String refusal = assertThrows(IOException.class, () -> startBalsa(0, log)).getMessage();
    assertTrue(refusal.contains("was deleted, moved or replaced"), refusal);

    Scratch.delete(directory.resolve(name));
    Files.move(moved, directory.resolve(name));
    Files.deleteIfExists(data(0).resolve("member/damaged"));
    startBalsa(0, log);
    assertEquals("before", get("m0"));
  }

  @Test
  @Tag("extended")
  void aLinkToTheDirectoryMayBeCreatedAnew() throws Exception {
    Path real = Files.createDirectory(directory.resolve("real"));
    Files.createSymbolicLink(data(0), real);
    founders = 1;
    startBalsa(0);
    Path link = Files.createSymbolicLink(directory.resolve("link"), real);
    Files.move(link, data(0), StandardCopyOption.ATOMIC_MOVE);
    put("m0", "value");
    startBalsa(0);
    assertEquals("value", get("m0"));
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true", "true, true"})
  @Tag("extended")
  void aVoterNoticesItAndIsRebuilt(boolean leads, boolean writes) throws Exception {
    startThree();
    awaitVoters("a", "b", "c");
    put("a", "value");
    List<String> all = List.of("a", "b", "c");
    String victim =
        all.stream().filter(name -> cluster(name).status().leader() == leads).findAny().get();
    long formerId = cluster(victim).memberId();
    Scratch.delete(Files.move(directory.resolve(victim), directory.resolve("gone")));
    if (writes) {
      put(all.get((all.indexOf(victim) + 1) % all.size()), "value");
    }
    Eventually.until("the member to stop", server(victim)::hasEnded);
    start(victim, all.indexOf(victim));
    awaitVoters("a", "b", "c");
    assertNotEquals(formerId, cluster(victim).memberId());
    assertEquals("value", get(victim));
  }

  /** The log and the store go with the data directory, so a look may miss any of them first. */
  @ParameterizedTest
  @CsvSource({
    "m0, was deleted",
    "m0/member/wal, the directory of its log was deleted",
    "m0/member/store, its store was deleted"
  })
  @Tag("extended")
  void anIdleOnlyVoterShowsItAndGoesOnServingItsLastCopy(String lost, String reason)
      throws Exception {
    founders = 1;
    startBalsa(0);
    put("m0", "value");
    Eventually.until(
        "an idle log", () -> status(0).getRaftAppliedIndex() == status(0).getRaftIndex());
    Scratch.delete(Files.move(directory.resolve(lost), directory.resolve("gone")));
    awaitReason("m0", reason);
    assertEquals("value", get("m0"));
  }

  @Test
  @Tag("extended")
  void aMemberShowsThatACopyHasReplacedItsStore() throws Exception {
    founders = 1;
    startBalsa(0);
    put("m0", "value");
    Path store = directory.resolve("m0/member/store");
    LostFilesTest.copy(store, directory.resolve("copy"));
    Files.move(store, directory.resolve("gone"));
    Files.move(directory.resolve("copy"), store);
    awaitReason("m0", "its store was deleted, moved or replaced");
    assertEquals("value", get("m0"));
  }

  @Test
  @Tag("extended")
  void anEmbeddedMemberServesItsLastCopyAndDoesNotStartEmpty() throws Exception {
    Path data = directory.resolve("embedded");
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(data).start()) {
      balsa.client().kv().put("key", "before").await();
      Scratch.delete(Files.move(data, directory.resolve("gone")));
      assertThrows(
          BalsaException.class,
          () -> balsa.client().kv().put("key", "after").await(Duration.ofSeconds(10)));
      EmbeddedMember member = balsa.member(0);
      assertEquals(
          "before",
          balsa.client().kv().get(Get.key("key")).await().kvs().get(0).value().toString());
      member.stop();
      String refusal = assertThrows(UncheckedIOException.class, member::start).getMessage();
      assertTrue(refusal.contains("this member has stopped because"), refusal);
    }
  }
}
