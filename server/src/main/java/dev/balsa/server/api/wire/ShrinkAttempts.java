package dev.balsa.server.api.wire;

import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.ShrinkToRequest;
import java.util.function.Function;

/** Repeats {@link AutopilotMethods#SHRINK_TO}, because a shrink may outlast a request. */
public final class ShrinkAttempts {

  /** Enough for an election, and for the leader to find out which members are down. */
  private static final int MAX_ATTEMPTS = 8;

  private ShrinkAttempts() {}

  /**
   * Returns the first response, or throws the exception of the last attempt.
   *
   * @param unfinished what the client throws if an attempt has run out of time
   */
  public static ClusterStatus run(
      String name,
      Class<? extends RuntimeException> unfinished,
      Function<ShrinkToRequest, ClusterStatus> send) {
    ShrinkToRequest request = ShrinkToRequest.newBuilder().setName(name).build();
    for (int attempt = 1; ; attempt++) {
      try {
        return send.apply(request);
      } catch (RuntimeException e) {
        if (!unfinished.isInstance(e)
            || attempt == MAX_ATTEMPTS
            || Thread.currentThread().isInterrupted()) {
          throw e;
        }
      }
    }
  }
}
