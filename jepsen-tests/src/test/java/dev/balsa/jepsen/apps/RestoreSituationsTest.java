package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppFault.RESTORE;
import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;
import static dev.balsa.jepsen.apps.WorkloadKind.COUNTER;

import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.recipes.JobSchedule;
import dev.balsa.client.recipes.NewTask;
import dev.balsa.client.recipes.ScheduledJob;
import dev.balsa.client.recipes.Stm;
import dev.balsa.client.recipes.TaskRun;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.client.recipes.Worker;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts in which the cluster goes back to a backup, and little shows that to a client. */
@Tag("extended")
class RestoreSituationsTest {

  private static final String LOCK = "door";
  private static final String JOB = "report";

  /** Outlasts a backup and a restore. */
  private static final Duration TTL = Duration.ofSeconds(30);

  @Test
  void aGroupSettlesAfterARestoreThatAnInstanceHasMissed() throws InterruptedException {
    Stage.play(
        WorkloadKind.PARTITIONS,
        stage -> {
          Application application = stage.remoteApplication();
          stage.pass(3 * SECOND);
          List<Stored> saved = stage.run.store.under(PartitionWorkload.KEYS);
          Runnable restore = stage.backUp();
          stage.run.startApplication(0);
          stage.await(
              "a change of the group",
              () -> !stage.run.store.under(PartitionWorkload.KEYS).equals(saved));
          stage.pass(500 * MILLI);
          stage.hideAndCompact(application, restore);
          stage.pass(SECOND);
          stage.require("a missed restore", application.client.restoresDetected() == 0);
        },
        RESTORE);
  }

  /** Otherwise it renews the lease of a key that has no owner for good. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aClientNoticesARestoreAfterACompaction(boolean ownLease) throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application = stage.remoteApplication();
          var lock = application.client.locks().lock(LOCK);
          Lease lease = stage.succeed(application, () -> application.client.leases().grant(TTL));
          HeldLock held =
              stage.succeed(application, () -> ownLease ? lock.acquire(lease) : lock.acquire(TTL));
          Runnable restore = stage.backUp();
          stage.succeed(application, held::unlock);
          stage.await("the release", () -> !stage.has(LOCK));

          stage.hideAndCompact(application, restore);
          stage.require("the return of the key", stage.has(LOCK));

          stage.expect("the client notices", () -> application.client.restoresDetected() > 0);
          stage.expect("the key ends", () -> !stage.has(LOCK));
          application.spawn("end", actor -> lease.close());
        },
        RESTORE);
  }

  @Test
  void aWaiterGetsItsLockAfterARestoreThatLeftItsWatchOnASilentServer()
      throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Waiter waiter = new Waiter(stage);
          waiter.connection.forget();
          stage.hideFrom(waiter.application, waiter::restoreAndRelease);
          stage.succeed(waiter.application, () -> waiter.application.client.kv().put("other", ""));
          waiter.expectItsTurn();
        },
        RESTORE);
  }

  @Test
  void aWaiterGetsItsLockAfterARestoreThatItsClientHasMissed() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Waiter waiter = new Waiter(stage);
          stage.hideFrom(waiter.application, waiter::restoreAndRelease);
          waiter.expectItsTurn();
          stage.require("a missed restore", waiter.application.client.restoresDetected() == 0);
        },
        RESTORE);
  }

  /** An application that waits for a lock since before a backup, and watches well after it. */
  private static final class Waiter {
    final Application application;
    final SimConnection connection;
    private final Stage stage;
    private final long holdersLease;
    private final CompletableFuture<HeldLock> turn;
    private final Runnable restore;

    Waiter(Stage stage) {
      this.stage = stage;
      application = stage.remoteApplication();
      Application holder = stage.application("a holder", each -> each != application);
      stage.succeed(holder, () -> holder.client.locks().lock(LOCK).acquire(TTL));
      holdersLease = stage.run.store.queue(LOCK).get(0).lease();
      turn = stage.repeat(application, () -> application.client.locks().lock(LOCK).acquire(TTL));
      stage.await("a waiter", () -> stage.run.store.queue(LOCK).size() == 2);
      stage.pass(500 * MILLI); // all members get its key

      application.process.pause();
      restore = stage.backUp();
      stage.writeUpTo(stage.run.store.revision() + 20);
      application.process.resume();
      stage.await(
          "a new connection",
          () ->
              application.openConnections().stream()
                  .allMatch(each -> each.member != null && each.member.isAlive()));
      stage.pass(SECOND);
      connection = stage.watchConnection(application);
    }

    /** The release gets a revision that the watch has already passed. */
    void restoreAndRelease() {
      restore.run();
      stage.send(
          LeaseGrpc.getLeaseRevokeMethod(),
          LeaseRevokeRequest.newBuilder().setID(holdersLease).build());
      stage.await("the release", () -> stage.run.store.queue(LOCK).size() == 1);
    }

    void expectItsTurn() {
      stage.expect("the waiter gets the lock", turn::isDone);
      application.spawn("end", actor -> turn.join().close());
    }
  }

