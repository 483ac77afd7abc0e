package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * A thread that puts one key again and again, with several puts under way. They take effect in the
 * order of its calls, wherever the guarantees say so.
 */
final class PipelinedWrites {

  private static final String PREFIX = "pipelined/";
  private static final int MAX_UNDER_WAY = 3;

  private final AppRun run;
  private final Effects effects;

  /** By their values. Only accessed by key. */
  private final Map<String, Write> writes = new HashMap<>();

  /** Those whose member has found the new leader after the kill for the backup. */
  private final Set<Application> recovered = new HashSet<>();

  private static final class Write {
    private final Application application;
    private final int number;

    /** Whether the client had only one endpoint at the time of the call. */
    private boolean oneEndpoint;

    private boolean calledAfterBackup;
    private boolean calledAfterRecovery;
    private boolean stored;

    private Write(Application application, int number) {
      this.application = application;
      this.number = number;
    }
  }

  PipelinedWrites(AppRun run) {
    this.run = run;
    effects = new Effects(run);
    run.store.listen(this::changed);
  }

  void work(Actor actor) throws InterruptedException {
    while (actor.goesOn()) {
      Queue<Reply<PutResult>> underWay = new ArrayDeque<>();
      for (long left = actor.random.between(2, 8); left > 0 && !run.isStopping(); left--) {
        Reply<PutResult> put = actor.blocking("a pipelined put", () -> put(actor)).value();
        if (put != null) {
          actor.application.expect("a pipelined put", put);
          underWay.add(put);
        }
        if (underWay.size() == MAX_UNDER_WAY) {
          var unused = actor.call("the oldest pipelined put", underWay::remove);
        } else {
          actor.sleep(actor.random.logBetween(1, 800) * MILLI);
        }
      }
    }
  }

  private Reply<PutResult> put(Actor actor) {
    Write write = new Write(actor.application, writes.size());
    String value = "pipelined " + write.number;
    write.oneEndpoint = actor.client.endpoints().size() == 1;
    write.calledAfterBackup = run.store.isBackedUp();
    write.calledAfterRecovery = recovered.contains(actor.application);
    writes.put(value, write);
    Reply<PutResult> put = actor.client.kv().put(PREFIX + actor.application.name, value);
    var unused =
        put.whenComplete((result, failure) -> run.after(0, () -> effects.reported(value, failure)));
    return put;
  }

  private void changed(Stored before, Stored after) {
    if (after == null || !after.key().startsWith(PREFIX)) {
      return;
    }
    Write write = writes.get(after.value());
    effects.happened(after.value());
    if (run.nemesis.restoredNanos() >= 0) {
      return;
    } else if (write.stored) {
      run.violated("write-twice", after.value() + " has taken effect twice");
    }
    write.stored = true;
    if (write.calledAfterBackup) {
      recovered.add(write.application);
    }
    Write later = before == null ? write : writes.get(before.value());
    if (later.number > write.number
        && write.oneEndpoint
        && later.oneEndpoint
        && keepsOrder(write)
        && !write.application.attempts.mayBeOvertaken(after.value(), before.value())) {
      run.violated("write-order", before.value() + " has overtaken " + after.value());
    }
  }

  /**
   * A proxy may reorder calls, and what members forward to their leader may be lost or refused. A
   * backup kills the leader, too.
   */
  private boolean keepsOrder(Write write) {
    Application application = write.application;
    boolean leaderMayFail =
        run.settings.has(AppFault.CLUSTER)
            || (run.store.isBackedUp() && !write.calledAfterRecovery);
    return application.proxy == null
        && application.client.endpoints().size() == 1
        && (run.cluster.urls().size() == 1 || !leaderMayFail);
  }
}
