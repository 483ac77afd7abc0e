package dev.balsa.client;

import com.google.protobuf.BytesValue;
import dev.balsa.api.WriteId;
import dev.balsa.client.env.Recovery;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Gives writes their IDs; the server's package {@code state.retry} has the design. Thread-safe.
 *
 * <p>A write that finds the ticket old has it renewed in the background. If the ticket is twice as
 * old, the write waits for the new one. If none comes, it goes on with the old one, which is safe,
 * or without an ID; it gives up on an ID only when its time is nearly over or the request for the
 * ticket was refused. The answer that a cluster lacks the feature ages in the same way.
 */
final class WriteTickets {
  /**
   * Short, because other clients can overrun the cache within seconds. The cluster then refuses the
   * tickets from before, which leaves the outcome unknown if an attempt is unanswered.
   */
  private static final long TICKET_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Up to this age, a ticket serves while it is renewed, and for writes that may run twice. */
  private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(30);

  /** A new cluster gets the feature as soon as its last founder has started. */
  private static final long NOT_YET_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final long UNSUPPORTED_NANOS = TimeUnit.SECONDS.toNanos(60);

  /** With less time left, a write no longer waits for a ticket whose request has timed out. */
  private static final long LAST_CHANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  private static final String PROXY_PAGE = "HTTP status code";

  private final ClientRuntime calls;
  private final BiConsumer<BytesValue, Throwable> onAnswer = this::answered;
  private final Consumer<Throwable> onThrow = this::aborted;

  // Guarded by this.
  /** The newest is used first, so that few slots have records. */
  private final ArrayDeque<WriteSlot> freeSlots = new ArrayDeque<>();

  /** Linked, because an ArrayDeque that fails to grow in a full heap looks empty. */
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  private WriteId ticket;
  private long answeredNanos;
  private long askEndNanos;
  private long freshNanos;
  private boolean timedOut;
  private boolean asking;
  private boolean askedInTime;

  WriteTickets(ClientRuntime calls) {
    this.calls = calls;
    answeredNanos = calls.nanoTime();
  }

  /**
   * Returns whether a write can {@link #take} its ID now; otherwise it waits for the next answer.
   *
   * @param leftNanos the time that the write has left, of which a request for a ticket gets half
   * @param resumed whether it has waited just now
   * @param mayRunTwice whether it could go on without its ID
   */
  boolean isReady(long leftNanos, boolean resumed, boolean mayRunTwice) {
    Duration timeout = Duration.ofNanos(leftNanos / 2);
    boolean ready;
    boolean asks;
    synchronized (this) {
      long now = calls.nanoTime();
      long ageNanos = now - answeredNanos;
      boolean young = ageNanos < 2 * freshNanos;
      boolean serves =
          ticket != null && ageNanos < MAX_AGE_NANOS && (mayRunTwice || (asking && askedInTime));
      boolean cannotWait = asking && askEndNanos - now >= leftNanos;
      boolean insists = ticket == null && timedOut && leftNanos > LAST_CHANCE_NANOS;
      ready = cannotWait || (!insists && (resumed || young || serves));
      asks = (ageNanos >= freshNanos || insists) && !asking;
      if (asks) {
        asking = true;
        askedInTime = young;
        askEndNanos = now + timeout.toNanos();
      }
    }
    if (asks) {
      Recovery.guard(WriteTickets::ask, this, timeout, onThrow);
    }
    return ready;
  }

  /** Whether writes go without IDs. */
  synchronized boolean areUnsupported() {
    return ticket == null && freshNanos > 0;
  }

  /** Runs a task, which must not throw, as soon as no request for a ticket is under way. */
  void whenAnswered(Runnable task) {
    synchronized (this) {
      if (asking) {
        waiting.add(task);
        return;
      }
    }
    task.run();
  }

  private void ask(Duration timeout) {
    Recovery.whenDone(calls.ticket(timeout), onAnswer, onThrow);
  }

  private void aborted(Throwable thrown) {
    answered(null, thrown);
  }

  private void answered(BytesValue answer, Throwable failure) {
    synchronized (this) {
      if (failure == null) {
        WriteId next = WriteId.decode(answer.getValue().toByteArray());
        ticket = next;
        freshNanos = next == null ? NOT_YET_NANOS : TICKET_NANOS;
      } else if (failure instanceof InvalidRequestException) {
        ticket = null;
        freshNanos = UNSUPPORTED_NANOS;
      } else {
        freshNanos = NOT_YET_NANOS;
      }
      timedOut = isTimeout(failure);
      answeredNanos = calls.nanoTime();
      asking = false;
    }
    if (!waiting.isEmpty()) {
      calls.pause(
          0, this::resume); // not on a connection's thread, because an interceptor may block
    }
  }

  /** A proxy's page does not count, because it may be the answer to every request for a ticket. */
  private static boolean isTimeout(Throwable failure) {
    return failure instanceof BalsaException
        && failure.getMessage().startsWith("request timed out")
        && !failure.getMessage().contains(PROXY_PAGE);
  }

  /** A write that has to wait again does so for the next answer. */
  private void resume() {
    for (int left = waiting.size(); left > 0; left--) {
      Runnable next = waiting.poll();
      if (next != null) {
        next.run();
      }
    }
  }

  /** Returns the slot for a new write; null if the cluster is not known to record writes. */
  WriteSlot take() {
    WriteId current;
    WriteSlot last;
    synchronized (this) {
      current = ticket;
      last = current == null ? null : freeSlots.pollLast();
    }
    if (current == null) {
      return null;
    }
    long random = calls.environment().uniqueNumber();
    return last == null ? WriteSlot.first(current, random) : last.next(current, random);
  }

  /** Frees the slot of a write that has ended. At most once, or two writes would share it. */
  synchronized void release(WriteSlot slot) {
    freeSlots.add(slot);
  }

  /** Makes writes start over with a new ticket and new slots, unless they have already. */
  synchronized void refused(WriteId id) {
    freeSlots.clear();
    if (ticket != null && ticket.epoch() == id.epoch() && ticket.position() == id.position()) {
      freshNanos = 0;
      answeredNanos = calls.nanoTime() - MAX_AGE_NANOS;
    }
  }

  /** A proxy that does not route the service may answer with any page, except those of outages. */
  static boolean mayBeUnrouted(Status status) {
    return MemberErrors.isProxyPage(status) && status.getCode() != Status.Code.UNAVAILABLE;
  }
}
