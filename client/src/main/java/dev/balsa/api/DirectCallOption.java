package dev.balsa.api;

import io.grpc.CallOptions;

/**
 * The call option with which Balsa's client lets an embedded member serve a unary call on the
 * calling thread, without gRPC's transport. Other channels ignore it. For Balsa's own use.
 *
 * <p>The caller must accept listener callbacks on any thread, also before {@code halfClose}
 * returns. It must not cancel the call before that, and has to enforce its deadline and end its
 * pending calls itself, because the channel does not know of them.
 */
public final class DirectCallOption {

  private static final CallOptions.Key<Boolean> KEY =
      CallOptions.Key.createWithDefault("dev.balsa.direct-call", false);

  /** The default options with this one. */
  public static final CallOptions OPTIONS = CallOptions.DEFAULT.withOption(KEY, true);

  private DirectCallOption() {}

  /** Whether the option is set, and no interceptor has added one that needs gRPC's channel. */
  public static boolean isSet(CallOptions options) {
    return options.getOption(KEY)
        && options.getDeadline() == null
        && options.getCredentials() == null
        && options.getExecutor() == null
        && options.getMaxInboundMessageSize() == null
        && options.getMaxOutboundMessageSize() == null;
  }
}
