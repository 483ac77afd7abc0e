package dev.balsa.tools.days;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The clients of one library on a slow day. Each {@link SlowWork} may run on a thread of its own.
 * Only the library repeats requests, so a step fails with the first error that reaches it.
 */
final class SlowClients {
  private final String name;
  private final RealClient.Factory library;
  private final List<String> endpoints;
  private final SlowTimeouts timeouts;
  private final RealClient client;
  private final RealClient rival;
  private final CompletableFuture<?> leaseEnd;
  private StreamProgress watch;

  /** Connects, and begins to keep a lease alive. */
  SlowClients(
      String name, RealClient.Factory library, List<String> endpoints, SlowTimeouts timeouts)
      throws InterruptedException {
    this.name = name;
    this.library = library;
    this.endpoints = endpoints;
    this.timeouts = timeouts;
    client = logIn(0);
    rival = logIn(1);
    await(client.put(key(SlowWork.GET), "stored"));
    long lease = await(client.lease(key(SlowWork.RENEWAL), timeouts.leaseSeconds()));
    StreamProgress renewals = client.keepAlive(lease);
    await(renewals.reach(1));
    leaseEnd = renewals.reach(Long.MAX_VALUE);
  }

  String name() {
    return name;
  }

  /** Does the work once; the steps are numbered from 1. */
  void step(SlowWork work, int number) throws InterruptedException {
    String key = key(work);
    switch (work) {
      case PUT -> await(client.put(key, "v" + number));
      case GET -> {
        if (!await(client.get(key)).equals(Digest.of(key, "stored"))) {
          throw new WorkloadFailure("a wrong value");
        }
      }
      case LOCK -> await(CompletableFuture.allOf(useLock(client), useLock(rival)));
      case RENEWAL -> {
        if (leaseEnd.isDone()) {
          await(leaseEnd);
        }
      }
      case WATCH -> {
        if (watch == null) {
          watch = client.watch(key, 0, true);
          await(watch.reach(0));
        }
        await(rival.put(key, "v" + number));
        await(watch.reach(number));
      }
      case LOG_IN -> logIn(number);
    }
  }

  private String key(SlowWork work) {
    return name + "/" + work;
  }

  private CompletableFuture<?> useLock(RealClient user) {
    return user.lock(key(SlowWork.LOCK)).thenCompose(held -> user.unlock());
  }

  private RealClient logIn(int firstEndpoint) throws InterruptedException {
    List<String> rotated = new ArrayList<>(endpoints);
    Collections.rotate(rotated, -firstEndpoint);
    return await(library.connect(rotated));
  }

  private <T> T await(CompletableFuture<T> call) throws InterruptedException {
    try {
      return call.get(timeouts.call().toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new WorkloadFailure(e.getCause().getMessage(), e);
    } catch (TimeoutException e) {
      throw new WorkloadFailure("no result after " + timeouts.call().toSeconds() + " s", e);
    }
  }
}
