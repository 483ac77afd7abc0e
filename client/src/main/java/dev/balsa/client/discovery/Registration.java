package dev.balsa.client.discovery;

import dev.balsa.api.WellFormedText;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.client.env.ClientEnvironment;
import dev.balsa.client.env.Recovery;
import dev.balsa.client.env.RetriedFunction;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A registered endpoint. Thread-safe. */
public final class Registration implements AutoCloseable {

  private static final long RETRY_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final BalsaClient client;
  private final String key;
  private final String value;
  private final ServiceEndpoint endpoint;
  private final Duration ttl;

  // Guarded by this.
  private Attempt current;
  private Lease lease;
  private boolean closed;

  /** Whether the last attempt to register again has failed. */
  private volatile boolean failing;

  Registration(BalsaClient client, String key, ServiceEndpoint endpoint, Duration ttl) {
    this.client = client;
    this.key = WellFormedText.require(key);
    value = WellFormedText.require(endpoint.toJson());
    this.endpoint = endpoint;
    this.ttl = ttl;
  }

  /** Returns the endpoint. */
  public ServiceEndpoint endpoint() {
    return endpoint;
  }

  /** Registers the endpoint. If that fails or the caller cancels, nothing stays registered. */
  CompletionStage<Registration> begin() {
    CompletableFuture<Registration> registered = new CompletableFuture<>();
    Consumer<Throwable> fail =
        reason ->
            Recovery.whenDone(
                end(),
                (gone, willExpire) -> registered.completeExceptionally(reason),
                registered::completeExceptionally);
    Runnable succeed =
        () -> {
          if (!registered.complete(this)) {
            var unused = end();
          }
        };
    new Attempt(succeed, fail).start();
    return registered;
  }

  /**
   * A lease, the key under it and a watch of that key. A new attempt follows when the lease or the
   * key is lost. It never reuses the lease, so a late put of this one ends with that lease.
   */
  private final class Attempt implements WatchListener {
    private final Runnable onSuccess;
    private final Consumer<Throwable> onFailure;
    private final Consumer<Throwable> replace = this::replace;
    private volatile Lease granted;
    private volatile Watcher watcher;

    /**
     * @param onFailure null to try again
     */
    private Attempt(Runnable onSuccess, Consumer<Throwable> onFailure) {
      this.onSuccess = onSuccess;
      this.onFailure = onFailure == null ? replace : onFailure;
    }

    private void start() {
      synchronized (Registration.this) {
        if (closed || current != null) {
          return;
        }
        current = this;
      }
      Recovery.guard(Attempt::grant, this, onFailure);
    }

    private void grant() {
      then(client.leases().grant(ttl), this::put);
    }

    private <T> void then(Reply<T> step, Consumer<T> next) {
      Recovery.whenDone(
          step,
          (result, failure) -> {
            if (failure == null) {
              next.accept(result);
            } else {
              onFailure.accept(failure);
            }
          },
          onFailure);
    }

    private void put(Lease fresh) {
      granted = fresh;
      if (take(fresh)) {
        then(fresh.put(key, value), stored -> follow(stored.revision()));
      } else {
        var unused = fresh.revokeEventually();
      }
    }

    private void follow(long revision) {
      watcher =
          client.watches().listen(Watch.key(key).fromRevision(revision + 1).deletesOnly(), this);
      failing = false;
      Recovery.whenDone(granted.lost(), (reason, endedHere) -> replace(null), replace);
      onSuccess.run();
    }

    @Override
    public void onBatch(WatchBatch deletions) {
      Recovery.run(replace, null);
    }

    /** A user who may not read the key still has the lease to go by. */
    @Override
    public void onEnd(RuntimeException reason) {
      if (reason instanceof CompactedException) {
        Recovery.run(replace, null);
      }
    }

    /**
     * @param failure null to register again without a delay
     */
    private void replace(Throwable failure) {
      Attempt next = new Attempt(() -> {}, null);
      boolean again;
      synchronized (Registration.this) {
        current = equals(current) ? null : current;
        again = current == null && !closed && !(failure instanceof ClientClosedException);
      }
      if (again && failure == null) {
        next.start();
      } else if (again) {
        ClientEnvironment.of(client).runLater(RETRY_DELAY_NANOS, next::start);
        warn(failure);
      }
      if (watcher != null) {
        watcher.close();
      }
      if (granted != null) {
        granted.detach();
      }
    }
  }

  private synchronized boolean take(Lease granted) {
    if (closed) {
      return false;
    }
    lease = granted;
    return true;
  }

  private void warn(Throwable reason) {
    if (!failing) {
      failing = true;
      System.getLogger(Registration.class.getName())
          .log(
              System.Logger.Level.WARNING,
              key + " has lost its registration; it keeps trying: " + reason);
    }
  }

  /** Prevents further attempts, and returns the last lease. */
  private synchronized Optional<Lease> stop() {
    closed = true;
    return Optional.ofNullable(lease);
  }

  private CompletionStage<Void> end() {
    Lease last = stop().orElse(null);
    return last == null ? CompletableFuture.completedFuture(null) : last.revokeEventually();
  }

  /**
   * Removes the endpoint and waits up to a second for that. During an outage, the client keeps
   * trying until it is closed; otherwise the endpoint is removed when its lease expires.
   */
  @Override
  public void close() {
    RetriedFunction.refuseWrite();
    stop().ifPresent(Lease::close);
  }
}
