package dev.balsa.server.member;

import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;

/** Listener for commands that a member proposes by itself. */
@FunctionalInterface
public interface OwnCommandListener {

  /** Called on the apply thread when such a command was applied or has failed; must not block. */
  void done(CommandKind kind, byte[] body, CommandOutcome outcome);

  /** Wraps a reply so that this listener is notified of the outcome, too. */
  default CommandReply wrap(CommandKind kind, byte[] body, CommandReply reply) {
    return reply.instead(
        outcome -> {
          done(kind, body, outcome);
          reply.done(outcome);
        });
  }
}
