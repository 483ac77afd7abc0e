package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.client.Admin;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Tests that a killed restore leaves nothing, a directory that no server accepts, or a complete
 * one, and that the next attempt succeeds without manual cleanup.
 */
final class KilledRestore {

  private static final String REFUSAL = "is unfinished";

  private final ScenarioRun run;
  private final int member;
  private final Path snapshot;
  private final Path restored;

  private KilledRestore(ScenarioRun run, int member) {
    this.run = run;
    this.member = member;
    this.snapshot = run.cluster.directory().resolve("backup.db");
    this.restored = run.cluster.directory().resolve("restored");
  }

  /** One kill, and the next attempt. */
  static void of(ScenarioRun run, int member) throws IOException, InterruptedException {
    run.withoutCompactions(underLoad -> snapshotAndRestore(underLoad, member));
  }

  private static void snapshotAndRestore(ScenarioRun run, int member)
      throws IOException, InterruptedException {
    KilledRestore restore = new KilledRestore(run, member);
    MaintenanceWork.snapshot(run.administrators.channel(member), restore.snapshot);
    run.fault("restore killed", "of a snapshot of member " + member);
    restore.kill(restore.finish());
    var unused = restore.finish();
  }

  private Process begin() throws IOException {
    String program = run.setup.balsautl().toString();
    return new ProcessBuilder(
            program,
            "snapshot",
            "restore",
            snapshot.toString(),
            "--bump-revision=0",
            "--data-dir",
            restored.toString())
        .redirectErrorStream(true)
        .start();
  }

  /** Runs a restore to completion and returns its duration. */
  private long finish() throws IOException, InterruptedException {
    long began = System.nanoTime();
    Process restore = begin();
    String output = new String(restore.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (restore.waitFor() != 0) {
      throw new AssertionError("a restore failed: " + output);
    }
    long nanos = System.nanoTime() - began;
    requireServed();
    return nanos;
  }

  private void kill(long nanos) throws IOException, InterruptedException {
    Process restore = begin();
    TimeUnit.NANOSECONDS.sleep((long) (nanos * run.random.nextDouble()));
    restore.toHandle().destroyForcibly();
    restore.waitFor();
    if (Files.exists(restored.resolve("member"))) {
      run.report("the restore completed");
      requireServed();
    } else if (Files.exists(restored.resolve("member.unfinished"))) {
      run.report("the restore left a directory that the server refuses");
      requireRefused(restored);
    }
  }

  /**
   * Checks that the restored directory serves the member's content at the snapshot's revision, and
   * deletes it.
   */
  private void requireServed() throws IOException, InterruptedException {
    try (ServerProcess server = new ServerProcess(run.setup.program(), restored)) {
      server.start();
      try (LiveConnections copy =
          new LiveConnections(List.of("127.0.0.1:" + server.clientPort()))) {
        run.authenticate(copy);
        Admin admin = new Admin(copy);
        long revision = admin.revision(0, true);
        String expected = MaintenanceWork.describeState(run.admin, member, revision);
        String found = MaintenanceWork.describeState(admin, 0, revision);
        if (!found.equals(expected)) {
          throw new AssertionError("saved: " + expected + "\nrestored: " + found);
        }
      }
    }
    Scratch.delete(restored);
  }

  private void requireRefused(Path incomplete) throws InterruptedException {
    try (ServerProcess server = new ServerProcess(run.setup.program(), incomplete)) {
      server.start();
      throw new AssertionError("a server started on an incomplete restore");
    } catch (IOException refused) {
      if (!String.valueOf(refused.getMessage()).contains(REFUSAL)) {
        throw new AssertionError("an incomplete restore was refused for another reason", refused);
      }
    }
  }
}
