package dev.balsa.client.engine.call;

import com.google.protobuf.BytesValue;
import dev.balsa.client.engine.call.Effect.Ending;
import dev.balsa.client.engine.call.Retries.Verdict;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.connection.FailoverPolicy;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.restore.RestoreDetector;
import dev.balsa.client.env.ClientEnvironment;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Owns the state of all requests of a client. Each method without {@code private} is an event, and
 * adds its {@link Effect}s to a {@link Step}. It sends nothing and runs no callback or interceptor.
 * Not thread-safe.
 *
 * <p>An event may run out of memory at any point. So an effect is added before the change that
 * relies on it, and moving a call needs no memory. The next tick finds whatever was left undone.
 */
final class DispatchCore {

  /** How long a cancelled attempt may take to end. */
  private static final long CANCEL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final RequestQueue queue;

  /** The calls with an attempt under way, in the order in which they were sent. */
  private final EntryList underWay = new EntryList();

  private final SendingTurn turn = new SendingTurn();
  private final NextAlarm alarm = new NextAlarm();
  private final EndpointPool endpoints;
  private final WriteTickets tickets;
  private final WriteOrder order;
  private final SendCondition condition;
  private final Retries retries;

  private boolean recheckDue;
  private boolean closed;

  DispatchCore(
      EndpointPool endpoints,
      TokenCache tokens,
      RestoreDetector restores,
      WriteTickets tickets,
      ClientEnvironment environment) {
    this.endpoints = endpoints;
    this.tickets = tickets;
    queue = new RequestQueue(environment.nanoTime());
    order = new WriteOrder(endpoints);
    condition = new SendCondition(endpoints, tokens, restores, queue, turn, order, alarm);
    retries = new Retries(endpoints, tokens, environment);
  }

  /** For {@link SendCondition#attemptOfNewRead}. */
  SendCondition condition() {
    return condition;
  }

  /** Returns null if the queue takes another entry; otherwise what to wait for. */
  CompletableFuture<Void> spaceIfFull() {
    return closed ? null : queue.held.spaceIfFull();
  }

  /** Whether the queue drains only while callbacks run, as the work of reservations needs them. */
  boolean needsCallbacks() {
    return queue.awaitsReservations();
  }

  // --- Events of callers. They send no request of another thread. ---

  void submitted(Entry entry, Step step) {
    entry.sinceNanos = step.nowNanos;
    if (entry.limited) {
      queue.hold(entry);
      if (closed || (queue.nextToAdmit() == entry && turn.allowsAdmission())) {
        admit(entry, step);
      }
      return;
    }
    Call<?, ?> call = (Call<?, ?>) entry;
    if (queue.isFrontFull() && call.request.target() == null && !endpoints.isConnected()) {
      fail(call, Ending.FINAL, CallFailures.tooManyAwaitConnection(), step);
    } else {
      queue.addToFront(call);
      advance(call, step);
    }
  }

  /** A read was sent without the queue, and not answered at once. May be repeated. */
  void sentAtOnce(Attempt<?, ?> attempt, Step step) {
    Call<?, ?> call = attempt.call;
    if (call.ended || call.attempts.hasBegun()) {
      return;
    }
    call.sinceNanos = step.nowNanos;
    queue.admit(call);
    call.attempts.add(attempt);
    underWay.insertBefore(null, call);
    if (closed) {
      fail(call, Ending.FINAL, CallFailures.closed(call), step);
    } else {
      alarm.require(call.endNanos(), step);
    }
  }

  void cancelled(Call<?, ?> call, Step step) {
    if (!call.ended) {
      call.attempts.cancel(null, Attempt.GIVEN_UP, step);
      end(call, false, step);
      recheckLater(step);
    }
  }

  void aborted(Call<?, ?> call, RuntimeException failure, Step step) {
    if (!call.ended) {
      fail(call, Ending.FINAL, failure, step);
      recheckLater(step);
    }
  }

  // --- Events of attempts, and the end of other work that had room. ---

  void answered(Attempt<?, ?> attempt, Step step) {
    sentAtOnce(attempt, step);
    Call<?, ?> call = attempt.call;
    if (!call.ended) {
      call.attempts.cancel(attempt, Attempt.GIVEN_UP, step);
      retries.answered(attempt);
      step.add(new Effect.Succeed(attempt));
      if (call.identity != null) {
        call.identity.succeeded();
      }
      proceed(end(call, true, step), step);
    }
  }

