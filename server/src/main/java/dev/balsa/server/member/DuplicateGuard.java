package dev.balsa.server.member;

import dev.balsa.server.member.damage.DamagePolicy;
import dev.balsa.server.member.health.Condition;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.StartException;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartProblem;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;

/**
 * Keeps one process for each member ID when a data directory has been copied. Each member stays
 * with the process that it is connected to; the other one stops for good when {@link
 * DamagePolicy#yieldsToDuplicate} says so. Thread-safe.
 */
public final class DuplicateGuard implements PeriodicTask {
  private static final Log LOG = Log.of(DuplicateGuard.class);

  /** How long the status shows a second process, which usually exits within seconds. */
  private static final long SHOWN_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LocalClusterView cluster;
  private final LongPredicate isConnected;
  private final Environment environment;
  private final Map<Long, Long> seenNanos = new ConcurrentSkipListMap<>();

  DuplicateGuard(LocalClusterView cluster, LongPredicate isConnected, Environment environment) {
    this.cluster = cluster;
    this.isConnected = isConnected;
    this.environment = environment;
  }

  /** Shows in the status that a second process has used a member's ID. */
  public void report(long memberId, String address) {
    seenNanos.put(memberId, environment.clock().nanoTime());
    cluster
        .health()
        .report(
            memberId,
            Condition.DUPLICATE,
            "a second process with its ID was seen at "
                + address
                + "; never copy a data directory");
  }

  /** Handles the answer of a member that is connected to another process with this one's ID. */
  void refusedBy(long peerId, String reason) {
    List<Long> voters =
        cluster.members().stream().filter(each -> !each.learner()).map(MemberInfo::id).toList();
    List<Long> accepting =
        voters.stream().filter(id -> id != cluster.memberId() && isConnected.test(id)).toList();
    if (DamagePolicy.yieldsToDuplicate(voters, cluster.status().leaderId(), peerId, accepting)) {
      stop("member %x says: %s".formatted(peerId, reason));
    }
  }

  /** Stops this member, and keeps it from starting with these data again. */
  public synchronized void stop(String evidence) {
    if (cluster.node().isStopped()) {
      return;
    }
    LOG.error("stopping, because another process has this member's ID", "evidence", evidence);
    MemberFiles files = MemberFiles.ofLog(environment.disk(), cluster.config().walDirectory());
    StartException refusal = new StartException(StartProblem.DUPLICATE.text(files));
    try {
      files.markDuplicate(true);
    } catch (IOException e) {
      refusal.addSuppressed(e);
    }
    cluster.node().fail(refusal);
  }

  @Override
  public void run(TaskRun run) {
    seenNanos.forEach(
        (id, seen) -> {
          if (run.nowNanos() - seen > SHOWN_NANOS && seenNanos.remove(id, seen)) {
            cluster.health().clear(id, Condition.DUPLICATE);
          }
        });
  }
}
