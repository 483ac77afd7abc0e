package dev.balsa.client.recipes;

import dev.balsa.client.env.ClientEnvironment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The threads on which a worker calls its handler: one for each call that has not ended, started
 * when it is first needed. Used only by the worker's thread, unless noted.
 *
 * <p>Waking a thread costs more than a short task. So only one is woken at a time: it takes a call,
 * and wakes the next if more are waiting. Likewise, the worker's thread hears of ended calls only
 * once none waits, which lets it record them in one commit.
 */
final class HandlerPool {

  private record Call(String uid, CallbackThread callback) {}

  private final ClientEnvironment environment;
  private final String name;
  private final ClassLoader contextLoader;
  private final Wakeup worker;
  private final List<PoolThread> threads = new CopyOnWriteArrayList<>();
  private final List<Call> calls = new ArrayList<>();

  /** The tasks whose handlers run, also after their worker has lost them. */
  private final Set<String> uids = new HashSet<>();

  // Guarded by this. A pool thread needs no memory for them, so a full heap cannot end it.
  private final Queue<CallbackThread> waiting = new ArrayDeque<>();
  private final ArrayList<PoolThread> idle = new ArrayList<>(1);
  private PoolThread woken;
  private boolean hasNews;

  private volatile boolean closed;

  private final class PoolThread {
    private final Wakeup wakeup = new Wakeup();
    private final Thread thread = environment.newThread(name, this::loop);

    /** Guarded by the pool. */
    private boolean isIdle;

    private void loop() {
      for (CallbackThread last = null; last != null || !closed; ) {
        last = next(this, last != null);
        if (last != null) {
          last.runHere();
        } else if (!closed) {
          wakeup.park(Wakeup.TICK_NANOS);
        }
      }
    }
  }

  /**
   * Creates a pool without threads.
   *
   * @param worker is woken when calls have ended
   */
  HandlerPool(
      ClientEnvironment environment, String name, ClassLoader contextLoader, Wakeup worker) {
    this.environment = environment;
    this.name = name;
    this.contextLoader = contextLoader;
    this.worker = worker;
  }

  int running() {
    return calls.size();
  }

  boolean runs(String uid) {
    return uids.contains(uid);
  }

  /** Adds a call, which starts after {@link #dispatch} at the latest. */
  void add(String uid, CallbackThread callback) {
    if (threads.size() == calls.size()) {
      PoolThread created = new PoolThread();
      synchronized (this) {
        idle.ensureCapacity(threads.size() + 1);
      }
      created.thread.setContextClassLoader(contextLoader);
      created.thread.start();
      threads.add(created);
    }
    Call call = new Call(uid, callback);
    synchronized (this) {
      waiting.add(callback);
    }
    calls.add(call);
    uids.add(uid);
  }

  /** For any thread. */
  void dispatch() {
    PoolThread chosen;
    synchronized (this) {
      if (woken != null || waiting.isEmpty() || idle.isEmpty()) {
        return; // if a call waits, a thread is on its way to it
      }
      chosen = idle.removeLast();
      chosen.isIdle = false;
      woken = chosen;
    }
    chosen.wakeup.wake();
  }

  /** Returns null if no call waits. */
  private CallbackThread next(PoolThread asking, boolean hasEndedOne) {
    CallbackThread next;
    boolean tells;
    synchronized (this) {
      woken = asking.equals(woken) ? null : woken;
      next = waiting.poll();
      if (next == null && !asking.isIdle) {
        idle.add(asking);
      } else if (next != null && asking.isIdle) {
        idle.remove(asking);
      }
      asking.isIdle = next == null;
      hasNews |= hasEndedOne;
      tells = hasNews && waiting.isEmpty();
      hasNews &= !tells;
    }
    dispatch();
    if (tells) {
      worker.wake();
    }
    return next;
  }

  /** Forgets the calls that have ended. */
  void reclaim() {
    calls.removeIf(
        each -> {
          boolean ended = each.callback().hasEnded();
          if (ended) {
            uids.remove(each.uid());
          }
          return ended;
        });
  }

  /** For any thread. */
  boolean includesCurrentThread() {
    return threads.stream().anyMatch(each -> each.thread.equals(Thread.currentThread()));
  }

  /** Lets each thread end after its call. */
  void close() {
    closed = true;
    threads.forEach(each -> each.wakeup.wake());
  }
}
