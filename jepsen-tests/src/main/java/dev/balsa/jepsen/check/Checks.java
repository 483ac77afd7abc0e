package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.List;

/** Runs every checker on a history. */
public final class Checks {

  private Checks() {}

  /**
   * Judges a history. A pure function that runs on the caller's thread and never throws because of
   * the history's content.
   */
  public static Judgement judge(RunHistory history, CheckOptions options) {
    List<Finding> findings = new ArrayList<>();
    List<String> undecided = new ArrayList<>();
    Linearizability.Outcome outcome = Linearizability.check(history, options);
    if (outcome.finding() != null) {
      findings.add(outcome.finding());
    }
    if (outcome.decision() == Search.Decision.UNDECIDED) {
      undecided.add(
          "inconclusive: after "
              + options.maxExecutions()
              + " executions, the search has neither found nor ruled out an order that explains"
              + " every response");
    }
    if (outcome.open() && outcome.decision() == Search.Decision.LINEARIZABLE) {
      // Some order explains the linearizable answers. That it does not explain what watchers or
      // serializable reads saw proves nothing as long as another order might.
      undecided.add(
          "inconclusive: after "
              + options.maxExecutions()
              + " executions, the search has neither found nor ruled out an order that also"
              + " explains watches, serializable reads and final states");
    }
    if (!undecided.isEmpty()) {
      // Needs no order; an unproven order would prove nothing.
      findings.addAll(Convergence.check(history));
      return new Judgement(findings, undecided);
    }
    Timeline timeline = new Timeline(history, outcome.problem(), outcome.order());
    findings.addAll(AllWatches.check(history, timeline, options));
    findings.addAll(LeaseJudge.check(history, timeline, options));
    findings.addAll(Convergence.check(history));
    if (findings.isEmpty() && !outcome.together()) {
      findings.add(Linearizability.explainTogether(history, options));
    }
    return new Judgement(findings, undecided);
  }
}
