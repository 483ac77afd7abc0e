package dev.balsa.client.recipes;

import dev.balsa.client.env.ClientEnvironment;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/**
 * The threads on which a worker calls its handler. They start when they are first needed. Used only
 * by the worker's thread, unless noted.
 */
final class HandlerPool {

  private final ClientEnvironment environment;
  private final String name;
  private final ClassLoader contextLoader;
  private final List<PoolThread> threads = new CopyOnWriteArrayList<>();

  /** The tasks whose handlers run, also after their worker has lost them. */
  private final Set<String> uids = new HashSet<>();

  private final List<PoolThread> idle = new ArrayList<>();
  private volatile boolean closed;

  private final class PoolThread {
    private final Wakeup wakeup = new Wakeup();
    private final Thread thread = environment.newThread(name, this::loop);

    /** Null while it is idle. */
    private volatile CallbackThread call;

    private String uid;

    private void loop() {
      for (boolean last = false; !last; ) {
        last = closed; // first, so that no call is left behind
        CallbackThread next = call;
        if (next != null && !next.hasEnded()) {
          next.runHere();
        } else if (!last) {
          wakeup.park(Wakeup.TICK_NANOS);
        }
      }
    }
  }

  HandlerPool(ClientEnvironment environment, String name, ClassLoader contextLoader) {
    this.environment = environment;
    this.name = name;
    this.contextLoader = contextLoader;
  }

  int running() {
    return threads.size() - idle.size();
  }

  boolean runs(String uid) {
    return uids.contains(uid);
  }

  /** Makes the call that a function prepares for a thread. */
  void start(String uid, Function<Thread, CallbackThread> prepare) {
    if (idle.isEmpty()) {
      PoolThread created = new PoolThread();
      created.thread.setContextClassLoader(contextLoader);
      created.thread.start();
      threads.add(created);
      idle.add(created);
    }
    PoolThread next = idle.getLast();
    next.uid = uid;
    next.call = prepare.apply(next.thread);
    idle.removeLast();
    uids.add(uid);
    next.wakeup.wake();
  }

  /** Frees the threads whose calls have ended. */
  void reclaim() {
    for (PoolThread each : threads) {
      CallbackThread call = each.call;
      if (call != null && call.hasEnded()) {
        idle.add(each);
        each.call = null;
        uids.remove(each.uid);
      }
    }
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
