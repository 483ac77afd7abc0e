package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.client.Admin;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.programs.ServerProcess;
import io.grpc.StatusRuntimeException;

/** Judges the start of a member after an operator's mistake. */
final class MistakenStart {

  static final int MAX_SECONDS = 120;

  private MistakenStart() {}

  /**
   * Waits until a launched member has ended with an error, or serves its cluster's data.
   *
   * @param known a revision that the cluster had acknowledged before the mistake
   * @return whether the member serves
   */
  static boolean servesOrRefuses(ScenarioRun run, int member, long known)
      throws InterruptedException {
    ServerProcess process = run.cluster.process(member);
    if (!becomesReady(process, "member " + member)) {
      run.report("member " + member + " refuses to start: " + lastLine(process));
      return false;
    }
    long revision = revision(run, member);
    if (revision < known) {
      throw new AssertionError(
          "member %d is ready and serves revision %d, but its cluster has acknowledged revision %d"
              .formatted(member, revision, known));
    }
    return true;
  }

  /** Waits until a launched process is ready, or has ended with an error. */
  static boolean becomesReady(ServerProcess process, String name) throws InterruptedException {
    for (int i = 0; i < MAX_SECONDS && !process.wasReady(); i++) {
      if (process.awaitExit(1)) {
        if (process.exitCode() == 0) {
          throw new AssertionError(name + " has ended without an error: " + process.log());
        }
        return false;
      }
    }
    if (!process.wasReady()) {
      throw new AssertionError(
          "%s neither serves nor stops within %d s: %s"
              .formatted(name, MAX_SECONDS, lastLine(process)));
    }
    return true;
  }

  /** The member's revision by a linearizable read; a member without data has no users either. */
  private static long revision(ScenarioRun run, int member) throws InterruptedException {
    try (LiveConnections anonymous = run.connect(member)) {
      return new Admin(anonymous).revision(0, false);
    } catch (StatusRuntimeException e) {
      run.awaitCaughtUp(member); // it asks for a login, or has lost its leader
      return run.admin.revision(member, true);
    }
  }

  static String lastLine(ServerProcess process) {
    return process.log().lines().reduce((first, second) -> second).orElse("");
  }
}
