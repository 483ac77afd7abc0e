package dev.balsa.server.member;

import dev.balsa.raft.RaftCore;
import dev.balsa.raft.RaftStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Answers requests for the state of consensus as soon as it says what the caller needs to know: a
 * new leader has to hear from a member first. Node agent only.
 */
final class StatusRequests {

  private record Waiting(NodeInbox.Event.StatusAsked request, long deadlineTick) {}

  private final RaftCore core;
  private final long patienceTicks;
  private final List<Waiting> waiting = new ArrayList<>();
  private long ticks;

  /**
   * @param patienceTicks after how many ticks a request is answered in any case
   */
  StatusRequests(RaftCore core, long patienceTicks) {
    this.core = core;
    this.patienceTicks = patienceTicks;
  }

  void add(NodeInbox.Event.StatusAsked request) {
    Waiting next = new Waiting(request, ticks + patienceTicks);
    if (!answered(next)) {
      waiting.add(next);
    }
  }

  /** Called at each tick. */
  void tick() {
    ticks++;
    waiting.removeIf(this::answered);
  }

  private boolean answered(Waiting next) {
    RaftStatus status = core.status();
    boolean isDue = ticks >= next.deadlineTick() || next.request().suffices().test(status);
    if (isDue) {
      next.request().reply().accept(status);
    }
    return isDue;
  }

  /** Answers all requests, because the member stops. */
  void close() {
    waiting.forEach(next -> next.request().reply().accept(core.status()));
    waiting.clear();
  }
}
