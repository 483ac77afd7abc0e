package dev.balsa.client.engine.call;

import dev.balsa.api.AuthenticateResponse;
import dev.balsa.api.GrpcError;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.NoEffectTrailer;
import dev.balsa.api.ServerError;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.connection.RouteCheck;
import dev.balsa.client.engine.failure.Failure.Kind;
import dev.balsa.client.engine.failure.RetryDecision;
import dev.balsa.client.engine.failure.RetryDecision.Advice;
import dev.balsa.client.engine.settings.Backoff;
import dev.balsa.client.env.ClientEnvironment;
import io.grpc.Status;
import java.time.Duration;

/** Decides what follows from a failed attempt for its call. Part of the {@link DispatchCore}. */
record Retries(EndpointPool endpoints, TokenCache tokens, ClientEnvironment environment) {

  private static final Backoff BACKOFF =
      new Backoff(Duration.ofMillis(50), Duration.ofMillis(1_000));
  private static final int MAX_LOGINS = 2;
  private static final String GIVEN_UP =
      "the client has given up the connection; if a slow link made it silent, raise silenceLimit";

  /** What happens to the call. Except for the first, its last failure has been noted in it. */
  enum Verdict {
    /** Another attempt is still under way. */
    WAIT,
    RETRY,
    /** It is sent again as soon as there is a new token. */
    LOG_IN,
    FAIL,
    /** It may have arrived, and must not be executed twice. */
    UNANSWERED
  }

  /** Notes where a login was answered, for the calls that are repeated with its token. */
  void answered(Attempt<?, ?> attempt) {
    if (!attempt.call.request.withToken()
        && attempt.response() instanceof AuthenticateResponse login) {
      tokens.issued(login.getToken(), attempt.connection);
    }
  }

  /** Removes a failed attempt from its call. */
  Verdict settle(Attempt<?, ?> attempt, Step step) {
    Call<?, ?> call = attempt.call;
    boolean timedOut = call.expired && attempt.status().getCode() == Status.Code.CANCELLED;
    Status status = timedOut ? Attempt.TIMED_OUT : attempt.status();
    if (GrpcError.CHANNEL_CLOSED.is(status)) {
      call.metSilence = true;
      status = status.withDescription(GIVEN_UP);
    }
    RetryDecision decision = classify(attempt, status);
    boolean executed = mayHaveBeenExecuted(attempt, decision, status);
    boolean isFinal = attempt.writeId == null || WriteIdentity.isFinal(status);
    if (attempt.writeId != null) {
      decision = call.identity.revise(decision, status, call.attempts);
    }
    Advice advice = decision.advice();
    boolean logsIn = advice == Advice.LOG_IN && call.request.withToken() && tokens.canLogIn();
    if (logsIn) {
      tokens.refused(attempt.token);
    } else if (decision.blamesServer()) {
      attempt.connection.health().doubt();
    }
    boolean last = call.attempts.remove(attempt, executed);
    if (!last && !(advice == Advice.FINAL && isFinal)) {
      return Verdict.WAIT;
    }
    call.failure = decision.failure();
    call.failedOn = attempt.connection;
    call.tokenRefused = logsIn;
    if (logsIn && ++call.logins <= MAX_LOGINS) {
      return Verdict.LOG_IN;
    } else if (advice == Advice.FINAL || advice == Advice.LOG_IN) {
      return Verdict.FAIL;
    } else if (advice == Advice.UNKNOWN && attempt.safety() == RetrySafety.ONCE) {
      return Verdict.UNANSWERED;
    }
    call.failures++;
    boolean loginTurnedAway = advice == Advice.LATER && call.request.isLogin();
    call.wakeNanos =
        step.nowNanos + (loginTurnedAway ? tokens.pauseNanos(call.failures) : pauseNanos(call));
    return Verdict.RETRY;
  }

  private static RetryDecision classify(Attempt<?, ?> attempt, Status status) {
    Call<?, ?> call = attempt.call;
    boolean sent = attempt.mayHaveArrived(status);
    RetryDecision decision = RetryDecision.of(status, sent, attempt.connection.name());
    if (ServerError.NO_SPACE.is(status)) {
      return decision.withQuota(NoEffectTrailer.quotaBytes(attempt.trailers()));
    }
    boolean unrouted =
        RetryDecision.isMissingRoute(status)
            || (call.request.isForTicket() && WriteTickets.mayBeUnrouted(status));
    if (!unrouted || !sent) {
      return decision.withSizeOf(call.request.message());
    }
    call.routes = call.routes == null ? new RouteCheck() : call.routes;
    return call.routes.judge(attempt.connection, decision.failure());
  }

  /**
   * Whether a failed attempt may have had an effect; only a member can deny that. A lease whose id
   * the client has not learnt does not count: it has no keys, and expires.
   */
  private static boolean mayHaveBeenExecuted(
      Attempt<?, ?> attempt, RetryDecision decision, Status status) {
    return decision.advice() == Advice.UNKNOWN
        || (decision.advice() == Advice.FINAL && !ServerError.isFromMember(status))
        || GrpcError.RESPONSE_TOO_LARGE.is(status)
        || (NoEffectTrailer.isMissing(status, attempt.trailers())
            && !(attempt.call.request.message() instanceof LeaseGrantRequest));
  }

  /** There is no pause while there are servers that were not tried yet. */
  private long pauseNanos(Call<?, ?> call) {
    int untried = endpoints.size() - call.failures;
    return call.request.target() == null && untried > 0 && call.failure.kind() == Kind.UNAVAILABLE
        ? 0
        : BACKOFF.nanos(Math.max(1, 1 - untried), environment.random());
  }
}
