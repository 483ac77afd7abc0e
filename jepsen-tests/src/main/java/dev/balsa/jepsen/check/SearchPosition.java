package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.OperationOutcome;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import java.util.ArrayList;
import java.util.List;

/**
 * A position of the search: the state, the placed and the remaining operations. It executes single
 * steps and reverts them.
 */
final class SearchPosition {

  final Model model;
  private final Execution execution;
  final RemainingEntries settled;
  private final List<SearchEntry> open = new ArrayList<>();
  private final boolean[] used;

  /** The steps up to here. */
  final List<SearchStep> order = new ArrayList<>();

  private long setA;
  private long setB;
  private long executions;

  SearchPosition(Problem problem) {
    model = new Model(problem.initial(), problem.historyCounts());
    execution = new Execution(model);
    List<SearchEntry> entries = new ArrayList<>();
    int number = 0;
    for (var operation : problem.settled()) {
      entries.add(new SearchEntry(operation, number++));
    }
    settled = new RemainingEntries(entries);
    for (var operation : problem.open()) {
      open.add(new SearchEntry(operation, number++));
    }
    used = new boolean[open.size()];
  }

  List<String> changed() {
    return execution.changed;
  }

  long executions() {
    return executions;
  }

  int openCount() {
    return open.size();
  }

  /** An open operation that is not placed; null if it is. */
  SearchEntry open(int number) {
    return used[number] ? null : open.get(number);
  }

  /** The first half of the hash of the state and the placed operations. */
  long hashA() {
    return Hashing.mix(setA ^ model.hash());
  }

  long hashB() {
    return Hashing.mix(setB + 31 * model.hash());
  }

  Mark mark() {
    return new Mark(model.mark(), order.size());
  }

  record Mark(int changes, int steps) {}

  /** Executes a step if the state agrees with its recorded answer. */
  boolean take(SearchStep step) {
    Mark mark = mark();
    executions++;
    boolean fits =
        switch (step.kind()) {
          case SETTLED -> fits(step.entry());
          case OPEN ->
              execution.execute(step.entry().request(), step.hint())
                  instanceof OperationOutcome.Answered;
          case EXPIRY -> {
            execution.expire(step.lease());
            yield true;
          }
        };
    if (!fits) {
      model.undoTo(mark.changes());
      return false;
    }
    if (step.kind() == SearchStep.Kind.SETTLED) {
      settled.take(step.entry());
    } else if (step.kind() == SearchStep.Kind.OPEN) {
      used[step.open()] = true;
    }
    sign(step.entry());
    order.add(step);
    return true;
  }

  private boolean fits(SearchEntry entry) {
    OperationOutcome outcome = execute(entry.request(), entry.reply);
    return outcome instanceof OperationOutcome.Answered answered
        ? answered.reply().equals(entry.reply)
        : outcome.equals(entry.operation.outcome());
  }

  /** The normalized outcome of a request. */
  private OperationOutcome execute(Request request, RecordedReply hint) {
    OperationOutcome outcome = execution.execute(request, hint);
    return outcome instanceof OperationOutcome.Answered answered
        ? new OperationOutcome.Answered(ReplyFacts.canonical(request, answered.reply()))
        : outcome;
  }

  private void sign(SearchEntry entry) {
    if (entry != null) {
      setA ^= entry.signA;
      setB ^= entry.signB;
    }
  }

  void backTo(Mark mark) {
    model.undoTo(mark.changes());
    while (order.size() > mark.steps()) {
      SearchStep step = order.remove(order.size() - 1);
      if (step.kind() == SearchStep.Kind.SETTLED) {
        settled.putBack(step.entry());
      } else if (step.kind() == SearchStep.Kind.OPEN) {
        used[step.open()] = false;
      }
      sign(step.entry());
    }
  }

  /** The state's answer to a request, in the format of a history file. */
  String answerTo(Request request) {
    int mark = model.mark();
    OperationOutcome outcome = execute(request, null);
    model.undoTo(mark);
    return outcome.text();
  }
}
