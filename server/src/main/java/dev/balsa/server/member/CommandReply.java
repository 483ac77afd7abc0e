package dev.balsa.server.member;

import dev.balsa.raft.node.Failure;
import dev.balsa.raft.node.ProposalCallback;
import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.function.Consumer;

/** Receives the outcome of a proposed command. Called exactly once; must not block. */
@FunctionalInterface
public interface CommandReply extends ProposalCallback<CommandOutcome> {

  /** A reply that a run of a periodic task waits for. */
  static CommandReply during(TaskRun run, Consumer<CommandOutcome> whenDone) {
    return run.awaiting(whenDone)::accept;
  }

  @Override
  default void onFailure(Failure failure) {
    done(new CommandOutcome.Failed(NodeFailures.toError(failure)));
  }

  /**
   * Called before the command is queued. A reply that may need the request again should keep this
   * instead: of the large requests in a queue, only one copy is in memory then.
   *
   * @param entry the data of its log entry, which contains the request
   */
  default void encoded(byte[] entry) {}

  /** A reply that reports the same stages here but passes the outcome to another consumer. */
  default CommandReply instead(Consumer<CommandOutcome> whenDone) {
    return instead(entry -> {}, whenDone);
  }

  /** The same for a consumer that needs the {@linkplain #encoded entry}, too. */
  default CommandReply instead(Consumer<byte[]> whenEncoded, Consumer<CommandOutcome> whenDone) {
    CommandReply stages = this;
    return new CommandReply() {
      @Override
      public void done(CommandOutcome outcome) {
        whenDone.accept(outcome);
      }

      @Override
      public void encoded(byte[] entry) {
        whenEncoded.accept(entry);
        stages.encoded(entry);
      }

      @Override
      public RequestSource source() {
        return stages.source();
      }

      @Override
      public void wake(Runnable consensus) {
        stages.wake(consensus);
      }

      @Override
      public void proposed() {
        stages.proposed();
      }

      @Override
      public void committed(long nanos) {
        stages.committed(nanos);
      }

      @Override
      public void applied(long tookNanos) {
        stages.applied(tookNanos);
      }
    };
  }
}
