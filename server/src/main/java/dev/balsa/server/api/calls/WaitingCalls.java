package dev.balsa.server.api.calls;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.recipe.QueueAcquisition;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/** Unary calls that wait without a time limit, for a lock or an election. Thread-safe. */
public final class WaitingCalls {

  /** Further calls are refused, because each needs a watcher. */
  static final int MAX_WAITING = 65_536;

  /** The memory of an open call includes a name of this length. */
  private static final int USUAL_NAME_BYTES = 1 << 10;

  /** A name is in memory about ten times: in the call's key, its transactions and its watcher. */
  private static final int NAME_COPIES = 10;

  private final MemoryAccount.Pool requests;

  private final AtomicLong longNameBytes = new AtomicLong();

  /** Each call, and its place in the queue. */
  private final Map<UnaryCall, QueueAcquisition> calls = new ConcurrentHashMap<>();

  private volatile boolean stopped;

  public WaitingCalls(MemoryAccount memory) {
    requests = memory.requests();
  }

  /**
   * Registers a waiting call.
   *
   * @param acquisition given up if the call ends in any other way than by {@link #done}
   * @return false if the call was refused, and has failed
   */
  public boolean add(UnaryCall call, QueueAcquisition acquisition) {
    if (calls.size() >= MAX_WAITING || !reserve(longNameBytes(acquisition))) {
      call.fail(EtcdError.REQUEST_TOO_MANY_REQUESTS);
      return false;
    }
    calls.put(call, acquisition);
    call.onAbandoned(() -> abandon(call));
    if (stopped) {
      stop(call);
      return false;
    }
    return true;
  }

  private static long longNameBytes(QueueAcquisition acquisition) {
    return acquisition.nameBytes() > USUAL_NAME_BYTES
        ? (long) NAME_COPIES * acquisition.nameBytes()
        : 0;
  }

  /** All long names together count like the requests of one connection. */
  private boolean reserve(long bytes) {
    long others = longNameBytes.getAndAdd(bytes);
    if (bytes == 0 || others == 0 || requests.hasRoom(others, bytes)) {
      requests.add(bytes);
      return true;
    }
    longNameBytes.addAndGet(-bytes);
    return false;
  }

  /** Returns null if the call has been removed before. */
  private QueueAcquisition remove(UnaryCall call) {
    QueueAcquisition acquisition = calls.remove(call);
    if (acquisition != null) {
      longNameBytes.addAndGet(-longNameBytes(acquisition));
      requests.add(-longNameBytes(acquisition));
    }
    return acquisition;
  }

  /**
   * Removes a call whose result is available. False if the call has ended, and its place has been
   * given up.
   */
  public boolean done(UnaryCall call) {
    return remove(call) != null;
  }

  private void abandon(UnaryCall call) {
    QueueAcquisition acquisition = remove(call);
    if (acquisition != null) {
      acquisition.leave();
    }
  }

  /** Renews the leases of the waiting calls; one thread. */
  public void tick(long nowNanos) {
    // The order of renewals does not matter.
    calls.values().forEach(acquisition -> acquisition.tick(nowNanos));
  }

  /** Fails all waiting calls and all later ones. */
  public void stop() {
    stopped = true;
    // The order in which calls end does not matter.
    CloseSteps.forEach(List.copyOf(calls.keySet()), this::stop);
  }

  private void stop(UnaryCall call) {
    if (remove(call) != null) {
      // The place in the queue is kept, because the client may repeat its call on another member.
      call.fail(EtcdError.STOPPED);
    }
  }
}
