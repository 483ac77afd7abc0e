package dev.balsa.server.member;

import dev.balsa.server.state.apply.CommandOutcome;
import java.util.function.Consumer;

/** Receives the outcome of a proposed command. Called exactly once; must not block. */
@FunctionalInterface
public interface CommandReply extends QueuedRequest {
  void done(CommandOutcome outcome);

  /** Where the command comes from, for fair queueing. */
  default RequestSource source() {
    return RequestSource.MEMBER;
  }

  /**
   * Called before the command is queued. A reply that may need the request again should keep this
   * instead: of the large requests in a queue, only one copy is in memory then.
   *
   * @param entry the data of its log entry, which contains the request
   */
  default void encoded(byte[] entry) {}

  /** Called when the command is passed to Raft, possibly more than once. Node agent. */
  default void proposed() {}

  /**
   * Reports when the command was committed.
   *
   * @param nanos the time; reported later, just before {@link #done}
   */
  default void committed(long nanos) {}

  /**
   * Reports how long it took to apply the command.
   *
   * @param tookNanos reported just before {@link #done}
   */
  default void applied(long tookNanos) {}

  /** A reply that reports the same stages here but passes the outcome to another consumer. */
  default CommandReply instead(Consumer<CommandOutcome> whenDone) {
    CommandReply stages = this;
    return new CommandReply() {
      @Override
      public void done(CommandOutcome outcome) {
        whenDone.accept(outcome);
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
