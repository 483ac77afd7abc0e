package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.programs.Etcdctl.Output;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a rebuild refuses, and that it resumes after an interruption. The test of the operator's
 * guide verifies that the member comes back.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RebuildTest {

  @TempDir private static Path directory;
  private static EmbeddedBalsa cluster;
  private static EmbeddedMember damaged;
  private static EmbeddedMember other;
  private static Path data;
  private static Ctl ctl;
  private static String id;

  @BeforeAll
  static void start() {
    cluster = EmbeddedBalsa.builder().members(3).directory(directory).listen().start();
    damaged = cluster.member(2);
    other = cluster.member(1);
    data = directory.resolve(damaged.name());
    id = Long.toHexString(damaged.id());
    ctl = new Ctl(cluster.member(0).endpoint());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Output rebuild(String... more) {
    List<String> words =
        new ArrayList<>(List.of("member", "rebuild", "--data-dir", data.toString()));
    words.addAll(List.of(more));
    return ctl.balsactl("", words.toArray(String[]::new));
  }

  private static String refused(String... more) {
    Output output = rebuild(more);
    assertTrue(output.exit() != 0, output.toString());
    assertEquals("", output.out());
    assertTrue(members().contains(id), "it is still a member: " + members());
    assertFalse(Files.exists(RebuildPlan.file(data)), "nothing has begun");
    return output.err();
  }

  private static String members() {
    Output list = ctl.balsactl("", "member", "list", "--command-timeout=60s");
    assertEquals(0, list.exit(), list.toString());
    return list.out();
  }

  @Test
  @Order(1)
  void rejectsARunningMember() {
    assertTrue(refused().contains("a server is running on"));
    // Even if the directory is lost or another one is given, the running member answers.
    Output elsewhere =
        ctl.balsactl(
            "",
            "member",
            "rebuild",
            "--data-dir",
            directory.resolve("none").toString(),
            "--name",
            damaged.name());
    assertTrue(elsewhere.err().contains("is still running"), elsewhere.toString());
    assertTrue(refused("--name", other.name()).contains("omit --data-dir"));
  }

  @Test
  @Order(2)
  void anUnidentifiedDirectoryRequiresAName() {
    Output output =
        ctl.balsactl("", "member", "rebuild", "--data-dir", directory.resolve("none").toString());
    assertTrue(output.err().contains("specify --name"), output.toString());
  }

  @Test
  @Order(2)
  void aDirectoryWhoseDataKeysAreDamagedNeedsOnlyAName(@TempDir Path lost) throws IOException {
    Files.createFile(Files.createDirectory(lost.resolve("member")).resolve("encryption-keys"));
    Output output = ctl.balsactl("", "member", "rebuild", "--data-dir", lost.toString());
    assertTrue(output.err().contains("specify --name"), output.toString());
  }

  @Test
  @Order(3)
  void changesNothingIfTheClusterWouldLoseItsQuorum() {
    damaged.stop();
    other.stop();
    Output output = rebuild("--command-timeout=1s");
    other.start();
    assertTrue(output.err().contains("cannot reach a quorum"), output.toString());
    assertFalse(Files.exists(RebuildPlan.file(data)), "nothing has begun");
    assertTrue(members().contains(id));
  }

  @Test
  @Order(4)
  void anInterruptedRebuildResumesAndAddsTheMemberOnce() throws IOException {
    String row = members().lines().filter(line -> line.contains(id)).findFirst().orElseThrow();
    String urls = row.split(", ", -1)[3];
    RebuildPlan plan = new RebuildPlan(damaged.id(), damaged.name(), urls, false);
    plan.save(data); // interrupted before the first change
    String key = "--balsa-encryption-key-file=" + directory.resolve("the key");
    Files.writeString(directory.resolve("the key"), "ab".repeat(32));
    Output done = rebuild("--command-timeout=60s", key);
    assertTrue(done.out().contains(" '" + key + "'"), done.toString());
    assertEquals(0, done.exit(), done.toString());
    assertTrue(done.out().contains("--initial-cluster-state existing"), done.out());
    assertTrue(done.out().contains(damaged.name() + "=" + urls), done.out());
    assertFalse(members().contains(id), members());
    Path aside = data.resolve("removed-" + id);
    assertTrue(Files.isDirectory(aside), "it is kept");
    assertFalse(Files.exists(data.resolve("member/store")));
    assertFalse(Files.exists(RebuildPlan.file(data)));

    String before = members();
    Files.move(aside.resolve("member/store"), data.resolve("member/store"));
    plan.save(data); // interrupted before the last change
    Output again = rebuild("--command-timeout=60s", key);
    assertEquals(0, again.exit(), again.toString());
    assertEquals(done.out(), again.out());
    assertEquals(before, members(), "it was added once");
    assertTrue(Files.isDirectory(aside));
    assertFalse(Files.exists(data.resolve("member/store")));
  }

  @Test
  @Order(0)
  void aMemberOnAnotherMachineIsRebuiltByItsNameAlone() {
    try (EmbeddedBalsa three =
        EmbeddedBalsa.builder()
            .members(3)
            .flag("strict-reconfig-check", "false")
            .listen()
            .start()) {
      EmbeddedMember lost = three.member(2);
      String old = Long.toHexString(lost.id());
      lost.stop();
      Ctl elsewhere = new Ctl(three.member(0).endpoint());
      assertTrue(
          elsewhere.balsactl("", "member", "rebuild").err().contains("--data-dir or --name"));
      Output done =
          elsewhere.balsactl(
              "", "member", "rebuild", "--name", lost.name(), "--command-timeout=60s");
      assertEquals(0, done.exit(), done.toString());
      assertFalse(done.out().contains("--data-dir"), done.out());
      assertTrue(done.err().contains("empty data directory"), done.err());
      String members = elsewhere.balsactl("", "member", "list", "--command-timeout=60s").out();
      assertFalse(members.contains(old), members);
      assertEquals(3, members.lines().count(), members);
    }
  }
}
