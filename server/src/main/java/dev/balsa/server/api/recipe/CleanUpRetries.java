package dev.balsa.server.api.recipe;

import dev.balsa.server.member.CommandReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandOutcome;
import io.grpc.Status;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Repeats the deletes of abandoned places until they are applied, because nothing else deletes a
 * key whose lease the client keeps alive. Each follows a successful write of this member, so no new
 * ones arise while it cannot write. Thread-safe.
 */
public final class CleanUpRetries {
  private final Queue<Consumer<CommandReply>> due = new ConcurrentLinkedQueue<>();

  /** Makes the first attempt at a proposal, which must be safe to apply late or twice. */
  void start(Consumer<CommandReply> proposal) {
    proposal.accept(
        outcome -> {
          if (outcome instanceof CommandOutcome.Failed failed && isPassing(failed.error())) {
            due.add(proposal);
          }
        });
  }

  private static boolean isPassing(EtcdError error) {
    return error.code() == Status.Code.UNAVAILABLE
        || error == EtcdError.REQUEST_TOO_MANY_REQUESTS
        || error == EtcdError.PROPOSAL_DROPPED;
  }

  /** Repeats each failed proposal once. */
  public synchronized void tick() {
    for (int left = due.size(); left > 0; left--) {
      start(due.remove());
    }
  }
}
