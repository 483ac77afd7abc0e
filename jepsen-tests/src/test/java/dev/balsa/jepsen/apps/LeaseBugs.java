package dev.balsa.jepsen.apps;

import dev.balsa.api.LeaseGrantResponse;
import dev.balsa.api.LeaseKeepAliveResponse;
import io.grpc.ClientCall;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import java.util.ArrayDeque;
import java.util.function.BiFunction;

/** The planted bugs in the way in which a client counts the time of a lease. */
final class LeaseBugs {

  private LeaseBugs() {}

  static Plant renewalCountedFromAnswer() {
    return latencyAdded(
        LeaseKeepAliveResponse.class,
        (real, seconds) ->
            real.getTTL() == 0 ? real : real.toBuilder().setTTL(real.getTTL() + seconds).build());
  }

  static Plant grantCountedFromAnswer() {
    return latencyAdded(
        LeaseGrantResponse.class,
        (real, seconds) -> real.toBuilder().setTTL(real.getTTL() + seconds).build());
  }

  /** The client sees no more in the wall clock than in the monotonic one. */
  static Plant wallClockIgnored() {
    return new Plant() {
      @Override
      long wallMillis(AppProcess process) {
        return process.wallMillis() - process.sleptNanos() / AppRun.MILLI;
      }
    };
  }

  /** A client that adds a response's latency to its TTL counts from the response. */
  private static <T> Plant latencyAdded(Class<T> type, BiFunction<T, Long, T> addSeconds) {
    return new Plant() {
      @Override
      @SuppressWarnings("unchecked") // a changed message keeps its type
      <Q, A> ClientCall<Q, A> call(AppRun run, ClientCall<Q, A> real) {
        ArrayDeque<Long> sentNanos = new ArrayDeque<>();
        return new SimpleForwardingClientCall<>(real) {
          @Override
          public void sendMessage(Q message) {
            super.sendMessage(message);
            sentNanos.add(run.now());
          }

          @Override
          public void start(Listener<A> listener, Metadata headers) {
            super.start(
                new SimpleForwardingClientCallListener<>(listener) {
                  @Override
                  public void onMessage(A message) {
                    if (type.isInstance(message)) {
                      long seconds = (run.now() - sentNanos.remove()) / AppRun.SECOND;
                      super.onMessage((A) addSeconds.apply(type.cast(message), seconds));
                    } else {
                      super.onMessage(message);
                    }
                  }
                },
                headers);
          }
        };
      }
    };
  }
}
