package dev.balsa.server.api.pages;

import dev.balsa.mvcc.KeyRange;
import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Op;
import dev.balsa.mvcc.SortOrder;
import dev.balsa.mvcc.SortTarget;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.ReadApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.state.apply.Alarm;
import java.util.List;
import java.util.function.Consumer;

/**
 * The checks behind the health endpoints. Each replies with null if it passes, or else with the
 * problem.
 */
final class HealthChecks {

  /**
   * Reads one key of the whole store, without its value: the cheapest read that exercises the whole
   * path.
   */
  private static final Op.Range ANY_KEY =
      new Op.Range(
          KeyRange.from(new byte[] {0}),
          1,
          0,
          SortOrder.NONE,
          SortTarget.KEY,
          true,
          false,
          0,
          0,
          0,
          0);

  private final ClusterView cluster;
  private final ReadApi reads;

  HealthChecks(ClusterView cluster, ReadApi reads) {
    this.cluster = cluster;
    this.reads = reads;
  }

  /** Returns the active alarms. */
  List<Alarm> alarms() {
    return cluster.alarms();
  }

  boolean hasLeader() {
    return cluster.status().hasLeader();
  }

  /** Checks that this member's own state can be read. */
  void serializableRead(Consumer<String> reply) {
    reply.accept(read(reads.view()));
  }

  /** Checks that a linearizable read succeeds, which needs a quorum. */
  void linearizableRead(Consumer<String> reply) {
    reads.linearize(
        ReadReply.ofHealthCheck(
            view -> reply.accept(read(view)), error -> reply.accept(error.text())));
  }

  /** Checks that no member has raised a CORRUPT alarm. */
  void noCorruption(Consumer<String> reply) {
    boolean corrupt = cluster.alarms().stream().anyMatch(a -> a.type() == Alarm.CORRUPT);
    reply.accept(corrupt ? "alarm activated: CORRUPT" : null);
  }

  /** Checks that this member is not a learner, which may not serve all requests. */
  void notLearner(Consumer<String> reply) {
    reply.accept(cluster.status().servesClients() ? null : "not supported for learner");
  }

  private static String read(View view) {
    try {
      view.range(ANY_KEY);
      return null;
    } catch (MvccException e) {
      return "mvcc: " + e.getMessage();
    }
  }
}