  void failed(Attempt<?, ?> attempt, Step step) {
    sentAtOnce(attempt, step);
    Call<?, ?> call = attempt.call;
    if (call.ended || !call.attempts.isUnderWay(attempt)) {
      return;
    }
    Verdict verdict = retries.settle(attempt, step);
    if (verdict == Verdict.WAIT) {
      return;
    }
    boolean runEnded = order.left(call);
    if (verdict == Verdict.LOG_IN && call.request.isOrderedWrite()) {
      queue.returnToPlace(call);
      if (advance(call, step)) {
        turn.take(step, false);
      }
    } else if (verdict == Verdict.LOG_IN || verdict == Verdict.RETRY) {
      queue.addToFront(call);
      advance(call, step);
    } else {
      fail(call, verdict == Verdict.FAIL ? Ending.FINAL : Ending.UNANSWERED, call.failure, step);
    }
    proceed(runEnded, step);
  }

  void released(Reservation reservation, boolean responded, Step step) {
    queue.release(reservation, responded, step.nowNanos);
    proceed(false, step);
  }

  /** The attempts of a step that had the turn have been started. */
  void turnEnded(Step ended, Step step) {
    if (turn.end(ended)) {
      recheckLater(step);
    }
  }

  // --- Events that may end a wait. ---

  /**
   * @param failure null if there is a token now
   */
  void loginEnded(RuntimeException failure, Step step) {
    condition.loginEnded();
    for (Entry each = queue.first(), next; failure != null && each != null; each = next) {
      next = each.next;
      if (each instanceof Call<?, ?> call && call.awaitsLogin) {
        fail(call, Ending.FINAL, failure, step);
      }
    }
    recheck(step);
  }

  /**
   * @param failure null if there is an answer
   */
  void ticketAnswered(BytesValue answer, Throwable failure, Step step) {
    tickets.answered(answer, failure, step);
    recheckLater(step); // a connection's thread would be held up by all their interceptors
  }

  /** Anything may have changed, such as the connections. */
  void recheck(Step step) {
    recheckDue = false;
    proceed(true, step);
  }

  void alarmRang(long atNanos, Step step) {
    if (alarm.rang(atNanos)) {
      tick(step);
    }
  }

  // --- Events of each tick, in this order. ---

  /** Tells the connections what waits on them. */
  void reportWaits() {
    for (Entry each = underWay.first(); each != null; each = each.next) {
      CallAttempts attempts = ((Call<?, ?>) each).attempts;
      if (attempts.latest() != null) {
        attempts.latest().reportWait();
      }
      if (attempts.oldest() != null) {
        attempts.oldest().reportWait();
      }
    }
  }

  /** Sends copies of the attempts that the {@link FailoverPolicy} repeats, in their order. */
  void failOver(Step step) {
    Entry unmoved = underWay.first();
    for (Entry each = underWay.first(); each != null; each = each.next) {
      Call<?, ?> call = (Call<?, ?>) each;
      Attempt<?, ?> late = call.attempts.latest();
      Attempt<?, ?> copy = late != null && late.isStranded() ? condition.copyOf(late, step) : null;
      if (copy != null) {
        if (WriteOrder.movesTo(copy.connection, call)) {
          copyEarlierWrites(unmoved, copy, step);
          unmoved = call;
        }
        sendCopy(copy, step);
      }
    }
  }

  /** These may not be late yet, because the limit depends on sizes and on earlier latencies. */
  private void copyEarlierWrites(Entry first, Attempt<?, ?> copy, Step step) {
    for (Entry each = first; each != copy.call; each = each.next) {
      Call<?, ?> earlier = (Call<?, ?>) each;
      if (earlier.run == copy.call.run && WriteOrder.movesTo(copy.connection, earlier)) {
        sendCopy(condition.attempt(earlier, copy.connection, copy.token), step);
      }
    }
  }

  private void sendCopy(Attempt<?, ?> copy, Step step) {
    copy.call.attempts.addCopy(copy, step);
    copy.call.copiedAt = endpoints.clock().now();
  }

  void tick(Step step) {
    alarm.tick(step);
    for (Entry each = underWay.first(); each != null; each = each.next) {
      expireIfLate((Call<?, ?>) each, step);
    }
    recheck(step);
  }

  /** Ends all calls, now and from now on. Reservations are admitted, so that their calls fail. */
  void closed(Step step) {
    closed = true;
    while (underWay.first() instanceof Call<?, ?> call) {
      fail(call, Ending.FINAL, CallFailures.closed(call), step);
    }
    for (Entry each = queue.first(); each != null; each = queue.first()) {
      if (each instanceof Call<?, ?> call) {
        fail(call, Ending.FINAL, CallFailures.closed(call), step);
      } else {
        admit(each, step);
      }
    }
    proceed(false, step);
  }

