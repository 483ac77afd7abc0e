package dev.balsa.tools.balsautl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.recipes.JobRun;
import dev.balsa.client.recipes.MissedRuns;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.embedded.EmbeddedBalsa;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The runbook's restore, for which every instance is stopped, marks a job's repeats. */
@Tag("extended")
@Timeout(180)
class RestoredJobTest {

  @Test
  void aTimeThatRanAfterTheBackupIsARepeat(@TempDir Path directory) throws Exception {
    Path backup = directory.resolve("backup.db");
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(directory.resolve("a")).start()) {
      // As an older release writes it, so that only the revision can tell of the restore.
      String record = "after=2020-01-01T00:00:00Z due=2020-01-02T00:00:00Z attempts=0";
      balsa.client().kv().put("job/#job/record", record).await();
      try (OutputStream out = Files.newOutputStream(backup)) {
        balsa.client().maintenance().snapshot(out).await();
      }
      assertEquals("run for 2020-01-02T00:00:00Z", firstRun(balsa).toString());
    }
    Path restored = directory.resolve("b");
    String[] restore = {
      "snapshot",
      "restore",
      backup.toString(),
      "--data-dir=" + restored,
      "--bump-revision=1000000000",
      "--mark-compacted"
    };
    assertEquals(0, BalsaUtl.commandLine().execute(restore));
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(restored).start()) {
      assertEquals("repeated run for 2020-01-02T00:00:00Z", firstRun(balsa).toString());
    }
  }

  private static JobRun firstRun(EmbeddedBalsa balsa) throws Exception {
    CompletableFuture<JobRun> first = new CompletableFuture<>();
    try (ScheduledJob job =
        ScheduledJob.builder(balsa.client(), "job", (Instant after) -> null)
            .missed(MissedRuns.ALL)
            .start(first::complete)) {
      job.ready().toCompletableFuture().get();
      return first.get();
    }
  }
}
