package dev.balsa.client.engine.call;

import com.google.protobuf.BytesValue;
import dev.balsa.api.GrpcError;
import dev.balsa.api.WriteId;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;

/**
 * Gives writes their IDs; the server's package {@code state.retry} has the design. Part of the
 * {@link DispatchCore}.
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

  /** The newest is used first, so that few slots have records. */
  private final ArrayDeque<WriteSlot> freeSlots = new ArrayDeque<>();

  private WriteId ticket;
  private long answeredNanos;
  private long askEndNanos;
  private long freshNanos;
  private boolean timedOut;
  private boolean asking;
  private boolean askedInTime;

  /** How many requests for a ticket have ended. */
  private long answers;

  private volatile boolean unsupported;

  WriteTickets(long nowNanos) {
    answeredNanos = nowNanos;
  }

  long answers() {
    return answers;
  }

  /**
   * Returns whether a write can {@link #take} its ID now; otherwise it waits for the next answer.
   *
   * @param leftNanos the time that the write has left, of which a request for a ticket gets half
   * @param resumed whether it has waited for the last answer
   * @param mayRunTwice whether it could go on without its ID
   */
  boolean isReady(long leftNanos, boolean resumed, boolean mayRunTwice, Step step) {
    long ageNanos = step.nowNanos - answeredNanos;
    boolean young = ageNanos < 2 * freshNanos;
    boolean serves =
        ticket != null && ageNanos < MAX_AGE_NANOS && (mayRunTwice || (asking && askedInTime));
    boolean cannotWait = asking && askEndNanos - step.nowNanos >= leftNanos;
    boolean insists = ticket == null && timedOut && leftNanos > LAST_CHANCE_NANOS;
    if ((ageNanos >= freshNanos || insists) && !asking) {
      step.add(new Effect.FetchTicket(Duration.ofNanos(leftNanos / 2)));
      asking = true;
      askedInTime = young;
      askEndNanos = step.nowNanos + leftNanos / 2;
    }
    return cannotWait || (!insists && (resumed || young || serves));
  }

  /** Whether writes go without IDs. May be called without the monitor. */
  boolean areUnsupported() {
    return unsupported;
  }

  /**
   * @param failure null if there is an answer
   */
  void answered(BytesValue answer, Throwable failure, Step step) {
    if (failure == null) {
      ticket = WriteId.decode(answer.getValue().toByteArray());
      freshNanos = ticket == null ? NOT_YET_NANOS : TICKET_NANOS;
    } else if (Failure.hasKind(failure, Kind.INVALID)) {
      ticket = null;
      freshNanos = UNSUPPORTED_NANOS;
    } else {
      freshNanos = NOT_YET_NANOS;
    }
    timedOut = isTimeout(failure);
    unsupported = ticket == null;
    answeredNanos = step.nowNanos;
    answers++;
    asking = false;
  }

  /** A proxy's page does not count, because it may be the answer to every request for a ticket. */
  private static boolean isTimeout(Throwable failure) {
    return failure instanceof Failure known
        && known.isTimeout()
        && !GrpcError.PROXY_PAGE.is(Status.fromThrowable(known));
  }

  /** Returns the slot for a new write; null if the cluster is not known to record writes. */
  WriteSlot take(long random) {
    if (ticket == null) {
      return null;
    }
    WriteSlot last = freeSlots.pollLast();
    return last == null ? WriteSlot.first(ticket, random) : last.next(ticket, random);
  }

  /** Frees the slot of a write that has ended. At most once, or two writes would share it. */
  void release(WriteSlot slot) {
    freeSlots.add(slot);
  }

  /** Makes writes start over with a new ticket and new slots, unless they have already. */
  void refused(WriteId id, Step step) {
    freeSlots.clear();
    if (ticket != null && ticket.epoch() == id.epoch() && ticket.position() == id.position()) {
      freshNanos = 0;
      answeredNanos = step.nowNanos - MAX_AGE_NANOS;
    }
  }

  /** A proxy that does not route the service may answer with any page, except those of outages. */
  static boolean mayBeUnrouted(Status status) {
    return GrpcError.PROXY_PAGE.is(status) && status.getCode() != Status.Code.UNAVAILABLE;
  }
}
