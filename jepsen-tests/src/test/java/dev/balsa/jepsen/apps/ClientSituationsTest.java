package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;
import static dev.balsa.jepsen.apps.WorkloadKind.COUNTER;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.balsa.client.Lease;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.jepsen.sim.MemberProcess;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts in which a client lacks memory, has a wrong clock, or loses a message. */
@Tag("extended")
class ClientSituationsTest {

  private static final String KEY = "claimed";

  @ParameterizedTest
  @ValueSource(strings = {"a channel", "a timer"})
  void aClientReconnectsAfterItHadNoMemoryToReplaceAFailedConnection(String scarce)
      throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application = stage.remoteApplication();
          stage.succeed(application, () -> application.client.kv().put(KEY, "before"));
          List<Runnable> starts = stage.members().stream().map(MemberProcess::kill).toList();
          exhaust(stage, application, scarce::equals, 10 * SECOND);
          starts.forEach(Runnable::run);
          stage.succeed(application, () -> application.client.kv().put(KEY, "after"));
        });
  }

  @Test
  void aClientMovesToOtherMembersAlthoughItHadNoMemoryWhenItsOwnFailed()
      throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          stage.requireThreeMembers();
          Application application =
              stage.application("an embedded member", each -> each.ownMember().isPresent());
          stage.succeed(application, () -> application.client.kv().put(KEY, "before"));
          Runnable start = stage.run.cluster.processAt(application.ownMember().get()).kill();
          exhaust(stage, application, any -> true, 2 * SECOND);
          stage.require("an application that outlives its member", application.isActive());
          stage.succeed(application, () -> application.client.kv().put(KEY, "after"));
          start.run();
        });
  }

  @Test
  void streamsLeaveARemovedServerAlthoughTheClientHadNoMemory() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          stage.requireThreeMembers();
          Application application = stage.remoteApplication();
          List<Object> batches = new ArrayList<>();
          var watcher = new CompletableFuture<Watcher>();
          application.spawn(
              "watch",
              actor ->
                  watcher.complete(
                      actor.client.watches().listen(Watch.key(KEY).fromRevision(1), batches::add)));
          stage.put(KEY, "before");
          stage.await("an event", () -> !batches.isEmpty());

          SimConnection vanishing = stage.watchConnection(application);
          vanishing.forget();
          List<String> others = new ArrayList<>(stage.run.cluster.urls());
          others.remove(vanishing.route.url);
          application.spawn(
              "configuration", actor -> actor.persist(() -> actor.client.setEndpoints(others)));
          exhaust(stage, application, "a timer"::equals, 2 * SECOND);
          batches.clear();
          stage.put(KEY, "after");
          stage.expect("the next event arrives", () -> !batches.isEmpty());
          application.spawn("end", actor -> watcher.join().close());
        });
  }

  /** Lets some allocations fail for a while, and requires that the client attempts one of them. */
  private static void exhaust(
      Stage stage, Application application, Predicate<String> scarce, long nanos) {
    List<String> failed = new ArrayList<>();
    application.process.failAllocations(1, what -> scarce.test(what) && failed.add(what));
    // The script itself stands still while a timer of the client waits for memory.
    stage.run.after(nanos, () -> application.process.failAllocations(0));
    stage.pass(nanos);
    stage.require("a failed allocation", !failed.isEmpty());
  }

  /** {@link LeaseClaims} asks the client for the lease's remaining time after every event. */
  @Test
  void aSmallCorrectionOfTheWallClockHidesNoPartOfASleep() throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application = stage.remoteApplication();
          Lease lease =
              stage.succeed(
                  application, () -> application.client.leases().grant(Duration.ofSeconds(8)));
          application.claims.follow(lease);
          // No renewal is answered from before the correction until after the sleep.
          application.addresses().forEach(url -> application.route(url).hold(false, 5 * SECOND));
          stage.pass(100 * MILLI);
          application.process.moveWallClock(-80);
          stage.await("the time to notice the correction", application.process::maySleep);
          application.process.sleep(2 * SECOND);
          stage.pass(2 * SECOND + 100 * MILLI);
          stage.require("a lease that outlasts the sleep", lease.isAlive());
          stage.pass(3 * SECOND);
          application.spawn("end", actor -> lease.close());
        });
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCallThatHasCreatedAKeyDoesNotDenyItAlthoughTheKeyHasExpired(boolean writeIds)
      throws InterruptedException {
    Stage.play(
        COUNTER,
        stage -> {
          Application application =
              stage.application(
                  "a remote application with or without a proxy",
                  each -> each.ownMember().isEmpty() && writeIds == (each.proxy == null));
          stage.succeed(application, () -> application.client.kv().put("first", ""));
          var claim =
              stage.call(
                  application,
                  () -> application.client.kv().putIfAbsent(KEY, "own", Duration.ofSeconds(2)));
          stage.await("the key", () -> stage.has(KEY));
          loseResponses(application);
          application.process.pause();
          stage.await("its expiry", () -> !stage.has(KEY));
          stage.put(KEY, "rival");
          stage.await("a rival's key", () -> stage.has(KEY));
          stage.require("a lost response", !claim.isDone());
          application.process.resume();

          stage.expect("the call ends", claim::isDone);
          assertNotEquals(false, claim.join().value());
          stage.require(
              "a call that ends within its timeout", !writeIds || claim.join().failure() == null);
        },
        AppFault.UNROUTED);
  }

  static void loseResponses(Application application) {
    application.openConnections().forEach(each -> each.close(Status.UNAVAILABLE));
  }
}
