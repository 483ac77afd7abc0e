package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.jepsen.sim.SimRandom;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A thread of an application, with the ways in which applications wait for the client. */
final class Actor {

  /** What the thread does. */
  interface Script {
    void play(Actor actor) throws InterruptedException;
  }

  /** A call that blocks. */
  interface Blocking<T> {
    T call() throws InterruptedException;
  }

  /**
   * How a call has ended for the application.
   *
   * @param failure null if it has succeeded
   */
  record Outcome<T>(T value, Throwable failure) {}

  final Application application;
  final BalsaClient client;
  final String name;
  final SimRandom random;
  private final AppRun run;
  private final SimThread thread;
  private String doing = "its start";
  private Lease lease;

  Actor(Application application, String name, Script script) {
    this.application = application;
    this.name = name;
    run = application.run;
    client = application.client;
    random = SimRandom.of(run.seed, name);
    thread = new SimThread(application.process, name, () -> play(script));
    thread.begin();
  }

  private void play(Script script) {
    try {
      script.play(this);
    } catch (InterruptedException e) {
      throw new IllegalStateException("the client has interrupted " + name, e);
    }
  }

  boolean isDone() {
    return thread.ended.isDone();
  }

  /** The last call that the thread has begun. */
  String doing() {
    return doing;
  }

  void note(String what) {
    run.cluster.note(name + " " + what);
  }

  /** Pauses between two operations, and returns whether another one should follow. */
  boolean goesOn() throws InterruptedException {
    sleep(random.logBetween(1, run.thinkMillis) * MILLI);
    return application.isActive() && !run.isStopping();
  }

  void sleep(long nanos) throws InterruptedException {
    ((BlockingThread) Thread.currentThread()).waitFor(new CompletableFuture<>(), nanos);
  }

  /** A time around the latency of a request, or of a wait for another owner. */
  Duration shortTime() {
    return Duration.ofNanos(random.logBetween(200, random.oneIn(4) ? 3_000_000 : 60_000) * 1_000);
  }

  /** Returns a lease that this thread keeps for as long as it can; null if it gets none now. */
  Lease lease() {
    if (lease == null || !lease.isAlive()) {
      lease = call("grant", () -> client.leases().grant(run.ttl)).value();
      if (lease != null) {
        application.claims.follow(lease);
      }
    }
    return lease;
  }

  /** Sends a request and waits for it, perhaps with a timeout, a cancellation or an interrupt. */
  <T> Outcome<T> call(String what, Supplier<? extends CompletionStage<T>> request) {
    return blocking(
        what,
        () -> {
          CompletableFuture<T> reply = request.get().toCompletableFuture();
          application.expect(what, reply);
          return await(reply);
        });
  }

  private <T> T await(CompletableFuture<T> reply) {
    if (run.injects(AppFault.CANCEL) && random.oneIn(4)) {
      Runnable unused = soon(() -> reply.cancel(true));
    }
    if (!(reply instanceof Reply<T> awaitable)) {
      thread.awaitUninterruptibly(reply);
      return reply.join();
    } else if (run.injects(AppFault.TIMEOUT) && random.oneIn(3)) {
      return awaitable.await(shortTime());
    }
    return random.oneIn(4) ? awaitable.join() : awaitable.await();
  }

  /** Makes a blocking call, during which the thread may be interrupted or the client closed. */
  <T> Outcome<T> blocking(String what, Blocking<T> call) {
    doing = what;
    note("calls " + what);
    if (run.injects(AppFault.CLOSE) && random.oneIn(100)) {
      Runnable unused = soon(this::closeUnlessFaultsHaveEnded);
    }
    Runnable spare =
        run.injects(AppFault.INTERRUPT) && random.oneIn(4) ? soon(thread::interrupt) : () -> {};
    Outcome<T> outcome;
    try {
      outcome = new Outcome<>(call.call(), null);
    } catch (InterruptedException | RuntimeException | InjectedError e) {
      outcome = new Outcome<>(null, e instanceof CompletionException ? e.getCause() : e);
    }
    spare.run();
    boolean unused = Thread.interrupted();
    Throwable failure = outcome.failure();
    note(failure == null ? "returns" : "fails with " + failure.getClass().getSimpleName());
    if (failure != null && !isDocumented(failure)) {
      run.fail(failure);
    }
    run.cluster.count(failure == null ? "calls" : "calls failed");
    return outcome;
  }

  static boolean isDocumented(Throwable failure) {
    return failure instanceof BalsaException
        || failure instanceof CancellationException
        || failure instanceof InterruptedException
        || failure instanceof MapFunction.RejectedException
        || InjectedError.caused(failure);
  }

  private void closeUnlessFaultsHaveEnded() {
    if (run.hasFaults()) {
      application.close();
    } else {
      run.cluster.count("closes called off");
    }
  }

  private Runnable soon(Runnable action) {
    return application.process.new Lane().after(shortTime().toNanos(), action);
  }

  /** Like {@link #persist}, for an action that a closed client refuses. */
  void persistWhileOpen(Runnable action) throws InterruptedException {
    try {
      persist(action);
    } catch (ClientClosedException e) {
      note("finds the client closed");
    }
  }

  /** Repeats an action, such as closing something, until it no longer throws for lack of memory. */
  void persist(Runnable action) throws InterruptedException {
    while (true) {
      try {
        action.run();
        return;
      } catch (RuntimeException | InjectedError e) {
        if (!InjectedError.caused(e)) {
          throw e;
        }
        sleep(500 * MILLI);
      }
    }
  }
}
