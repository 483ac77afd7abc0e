package dev.balsa.client.engine.call;

import com.google.protobuf.BytesValue;
import dev.balsa.api.GrpcError;
import dev.balsa.api.WriteId;
import dev.balsa.client.engine.call.TicketPolicy.Answer;
import dev.balsa.client.engine.call.TicketPolicy.Decision;
import dev.balsa.client.engine.call.TicketPolicy.Renewal;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayDeque;

/**
 * Gives writes their IDs; the server's package {@code state.retry} has the design. Part of the
 * {@link DispatchCore}. The {@link TicketPolicy} says when it needs a new ticket.
 */
final class WriteTickets {

  /** The newest is used first, so that few slots have records. */
  private final ArrayDeque<WriteSlot> freeSlots = new ArrayDeque<>();

  private WriteId ticket;
  private long answeredNanos;
  private long askEndNanos;
  private Answer last = Answer.NONE;
  private boolean asking;

  /** How many requests for a ticket have ended. */
  private long answers;

  private volatile boolean unsupported;

  WriteTickets(long nowNanos) {
    answeredNanos = nowNanos;
  }

  long answers() {
    return answers;
  }

  /** Applies the {@link TicketPolicy} to a write, and changes nothing. */
  Decision decide(long leftNanos, boolean resumed, long nowNanos) {
    Renewal renewal = Renewal.NONE;
    if (asking) {
      renewal = askEndNanos - nowNanos < leftNanos ? Renewal.ENDS_IN_TIME : Renewal.OUTLASTS_WRITE;
    }
    return TicketPolicy.decide(
        last, Math.max(0, nowNanos - answeredNanos), renewal, leftNanos, resumed);
  }

  /** Asks for a ticket; {@link #answered} follows. */
  void ask(long timeoutNanos, Step step) {
    step.add(new Effect.FetchTicket(Duration.ofNanos(timeoutNanos)));
    asking = true;
    askEndNanos = step.nowNanos + timeoutNanos;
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
      last = ticket == null ? Answer.NOT_YET : Answer.TICKET;
    } else if (Failure.hasKind(failure, Kind.INVALID)) {
      ticket = null;
      last = Answer.UNSUPPORTED;
    } else {
      last = ticket == null && isTimeout(failure) ? Answer.TIMED_OUT : Answer.NOT_YET;
    }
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
    WriteSlot free = freeSlots.pollLast();
    return free == null ? WriteSlot.first(ticket, random) : free.next(ticket, random);
  }

  /** Frees the slot of a write that has ended. At most once, or two writes would share it. */
  void release(WriteSlot slot) {
    freeSlots.add(slot);
  }

  /** Makes writes start over with a new ticket and new slots, unless they have already. */
  void refused(WriteId id) {
    freeSlots.clear();
    if (ticket != null && ticket.epoch() == id.epoch() && ticket.position() == id.position()) {
      last = Answer.NONE;
    }
  }

  /** A proxy that does not route the service may answer with any page, except those of outages. */
  static boolean mayBeUnrouted(Status status) {
    return GrpcError.PROXY_PAGE.is(status) && status.getCode() != Status.Code.UNAVAILABLE;
  }
}
