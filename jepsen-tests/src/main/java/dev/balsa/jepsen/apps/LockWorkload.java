package dev.balsa.jepsen.apps;

import dev.balsa.client.HeldLock;
import dev.balsa.client.Lease;
import dev.balsa.client.LeaseLostException;
import dev.balsa.client.Locks;
import dev.balsa.client.NamedLock;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Threads acquire a mutex, a semaphore or a read-write lock in every way, hold and release it. */
final class LockWorkload implements Workload {

  private static final int PERMITS = 2;

  enum Kind {
    MUTEX,
    SEMAPHORE,
    READ_WRITE
  }

  private final AppRun run;
  private final Kind kind;
  private final Holders holders;

  LockWorkload(AppRun run, Kind kind) {
    this.run = run;
    this.kind = kind;
    String name = kind.name().toLowerCase(Locale.ROOT);
    holders = new Holders(run, name, kind == Kind.SEMAPHORE ? PERMITS : 1);
  }

  @Override
  public void start(Application application) {
    for (int i = 0; i < run.threads; i++) {
      application.spawn(holders.name + i, this::work);
    }
  }

  private void work(Actor actor) throws InterruptedException {
    while (actor.goesOn()) {
      boolean shared = kind == Kind.READ_WRITE && actor.random.nextBoolean();
      Lease lease = actor.random.nextBoolean() ? actor.lease() : null;
      holders.enter(actor.application);
      HeldLock lock = acquire(actor, lock(actor, shared), lease);
      if (lock != null) {
        hold(actor, holders, lock, shared);
        release(actor, lock);
      }
      holders.leave(actor.application);
    }
  }

  private NamedLock lock(Actor actor, boolean shared) {
    Locks locks = actor.client.locks();
    return switch (kind) {
      case MUTEX -> locks.lock(holders.name);
      case SEMAPHORE -> locks.semaphore(holders.name, PERMITS);
      case READ_WRITE -> shared ? locks.read(holders.name) : locks.write(holders.name);
    };
  }

  /**
   * Returns null if the application does not get the lock.
   *
   * @param lease null to let the client provide one
   */
  private HeldLock acquire(Actor actor, NamedLock lock, Lease lease) {
    if (!actor.random.oneIn(3)) {
      return lease == null
          ? actor.call("acquire(ttl)", () -> lock.acquire(run.ttl)).value()
          : actor.call("acquire(lease)", () -> lock.acquire(lease)).value();
    }
    Duration timeout = actor.shortTime();
    Actor.Outcome<Optional<HeldLock>> tried;
    if (lease == null) {
      tried = actor.call("tryAcquire(ttl, timeout)", () -> lock.tryAcquire(run.ttl, timeout));
    } else if (kind == Kind.MUTEX && actor.random.nextBoolean()) {
      Locks locks = actor.client.locks();
      tried = actor.call("tryAcquire(lease)", () -> locks.tryAcquire(holders.name, lease));
    } else {
      tried = actor.call("tryAcquire(lease, timeout)", () -> lock.tryAcquire(lease, timeout));
    }
    return tried.failure() == null ? tried.value().orElse(null) : null;
  }

  static void hold(Actor actor, Holders holders, HeldLock lock, boolean shared)
      throws InterruptedException {
    var belief = holders.granted(actor.application, lock.fence(), shared);
    var unused = lock.lost().thenRun(() -> actor.application.mayThrow("a callback of lost()"));
    if (actor.random.oneIn(8)) {
      Lease unusedLease = lock.lease(); // which the client must then not use again
    }
    holders.hold(actor, belief, lock::isHeld, lock.lost());
    if (!shared) {
      holders.mayWrite(actor, lock.held(), lock.fence());
    }
  }

  static void release(Actor actor, HeldLock lock) throws InterruptedException {
    if (actor.random.nextBoolean()
        || actor.call("unlock", lock::unlock).failure() instanceof InjectedError) {
      actor.note("closes the lock");
      try {
        actor.persist(lock::close);
      } catch (LeaseLostException told) {
        actor.note("hears of the loss");
      }
    }
  }

  @Override
  public Optional<Unmet> unmet() {
    return holders.unmet();
  }

  @Override
  public void checkWhenQuiet(Actor actor) {
    holders.requireGranted(
        actor,
        actor.blocking(
            "tryAcquire(ttl, 0)",
            () -> {
              Optional<HeldLock> lock =
                  lock(actor, false).tryAcquire(run.ttl, Duration.ZERO).await();
              lock.ifPresent(held -> held.unlock().await());
              return lock.isPresent();
            }));
  }
}
