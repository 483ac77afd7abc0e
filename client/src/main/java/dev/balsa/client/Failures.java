package dev.balsa.client;

import dev.balsa.client.engine.ClientContext;
import dev.balsa.client.engine.failure.Failure;

/** Turns the engine's failures into the exceptions of the API. */
final class Failures {

  private Failures() {}

  static BalsaException toException(Failure failure) {
    String message = failure.getMessage();
    Throwable cause =
        failure.getCause() instanceof Failure earlier ? toException(earlier) : failure.getCause();
    return switch (failure.kind()) {
      case UNAVAILABLE -> new UnavailableException(message, cause);
      case RETRY_LATER -> new RetryLaterException(message, cause);
      case OUTCOME_UNKNOWN -> new OutcomeUnknownException(message, cause);
      case INVALID -> new InvalidRequestException(message, cause);
      case COMPACTED -> new CompactedException(message, 0, cause);
      case NOT_ALLOWED -> new NotAllowedException(message, cause);
      case CLOSED -> new ClientClosedException(message, cause);
    };
  }

  /** Also takes what a step has thrown; see {@link Failure#of}. */
  static RuntimeException toException(Throwable thrown) {
    RuntimeException failure = Failure.of(thrown);
    return failure instanceof Failure known ? toException(known) : failure;
  }

  /** Keeps the last failure of a write that may have had an effect from promising otherwise. */
  static RuntimeException withoutFalsePromise(RuntimeException last) {
    return last instanceof BalsaException known
            && !(last instanceof OutcomeUnknownException || last instanceof ClientClosedException)
        ? new OutcomeUnknownException(known.getMessage(), known.reason())
        : last;
  }

  /** Whether the server has refused a write, perhaps only because of one part of it. */
  static boolean isRefusal(Throwable failure) {
    return failure instanceof InvalidRequestException
        || failure instanceof NotAllowedException
        || failure instanceof RetryLaterException;
  }

  /** Whether a read that has failed for this reason may succeed later. */
  static boolean isTemporary(Throwable failure, ClientContext context) {
    return (failure instanceof UnavailableException || failure instanceof RetryLaterException)
        && context.permanentOutage() == null;
  }
}
