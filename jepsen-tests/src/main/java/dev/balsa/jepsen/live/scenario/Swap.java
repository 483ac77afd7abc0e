package dev.balsa.jepsen.live.scenario;

import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/**
 * Restarts members as another program on the same data, while clients with an account write, read,
 * watch and hold leases.
 *
 * <pre>
 *   etcd  -&gt;  stop, start Balsa  -&gt;  all wait: every hash is the same  -&gt;  the next member
 *   Balsa -&gt;  stop, balsautl convert-to-etcd, start etcd  -&gt;  the same
 * </pre>
 */
final class Swap {
  private static final int LOG_TIMEOUT_SECONDS = 60;

  private final ScenarioRun run;
  private final RollingReplacement roll;

  Swap(ScenarioRun run) {
    this.run = run;
    this.roll = new RollingReplacement(run);
  }

  void thereAndBack() throws IOException, InterruptedException {
    // A restart without a change of program, as a baseline.
    for (int member : List.copyOf(run.members)) {
      LiveFaults.restart(run, member);
    }
    boolean interrupted = false;
    for (int member : List.copyOf(run.members)) {
      stop(member, "becomes a Balsa");
      ServerProcess process = run.cluster.process(member);
      process.becomes(run.setup.program());
      if (!interrupted) {
        interrupted = true;
        killAmidTakeover(process);
      }
      run.restartMember(member);
      roll.compare();
    }
    for (int member : List.copyOf(run.members)) {
      stop(member, "becomes an etcd");
      convert(run.cluster.data(member));
      run.cluster.process(member).becomes(run.setup.etcd());
      run.restartMember(member);
      roll.compare();
    }
  }

  private void stop(int member, String what) throws InterruptedException {
    run.awaitProgress();
    String role = run.awaitLeader() == member ? "leader " : "follower ";
    run.fault(role + what, "member " + member);
    run.cluster.process(member).terminate();
  }

  private void killAmidTakeover(ServerProcess process) throws IOException, InterruptedException {
    process.launch();
    if (!process.awaitSaid("taking over etcd's data directory", LOG_TIMEOUT_SECONDS)) {
      throw new AssertionError("the data directory was not taken over: " + process.log());
    }
    process.kill();
    run.report("killed while it took the data over");
  }

  private void convert(Path data) throws IOException, InterruptedException {
    Process command =
        new ProcessBuilder(
                run.setup.balsautl().toString(), "convert-to-etcd", "--data-dir", data.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(command.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (command.waitFor() != 0) {
      throw new AssertionError("the rollback to etcd failed: " + output);
    }
  }
}
