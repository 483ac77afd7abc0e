package dev.balsa.client.engine.call;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What the {@link DispatchCore} wants done. The {@link Dispatcher} does it outside its monitor. */
sealed interface Effect {

  /** Starts an attempt. Interceptors run in it, and so may an embedded member. */
  record Send(Attempt<?, ?> attempt) implements Effect {}

  /** Cancels an attempt, which then ends. */
  record Cancel(Attempt<?, ?> attempt, String reason) implements Effect {}

  /** Ends an attempt that has not ended after its cancellation, because its event loop is dead. */
  record Abandon(Attempt<?, ?> attempt) implements Effect {}

  /** Tells the holder of a reservation that it has room. */
  record Admit(Reservation reservation, long sinceNanos) implements Effect {}

  /** Logs in; {@link DispatchCore#loginEnded} follows. */
  record LogIn() implements Effect {}

  /** Asks for a ticket; {@link DispatchCore#ticketAnswered} follows. */
  record FetchTicket(Duration timeout) implements Effect {}

  /** Sets the timer; {@link DispatchCore#alarmRang} follows. */
  record SetAlarm(long atNanos, long delayNanos) implements Effect {}

  /** Has the timer call {@link DispatchCore#recheck}, because this thread has other work. */
  record RecheckLater() implements Effect {}

  /** Wakes the threads that found the queue full. */
  record Unblock(CompletableFuture<Void> space) implements Effect {}

  /** The outcome of a call, for its listener. These come after all other effects of a step. */
  sealed interface Outcome extends Effect {
    Call<?, ?> call();
  }

  /** The attempt has the call's response. */
  record Succeed(Attempt<?, ?> attempt) implements Outcome {
    @Override
    public Call<?, ?> call() {
      return attempt.call;
    }
  }

  /**
   * The call has failed.
   *
   * @param last the last failure; null if its time was over before there was one
   */
  record Fail(Call<?, ?> call, Ending ending, RuntimeException last, boolean mayHaveHadEffect)
      implements Outcome {}

  /** Why a call is not tried again. */
  enum Ending {
    /** Its last failure says it all. */
    FINAL,
    TIMED_OUT,
    /** It is a write that may have arrived, and must not be executed twice. */
    UNANSWERED
  }
}
