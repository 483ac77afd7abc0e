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
  private static final long TICKET_NANOS = TimeUnit.SECONDS.toNanos(15);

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
  /** The last IDs of the free slots. The newest is used first, so that few slots have records. */
  private final ArrayDeque<WriteId> freeSlots = new ArrayDeque<>();

  /**
   * A write stays here until it is sent, so that later ones do not overtake it. Linked, because an
   * ArrayDeque that fails to grow in a full heap looks empty.
   */
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();

  private WriteId ticket;
  private long answeredNanos;
  private long askEndNanos;
  private long freshNanos;
  private long nextSlot;
  private boolean timedOut;
  private boolean asking;
  private boolean resuming;

  WriteTickets(ClientRuntime calls) {
    this.calls = calls;
    answeredNanos = calls.nanoTime();
  }

  /**
   * Returns whether a write can {@link #take} its ID now.
   *
   * @param later is run otherwise, when it can; must not throw
   * @param leftNanos the time that the write has left, of which a request for a ticket gets half
   * @param resumed whether it has waited just now
   */
  boolean isReady(Runnable later, long leftNanos, boolean resumed) {
    Duration timeout = Duration.ofNanos(leftNanos / 2);
    boolean ready;
    boolean asks;
    synchronized (this) {
      long now = calls.nanoTime();
      long ageNanos = now - answeredNanos;
      boolean cannotWait = asking && askEndNanos - now >= leftNanos;
      boolean inTurn = resumed || waiting.isEmpty();
      boolean insists = ticket == null && timedOut && leftNanos > LAST_CHANCE_NANOS;
      ready = cannotWait || (inTurn && !insists && (resumed || ageNanos < 2 * freshNanos));
      if (!ready) {
        waiting.add(later);
      }
      asks = (ageNanos >= freshNanos || (insists && inTurn)) && !asking;
      if (asks) {
        asking = true;
        askEndNanos = now + timeout.toNanos();
      }
    }
    if (asks) {
      Recovery.guard(WriteTickets::ask, this, timeout, onThrow);
    }
    return ready;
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
        if (next != null) { // unique, and hard to guess for another user
          nextSlot = next.slot() ^ calls.environment().random().nextLong();
        }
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
    calls.pause(0, this::resume); // not on a connection's thread, because an interceptor may block
  }

  /** A proxy's page does not count, because it may be the answer to every request for a ticket. */
  private static boolean isTimeout(Throwable failure) {
    return failure instanceof BalsaException
        && failure.getMessage().startsWith("request timed out")
        && !failure.getMessage().contains(PROXY_PAGE);
  }

  /** Sends the writes that wait now. Later ones get another turn, after the timer's other tasks. */
  private void resume() {
    int count;
    synchronized (this) {
      count = resuming ? 0 : waiting.size();
      resuming |= count > 0;
    }
    for (int left = count - 1; left >= 0; left--) {
      firstWaiting().run();
      synchronized (this) {
        waiting.remove();
        resuming = left > 0;
      }
    }
    if (count > 0 && needsAnotherTurn()) {
      calls.pause(0, this::resume);
    }
  }

  /** If a ticket is on its way, its arrival begins the next turn. */
  private synchronized boolean needsAnotherTurn() {
    return !waiting.isEmpty() && !asking;
  }

  private synchronized Runnable firstWaiting() {
    return waiting.peek();
  }

  /** Returns the ID for a new write; null if the cluster is not known to record writes. */
  synchronized WriteId take() {
    if (ticket == null) {
      return null;
    }
    WriteId last = freeSlots.pollLast();
    boolean continues =
        last != null && last.epoch() == ticket.epoch() && last.position() <= ticket.position();
    return continues
        ? new WriteId(ticket.epoch(), ticket.position(), last.slot(), last.sequence() + 1)
        : new WriteId(ticket.epoch(), ticket.position(), nextSlot++, 1);
  }

  /** Frees the slot of a write that has ended. At most once, or two writes would get one ID. */
  synchronized void release(WriteId id) {
    freeSlots.add(id);
  }

  /** Makes writes start over with a new ticket and new slots, unless they have already. */
  synchronized void refused(WriteId id) {
    freeSlots.clear();
    if (ticket != null && ticket.epoch() == id.epoch() && ticket.position() == id.position()) {
      freshNanos = 0;
    }
  }

  /** A proxy that does not route the service may answer with any page. That is no outage. */
  static RetryDecision revise(RetryDecision decision, Status status) {
    String text = String.valueOf(status.getDescription());
    return text.startsWith(PROXY_PAGE) && status.getCode() != Status.Code.UNAVAILABLE
        ? new RetryDecision(RetryDecision.Advice.FINAL, new InvalidRequestException(text, null))
        : decision;
  }
}
