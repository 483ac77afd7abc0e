package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.state.apply.CommandOutcome;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds back the answer to a promotion until the promoted member has applied it: a learner refuses
 * requests, and the operator's next step is to send one. The promotion is in force in any case, so
 * the answer waits for an election timeout at most. Thread-safe.
 */
public final class PromotionAnswers implements PeriodicTask {

  private final PeerLink peers;
  private final int timeoutTicks;
  private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();

  PromotionAnswers(PeerLink peers, int timeoutTicks) {
    this.peers = peers;
    this.timeoutTicks = timeoutTicks;
  }

  /** Wraps the reply to the promotion of a member. */
  CommandReply whenServing(long memberId, CommandReply reply) {
    return reply.instead(
        outcome -> {
          if (outcome instanceof CommandOutcome.Failed) {
            reply.done(outcome);
          } else {
            Waiting promotion = new Waiting(memberId, () -> reply.done(outcome));
            waiting.add(promotion);
            promotion.ask();
          }
        });
  }

  @Override
  public void run(TaskRun run) {
    for (Waiting each : waiting) {
      if (++each.ticks >= timeoutTicks) {
        each.answer();
      } else {
        each.ask();
      }
    }
  }

  /** Answers at once, because this member stops. */
  void close() {
    waiting.forEach(Waiting::answer);
  }

  private final class Waiting {
    private final long memberId;
    private final Runnable answer;
    private final AtomicBoolean asking = new AtomicBoolean();

    /** Node agent only. */
    private int ticks;

    Waiting(long memberId, Runnable answer) {
      this.memberId = memberId;
      this.answer = answer;
    }

    void ask() {
      if (asking.compareAndSet(false, true)) {
        peers.queriesTo(memberId).status(this::heard);
      }
    }

    /** A member that cannot be asked is not waited for. */
    private void heard(StatusResponse status) {
      if (status == null || !status.getIsLearner()) {
        answer();
      } else {
        asking.set(false);
      }
    }

    void answer() {
      if (waiting.remove(this)) {
        answer.run();
      }
    }
  }
}