  // --- The queue. ---

  /**
   * Sends what may be sent, from the front of the queue.
   *
   * @param changed whether that may include calls that have been waiting with room
   */
  private void proceed(boolean changed, Step step) {
    Entry each = changed ? queue.first() : null;
    while (each instanceof Call<?, ?> call && call.room != Entry.Room.AWAITED) {
      each = call.next;
      boolean ordered = call.isUnsentWrite();
      if (advance(call, step) && ordered) {
        turn.take(step, false);
        if (each != null && !turn.allows(step)) {
          break; // the rest is checked after the turn; doing it for every turn would be quadratic
        }
      }
    }
    for (each = queue.nextToAdmit();
        each != null && turn.allows(step);
        each = queue.nextToAdmit()) {
      admit(each, step);
      turn.take(step, true);
      if (each instanceof Reservation) {
        turn.exhaust(); // so that its write comes next
      }
    }
    CompletableFuture<Void> space = queue.held.spaceIfDue();
    if (space != null) {
      step.add(new Effect.Unblock(space));
    }
  }

  private void recheckLater(Step step) {
    if (!recheckDue && (queue.first() != null || queue.held.spaceIfDue() != null)) {
      step.add(new Effect.RecheckLater());
      recheckDue = true;
    }
  }

  private void admit(Entry entry, Step step) {
    entry.sinceNanos = queue.timeoutStart(entry);
    if (entry instanceof Reservation reservation) {
      step.add(new Effect.Admit(reservation, entry.sinceNanos));
      queue.admit(entry);
      EntryList.unlink(entry);
    } else {
      queue.admit(entry);
      advance((Call<?, ?>) entry, step);
    }
  }

  /** Ends a call in the front of the queue, sends it, or leaves it. Returns whether it was sent. */
  private boolean advance(Call<?, ?> call, Step step) {
    if (!call.listener.isWanted()) {
      end(call, false, step);
      return false;
    }
    if (closed || step.outage != null) {
      fail(call, Ending.FINAL, closed ? CallFailures.closed(call) : step.outage, step);
      return false;
    }
    Failure conflict = call.request.target() == null ? endpoints.conflict() : null;
    if (conflict != null) {
      fail(call, Ending.FINAL, conflict, step);
      return false;
    }
    if (call.endNanos() - step.nowNanos > 0) {
      alarm.require(call.endNanos(), step);
    } else {
      if (!condition.endsWithLogin(call)) {
        fail(call, Ending.TIMED_OUT, call.failure, step);
      }
      return false;
    }
    Attempt<?, ?> attempt = condition.attemptOf(call, step);
    if (attempt == null) {
      return false;
    }
    if (call.isUnsentWrite()) {
      order.sending(attempt);
    }
    step.add(new Effect.Send(attempt));
    call.returned = false;
    call.attempts.add(attempt);
    underWay.insertBefore(null, call);
    return true;
  }

  // --- The end of a call. ---

  /** Waits for the end of the attempts, which tells whether a byte of them has left. */
  private void expireIfLate(Call<?, ?> call, Step step) {
    if (call.endNanos() - step.nowNanos > 0) {
      alarm.require(call.endNanos(), step);
    } else if (!call.expired) {
      call.attempts.cancel(null, Attempt.TIMED_OUT.getDescription(), step);
      call.expired = true;
      call.wakeNanos = step.nowNanos + CANCEL_NANOS;
    } else if (call.wakeNanos - step.nowNanos <= 0 && call.attempts.latest() != null) {
      step.add(new Effect.Abandon(call.attempts.latest()));
    }
  }

  private void fail(Call<?, ?> call, Ending ending, RuntimeException last, Step step) {
    boolean unsure = call.mayHaveHadEffect();
    call.attempts.cancel(null, Attempt.GIVEN_UP, step);
    step.add(new Effect.Fail(call, ending, last, unsure));
    end(call, !unsure && CallFailures.showsResponse(ending, last), step);
  }

  /** Returns whether writes may have waited for this one. */
  private boolean end(Call<?, ?> call, boolean responded, Step step) {
    call.ended = true;
    queue.release(call, responded, step.nowNanos);
    boolean runEnded = order.left(call);
    if (call.identity != null) {
      call.identity.release();
    }
    return runEnded;
  }
}
