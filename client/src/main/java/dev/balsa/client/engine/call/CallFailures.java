package dev.balsa.client.engine.call;

import dev.balsa.api.ClientError;
import dev.balsa.client.engine.connection.EndpointPool;
import dev.balsa.client.engine.failure.ConnectionError;
import dev.balsa.client.engine.failure.Failure;
import dev.balsa.client.engine.failure.Failure.Kind;
import io.grpc.Status;

/** Words the failures that the client finds by itself. */
final class CallFailures {

  private CallFailures() {}

  /**
   * Returns the failure for the caller. It asks an embedded member, so the core does not call it.
   */
  static RuntimeException of(Effect.Fail end, EndpointPool endpoints) {
    return switch (end.ending()) {
      case FINAL -> end.last();
      case TIMED_OUT -> timedOut(endpoints, (Failure) end.last());
      case UNANSWERED ->
          new Failure(
              Kind.OUTCOME_UNKNOWN, withCause(endpoints, end.last()), end.last().getCause());
    };
  }

  /**
   * @param last the failure of the last attempt; null if there was none
   */
  private static Failure timedOut(EndpointPool endpoints, Failure last) {
    if (last == null) {
      ConnectionError reason = endpoints.outages().connectionError();
      return Failure.timedOut(
          Kind.UNAVAILABLE, ClientError.UNREACHABLE.message(reason.text()), reason.cause());
    }
    return Failure.timedOut(
        last.kind() == Kind.RETRY_LATER ? Kind.RETRY_LATER : Kind.UNAVAILABLE,
        "the last attempt: " + withCause(endpoints, last),
        last.getCause());
  }

  private static String withCause(EndpointPool endpoints, RuntimeException failure) {
    return failure.getMessage()
        + endpoints.outages().missingQuorum().map(cause -> "; " + cause).orElse("");
  }

  static Failure closed(Call<?, ?> call) {
    if (call.attempts.latest() == null) {
      return new Failure(Kind.CLOSED, "the client is closed", call.failure);
    }
    String text = "the client was closed";
    return new Failure(
        Kind.CLOSED, text, Status.UNAVAILABLE.withDescription(text).asRuntimeException());
  }

  static Failure queueIsFull() {
    return new Failure(Kind.RETRY_LATER, "too many queued requests", null);
  }

  static Failure tooManyAwaitConnection() {
    return new Failure(Kind.RETRY_LATER, "too many requests are waiting for a connection", null);
  }

  /** Returns the failure of a request whose login has failed. */
  static Failure ofLogin(Throwable refused) {
    return refused instanceof Failure known ? known : new Failure(Kind.NOT_ALLOWED, "", refused);
  }

  /** Whether the end of a call shows that servers answer. */
  static boolean showsResponse(Effect.Ending ending, RuntimeException last) {
    return last instanceof Failure known
        && (ending == Effect.Ending.FINAL
            ? known.kind() != Kind.UNAVAILABLE && known.kind() != Kind.OUTCOME_UNKNOWN
            : ending == Effect.Ending.TIMED_OUT && known.kind() == Kind.RETRY_LATER);
  }
}
