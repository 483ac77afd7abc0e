package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Waits until the servers have finished the background work of earlier loads: compaction of files,
 * and dirty pages in the kernel. Otherwise puts that wait for the disk would wait for that, too,
 * and longest after the server that had done the most.
 */
final class IdleWait {
  private static final int MAX_SECONDS = 30;
  private static final int QUIET_SECONDS = 2;

  /** An idle server uses about a fiftieth of a core. */
  private static final double MAX_IDLE_SHARE = 0.04;

  private IdleWait() {}

  /** Returns when the processes have been idle for two seconds and all data is on disk. */
  static void await(List<Long> pids) throws IOException, InterruptedException {
    int quiet = 0;
    for (int second = 0; second < MAX_SECONDS && quiet < QUIET_SECONDS; second++) {
      ProcessUsage before = ProcessUsage.now(pids);
      TimeUnit.SECONDS.sleep(1);
      double share = ProcessUsage.now(pids).since(before).serverCpuSeconds() / pids.size();
      quiet = share <= MAX_IDLE_SHARE ? quiet + 1 : 0;
    }
    int unused = new ProcessBuilder("sync").inheritIO().start().waitFor();
  }
}
