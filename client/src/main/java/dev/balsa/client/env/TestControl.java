package dev.balsa.client.env;

import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Lets the test support reset a store, or advance its clock, under running clients. All clients
 * that a test's server builds share one; any other client has its own. Thread-safe.
 */
public final class TestControl {

  private final Set<Supplier<CompletionStage<?>>> cacheSyncs = ConcurrentHashMap.newKeySet();
  private volatile boolean expectsLosses;

  /** Returns the control of a client. */
  public static TestControl of(EnvironmentHolder client) {
    return ClientEnvironment.shared(
        client,
        TestControl.class,
        () -> client.environment.testControl().orElse(new TestControl()));
  }

  /** Notes a cache until it has ended. */
  public void addCache(Supplier<CompletionStage<?>> sync, CompletionStage<?> ended) {
    cacheSyncs.add(sync);
    var unused = ended.whenComplete((none, reason) -> cacheSyncs.remove(sync));
  }

  /**
   * Waits until all caches show the present store, and have told their listeners.
   *
   * @throws IllegalStateException if one has not caught up within its client's request timeout
   */
  public void awaitCaches() {
    try {
      CompletableFuture.allOf(
              cacheSyncs.stream()
                  .map(sync -> sync.get().toCompletableFuture())
                  .toArray(CompletableFuture<?>[]::new))
          .join();
    } catch (CompletionException e) {
      throw new IllegalStateException(
          "the store was reset, but a cache has not followed: " + e.getCause().getMessage(),
          e.getCause());
    }
  }

  /** Notes for good that tests take leases and keys away; a recipe may notice that much later. */
  public void expectLosses() {
    expectsLosses = true;
  }

  /** Returns the level at which a recipe logs that it has lost its lease or its keys. */
  public Level levelOfLoss(Level usual) {
    return expectsLosses ? Level.DEBUG : usual;
  }
}
