package dev.balsa.jepsen.sweep;

import dev.balsa.jepsen.sweep.Findings.Kind;
import dev.balsa.programs.Ports;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A member of a trial across its runs: its directory, its flags and its client. */
final class TrialMember {

  /** Has the data directory and the backups. */
  final Path directory;

  final Map<String, String> flags = new HashMap<>();
  final SweepClient client;
  final MemberThreads threads;

  private final boolean embedded;

  /** Null while the member is stopped. */
  private MemberRun run;

  TrialMember(
      Path directory,
      boolean embedded,
      int peerPort,
      int clientPort,
      SweepClient client,
      MemberThreads threads) {
    this.directory = directory;
    this.embedded = embedded;
    this.client = client;
    this.threads = threads;
    flags.put("name", directory.getFileName().toString());
    flags.put("data-dir", dataDir().toString());
    flags.put("listen-client-urls", Ports.url(clientPort));
    flags.put("advertise-client-urls", Ports.url(clientPort));
    flags.put("listen-peer-urls", Ports.url(peerPort));
    flags.put("initial-advertise-peer-urls", Ports.url(peerPort));
    flags.put("heartbeat-interval", "100");
    flags.put("election-timeout", "1000");
    flags.put("snapshot-count", "10");
    flags.put("snapshot-catchup-entries", "2");
    flags.put("max-wals", "1");
    flags.put("balsa-verify-interval", "0");
  }

  Path dataDir() {
    return directory.resolve("data");
  }

  /** Begins a start. */
  MemberRun launch() {
    run = embedded ? new EmbeddedRun(flags, threads) : new StandaloneRun(flags, threads);
    return run;
  }

  /** The current run; null if there is none. */
  MemberRun run() {
    return run;
  }

  boolean hasStarted() {
    return run != null && run.started().isDone() && !run.started().isCompletedExceptionally();
  }

  /**
   * Stops the member if it runs. The stop has to end; if it throws, the application may repeat it.
   *
   * @param beforeRetry waits until a second attempt can succeed
   */
  void stop(Findings findings, Messages messages, Runnable beforeRetry) {
    client.close();
    for (int attempt = 0; attempt < 2 && run != null; attempt++) {
      CompletableFuture<Throwable> stopped = run.stop().handle((none, error) -> error);
      if (!Waiting.until(Waiting.HANG, stopped::isDone)) {
        findings.add(Kind.HANG, "the stop does not end");
        break;
      } else if (stopped.join() == null) {
        break;
      }
      messages.warning("the stop has thrown: " + Messages.textOf(stopped.join()));
      beforeRetry.run();
    }
    run = null;
  }
}