  @Test
  void aJobRunsAlthoughAMissedRestoreBringsBackTheKeyOfAClosedInstance()
      throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application = stage.remoteApplication();
          String queue = JOB + "/#job/leader";
          List<Object> runs = new ArrayList<>();
          ScheduledJob sharingItsLease = start(stage, application, "other", new ArrayList<>());
          ScheduledJob first = start(stage, application, JOB, runs);
          stage.await("a run", () -> !runs.isEmpty());
          List<Stored> keys = stage.run.store.queue(queue);
          Runnable restore = stage.backUp();
          application.spawn("close", actor -> first.close());
          stage.await("the end of the instance", () -> stage.run.store.queue(queue).isEmpty());
          stage.pass(500 * MILLI);
          stage.hideAndCompact(application, restore);
          stage.require("the return of its key", stage.run.store.queue(queue).equals(keys));

          runs.clear();
          ScheduledJob second = start(stage, application, JOB, runs);
          stage.expect("the job runs again", () -> !runs.isEmpty());
          stage.require("a missed restore", application.client.restoresDetected() == 0);
          application.spawn(
              "end", actor -> List.of(second, sharingItsLease).forEach(ScheduledJob::close));
        },
        RESTORE);
  }

  /** Otherwise it goes on beside the worker that takes the task again. */
  @Test
  void aHandlerLosesATaskWhoseClaimAMissedRestoreHasUndone() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application = stage.remoteApplication();
          WorkQueue<String> queue = WorkQueue.of(application.client, "mail", ValueCodec.text());
          List<TaskRun<String>> runs = new ArrayList<>();
          Worker.Handler<String> endless =
              task -> {
                runs.add(task);
                ClientEnvironment.of(application.client).sleep(3_600 * SECOND);
              };
          Worker worker =
              stage.succeed(
                  application,
                  () -> CompletableFuture.completedFuture(queue.worker(1).ttl(TTL).start(endless)));
          stage.succeed(
              application, () -> queue.add(NewTask.of("a").dueIn(Duration.ofSeconds(10))));
          stage.await("a worker", () -> stage.has("mail/#queue/state/workers/"));
          stage.pass(500 * MILLI); // all members get its key
          Runnable restore = stage.backUp();
          stage.require("a backup before the claim", runs.isEmpty());
          stage.await("a run", () -> !runs.isEmpty());

          stage.hideAndCompact(application, restore);
          stage.require("the return of the task", stage.has("mail/#queue/state/due/"));

          stage.expect("the handler loses the task", () -> !runs.getFirst().isHeld());
          stage.require("a missed restore", application.client.restoresDetected() == 0);
          stage.expect("the task runs again", () -> runs.size() == 2);
          application.spawn("end", actor -> worker.close(Duration.ZERO));
        },
        RESTORE);
  }

  /** Otherwise the handler's return ends the task, whose result is gone. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aTaskRunsAgainIfAMissedRestoreUndoesItsFinish(boolean inStm) throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application = stage.remoteApplication();
          WorkQueue<String> queue = WorkQueue.of(application.client, "mail", ValueCodec.text());
          CompletableFuture<Void> mayFinish = new CompletableFuture<>();
          CompletableFuture<Void> mayReturn = new CompletableFuture<>();
          Worker.Handler<String> handler =
              task -> {
                ((BlockingThread) Thread.currentThread()).awaitUninterruptibly(mayFinish);
                finish(application, task, inStm);
                ((BlockingThread) Thread.currentThread()).awaitUninterruptibly(mayReturn);
              };
          Worker worker =
              stage.succeed(
                  application,
                  () -> CompletableFuture.completedFuture(queue.worker(1).ttl(TTL).start(handler)));
          stage.succeed(application, () -> queue.add("a"));
          stage.await("a claim", () -> stage.has("mail/#queue/state/running/"));
          stage.pass(500 * MILLI); // all members get it
          Runnable restore = stage.backUp();
          mayFinish.complete(null);
          stage.await("a result", () -> stage.has("sent"));
          stage.pass(500 * MILLI); // the handler gets its response

          stage.hideAndCompact(application, restore);
          stage.require("the loss of the result", !stage.has("sent"));
          mayReturn.complete(null);

          stage.expect("the result is stored again", () -> stage.has("sent"));
          stage.require("a missed restore", application.client.restoresDetected() == 0);
          application.spawn("end", actor -> worker.close());
        },
        RESTORE);
  }

  private static void finish(Application application, TaskRun<String> task, boolean inStm) {
    if (inStm) {
      Stm.with(application.client)
          .execute(
              tx -> {
                tx.put("sent", "");
                task.finish(tx);
              });
    } else {
      var unused = task.finish(Txn.of(Put.of("sent", "")));
    }
  }

  private static ScheduledJob start(
      Stage stage, Application application, String name, List<Object> runs) {
    var builder =
        ScheduledJob.builder(application.client, name, JobSchedule.every(Duration.ofSeconds(1)));
    return stage.succeed(
        application, () -> CompletableFuture.completedFuture(builder.ttl(TTL).start(runs::add)));
  }
}
