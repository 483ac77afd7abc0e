package dev.balsa.client.engine.connection;

import dev.balsa.api.CallerContext;
import dev.balsa.client.env.Recovery;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What requests, streams and probes have in common as gRPC calls. */
public final class GrpcCalls {

  /** The header with which a member that knows no leader rejects a call. */
  public static final Metadata.Key<String> REQUIRE_LEADER =
      Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  private static final Consumer<Throwable> NOT_CANCELLED =
      Recovery.logging(GrpcCalls.class, "failed to cancel a stream");

  private GrpcCalls() {}

  /**
   * Returns the headers of a call.
   *
   * @param token empty or null for none
   */
  public static Metadata headers(String token, boolean requireLeader) {
    Metadata headers = new Metadata();
    if (token != null && !token.isEmpty()) {
      headers.put(TOKEN, token);
    }
    if (requireLeader) {
      headers.put(REQUIRE_LEADER, "true");
    }
    return headers;
  }

  /**
   * Cancels a call whose responses are no longer used. Never throws.
   *
   * @param call null if opening it has thrown
   */
  public static void cancel(ClientCall<?, ?> call, String reason) {
    if (call != null) {
      Recovery.guard((open, why) -> open.cancel(why, null), call, reason, NOT_CANCELLED);
    }
  }

  /** Begins work that several callers share, outside the gRPC context of the current one. */
  public static <T> T detached(Supplier<T> work) {
    return within(Context.ROOT, work);
  }

  /** Begins a call that interceptors can tell from the application's own. */
  public static <T> T asProbe(Supplier<T> work) {
    return within(Context.current().withValue(CallerContext.PROBE, true), work);
  }

  /** Begins work in the gRPC context of the caller that it serves. */
  public static <T> T within(Context context, Supplier<T> work) {
    Context caller = context.attach();
    try {
      return work.get();
    } finally {
      context.detach(caller);
    }
  }
}
