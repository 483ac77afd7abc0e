package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.mvcc.View;
import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.logging.LogTap;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code --force-new-cluster} never issues a revision that the lost members have issued. */
class RecoveredRevisionTest extends ServerCluster {

  private View view(String name) {
    return server(name).memberApi().reads().view();
  }

  @Test
  void aSurvivorThatLagsGoesOnAboveTheLostMembersAndNewOnesGetASnapshot() throws IOException {
    flags.add("--balsa-backup-dir=" + directory.resolve("backups"));
    startThree();
    put("a", "shared");
    long id = cluster("a").memberId();
    kill("a");
    Eventually.until(
        "another leader", () -> !List.of(0L, id).contains(cluster("b").status().leaderId()));
    put("b", "lost");
    long lost = view("b").revision();
    kill("b", "c");
    wipe("b");

    start("a", 0, "--force-new-cluster");

    assertEquals("shared", get("a"));
    assertTrue(view("a").compactRevision() > lost, "watchers of the lost cluster have to reload");
    put("a", "recovered");
    try (LogTap applied = new LogTap("dev.balsa.server.member.KvStateMachine");
        LogTap archive = new LogTap("dev.balsa.server.storage.archive.ArchiveAgent")) {
      start("b", 1, "--balsa-backup-dir=" + directory.resolve("other-backups"));
      assertEquals("recovered", get("b"));
      Eventually.until(
          "the new member's first backup",
          () -> {
            String[] files = directory.resolve("other-backups").toFile().list();
            return files != null && List.of(files).stream().anyMatch(f -> f.endsWith(".seg"));
          });
      assertTrue(applied.lines.toString().contains("installed snapshot"), applied.lines::toString);
      assertEquals(List.of(), archive.lines.stream().filter(line -> line.contains("gap")).toList());
    }
    assertEquals(view("a").revision(), view("b").revision());

    long revision = view("a").revision();
    kill("a", "b");
    start("a", 0);
    start("b", 1);
    assertEquals("recovered", get("a"));
    assertEquals(revision, view("a").revision());
  }
}
