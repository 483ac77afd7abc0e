package dev.balsa.jepsen.live.scenario;

import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.MemberFlags;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * The operator changes a member's flags and starts it on other ports without stopping the old
 * process. The new one must refuse, and must not harm the old one: that one acknowledges more
 * writes, is killed, and must have them all when it starts with the new flags.
 */
final class SecondProcess {

  private SecondProcess() {}

  static void start(ScenarioRun run, int member) throws IOException, InterruptedException {
    MemberFlags changed = ChangedFlags.intended(run).apply(run, member, run.cluster.flags(member));
    run.awaitProgress();
    run.fault("second process", "on the directory of member " + member);
    int[] ports = Ports.free(2);
    Path log = run.cluster.directory().resolve("second-process.log");
    try (ServerProcess second =
        new ServerProcess(
            run.setup.program(),
            run.cluster.data(member),
            ports[0],
            ports[1],
            changed.all(),
            log,
            Map.of())) {
      second.launch();
      if (MistakenStart.becomesReady(second, "the second process")) {
        throw new AssertionError("two processes serve the directory of member " + member);
      }
      run.report("the second process refuses: " + MistakenStart.lastLine(second));
    }
    run.awaitProgress();
    run.cluster.process(member).kill();
    run.cluster.reconfigure(member, run.setup.program(), changed);
    run.restartMember(member);
    run.awaitProgress();
  }
}
