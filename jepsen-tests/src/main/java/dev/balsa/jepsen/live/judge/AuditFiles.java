package dev.balsa.jepsen.live.judge;

import dev.balsa.jepsen.check.AuditTrail;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.live.client.Journal;
import dev.balsa.programs.cluster.LiveCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Follows the audit logs of a cluster during one round, and compares them with its history. */
public final class AuditFiles {

  /** A member gathers lines before it writes them, so {@code kill -9} loses the last ones. */
  private static final long MAX_LOST_NANOS = TimeUnit.SECONDS.toNanos(3);

  private static final int MAX_SECONDS = 20;
  private static final int POLL_MILLIS = 200;

  private final LiveCluster cluster;

  /** The sizes of the files at the start of the round: a restore lets revisions repeat. */
  private final Map<Integer, Long> offsets = new HashMap<>();

  public AuditFiles(LiveCluster cluster) throws IOException {
    this.cluster = cluster;
    for (int member = 0; member < cluster.size(); member++) {
      Path file = path(cluster, member);
      offsets.put(member, Files.exists(file) ? Files.size(file) : 0);
    }
  }

  public static Path path(LiveCluster cluster, int member) {
    return cluster.directory().resolve("m" + member + ".audit");
  }

  /** Waits for the line of every applied write, and reports those that do not appear. */
  public void check(Journal journal) throws IOException, InterruptedException {
    RunHistory history = journal.history();
    List<String> missing = read().missing(history, this::precedesKill);
    for (int i = 0; !missing.isEmpty() && i < MAX_SECONDS * 1_000 / POLL_MILLIS; i++) {
      Thread.sleep(POLL_MILLIS);
      missing = read().missing(history, this::precedesKill);
    }
    if (!missing.isEmpty()) {
      journal.violation(missing.get(0) + " (" + missing.size() + " in all)");
    }
  }

  private boolean precedesKill(Operation operation) {
    return cluster.kills().stream()
        .anyMatch(
            kill ->
                operation.member().equals("m" + kill.member())
                    && operation.invoked() <= kill.nanos()
                    && operation.returned() >= kill.nanos() - MAX_LOST_NANOS);
  }

  private AuditTrail read() throws IOException {
    AuditTrail trail = new AuditTrail();
    for (int member = 0; member < cluster.size(); member++) {
      String name = "m" + member;
      try (InputStream file = Files.newInputStream(path(cluster, member))) {
        file.skipNBytes(offsets.getOrDefault(member, 0L));
        new String(file.readAllBytes(), StandardCharsets.UTF_8)
            .lines()
            .forEach(line -> trail.add(name, line));
      }
    }
    return trail;
  }
}
