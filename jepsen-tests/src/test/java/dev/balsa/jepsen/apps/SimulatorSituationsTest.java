package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppFault.RESTORE;
import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;
import static dev.balsa.jepsen.apps.WorkloadKind.COUNTER;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.jepsen.sim.MemberProcess;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Scripts in which the simulator and its checks must not blame the product. */
@Tag("extended")
class SimulatorSituationsTest {

  private static final String KEY = "claimed";

  @Test
  void aRestoreAtTheEndOfTheFaultsDoesNotStartThemAgain() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Runnable restore = stage.backUp();
          stage.run.cluster.startFaults();
          assertTrue(stage.run.cluster.hasFaults());
          stage.run.nemesis.end();
          restore.run();
          assertFalse(stage.run.cluster.hasFaults());
        },
        AppFault.CLUSTER,
        RESTORE);
  }

  @Test
  void writesThatAMemberAnswersWhileItStopsAreSeen() throws InterruptedException {
    assertLastWriteIsSeen(MemberProcess::stop);
  }

  @Test
  void writesThatAMemberAnswersJustBeforeItLosesPowerAreSeen() throws InterruptedException {
    assertLastWriteIsSeen(MemberProcess::losePower);
  }

  @Test
  void writesThatAMemberAnswersJustBeforeItsDiskFailsAreSeen() throws InterruptedException {
    assertLastWriteIsSeen(MemberProcess::failDisk);
  }

  private static void assertLastWriteIsSeen(Function<MemberProcess, Runnable> end)
      throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          AppRun run = stage.run;
          long seen = run.store.revision();
          stage.put(KEY, "");
          // Unlike the run's steps, the cluster's do not update the mirror.
          for (long until = run.now() + 10 * SECOND; run.cluster.viewAfter(seen) == null; ) {
            stage.require("a write", run.cluster.step(until));
          }
          List<Runnable> starts = stage.members().stream().map(end).toList();
          assertTrue(run.store.revision() > seen, "the mirror has the write");
          starts.forEach(Runnable::run);
        });
  }

  @Test
  void noClientIsClosedAfterTheFaultsHaveEnded() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application = stage.remoteApplication();
          var called = new CompletableFuture<Boolean>();
          application.spawn(
              "calls",
              actor -> {
                for (int i = 0; i < 1_000; i++) { // some of them schedule a close
                  actor.blocking("nothing", () -> true);
                }
                called.complete(true);
              });
          stage.await("the calls", called::isDone);
          stage.requireMark("closes called off");
          stage.run.after(
              5 * SECOND,
              () -> {
                if (!application.isActive()) {
                  stage.run.fail(new AssertionError("the client was closed"));
                }
              });
        },
        AppFault.CLOSE);
  }

  @Test
  void aCopyOfTheDisksHasTheSnapshotThatAMemberIsInstalling() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          stage.requireThreeMembers();
          MemberProcess lagging = stage.members().get(2);
          Runnable start = lagging.kill();
          stage.await("a leader", () -> stage.run.cluster.hasLeaderWithout(lagging.url()));
          // These fill the log but not the store, so that a snapshot is cheaper than the log.
          var delete = DeleteRangeRequest.newBuilder().setKey(ByteString.copyFrom(new byte[2_048]));
          for (int i = 0; i < 400; i++) {
            stage.send(KVGrpc.getDeleteRangeMethod(), delete.build());
            stage.pass(5 * MILLI);
          }
          stage.pass(3 * SECOND);
          start.run();
          stage.await("a snapshot", stage.run.cluster::isInstallingSnapshot);
          stage.backUp().run();
          stage.requireMark("received snapshots copied");
        },
        RESTORE);
  }

  @Test
  void aCallWhoseFirstAttemptARestoreHasUndoneMayLose() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application =
              stage.application("a remote application", each -> each.ownMember().isEmpty());
          Runnable restore = stage.backUp();
          stage.succeed(application, () -> application.client.kv().put("first", ""));
          var claim =
              stage.call(
                  application,
                  () -> application.client.kv().putIfAbsent(KEY, "own", Duration.ofMinutes(1)));
          stage.await("the key", () -> stage.has(KEY));
          Effects effects = new Effects(stage.run);
          effects.happened("the claim");
          ClientSituationsTest.loseResponses(application);
          stage.hideFrom(
              application,
              () -> {
                restore.run();
                stage.put(KEY, "rival");
                stage.await("a rival's key", () -> stage.has(KEY));
              });
          stage.expect("the call ends", claim::isDone);
          stage.require("a call that loses", Boolean.FALSE.equals(claim.join().value()));
          effects.denied("the claim", "has returned false");
        },
        RESTORE);
  }

  @Test
  void aGroupIsNotSettledWhileASlowStartDelaysItsLastMove() throws InterruptedException {
    Stage.play(
        WorkloadKind.PARTITIONS,
        SlowListeners::new,
        stage -> {
          stage.pass(5 * SECOND);
          stage.requireMark("moves delayed by a slow start");
        });
  }

  /** Slows the first calls during the last checks, in which an instance joins and one leaves. */
  private static final class SlowListeners extends Plant {
    private int slowCalls = 3;

    @Override
    long listenerNanos(AppRun run, long drawn) {
      return run.isQuiet() && slowCalls-- > 0 ? 2_500 * MILLI : drawn;
    }
  }
}
