package dev.balsa.client;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.NoEffectTrailer;
import io.grpc.Metadata;
import io.grpc.Status;

/** Chooses the exception of a request that has failed, whose type says if it had an effect. */
final class CallFailures {

  private CallFailures() {}

  /**
   * Returns the exception for a request whose time is over.
   *
   * @param last the failure of the last attempt; null if there was none
   */
  static BalsaException timedOut(EndpointPool endpoints, BalsaException last) {
    if (last == null) {
      ConnectionError reason = endpoints.connectionError();
      return new UnavailableException(
          "request timed out; no server could be reached: " + reason.text(), reason.cause());
    }
    String text = "request timed out; the last attempt: " + withCause(endpoints, last);
    return last instanceof RetryLaterException
        ? new RetryLaterException(text, last.reason())
        : new UnavailableException(text, last.reason());
  }

  /** Returns the exception for a write that is not repeated. */
  static BalsaException unanswered(EndpointPool endpoints, BalsaException last) {
    return new OutcomeUnknownException(withCause(endpoints, last), last.reason());
  }

  private static String withCause(EndpointPool endpoints, BalsaException failure) {
    return failure.getMessage() + endpoints.missingQuorum().map(cause -> "; " + cause).orElse("");
  }

  /** Keeps the last failure of a write that may have had an effect from promising otherwise. */
  static RuntimeException withoutFalsePromise(RuntimeException last) {
    return last instanceof BalsaException known
            && !(last instanceof OutcomeUnknownException || last instanceof ClientClosedException)
        ? new OutcomeUnknownException(known.getMessage(), known.reason())
        : last;
  }

  /**
   * Whether a failed attempt may have had an effect; only a member can deny that. A lease whose id
   * the client has not learnt does not count: it has no keys, and expires.
   */
  static boolean mayHaveBeenExecuted(
      Object request, RetryDecision decision, Status status, Metadata trailers) {
    return decision.advice() == RetryDecision.Advice.UNKNOWN
        || (decision.advice() == RetryDecision.Advice.FINAL && !MemberErrors.isFromMember(status))
        || RetryDecision.isResponseError(status)
        || (NoEffectTrailer.isMissing(status, trailers) && !(request instanceof LeaseGrantRequest));
  }
}
