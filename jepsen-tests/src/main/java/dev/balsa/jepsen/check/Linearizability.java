package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.Operation;
import dev.balsa.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Checks whether a single order of operations explains every answer; if not, shows where and why.
 */
final class Linearizability {

  /**
   * The result.
   *
   * @param finding null unless there is a violation
   * @param together whether the order also explains what watchers, serializable reads and final
   *     readings saw
   * @param open whether it could not be decided if such an order exists
   * @param problem the operations that were ordered
   * @param order the order that explains every answer, or the longest one that explains a prefix
   */
  record Outcome(
      Search.Decision decision,
      long executions,
      Finding finding,
      boolean together,
      boolean open,
      Problem problem,
      List<SearchStep> order) {}

  private static final String PROMISE = "one order of operations explains every answer";

  private static final String TOGETHER =
      "one order explains also what serializable reads and final states show";

  /** Maximum number of executions for minimizing a violation, which take about a second. */
  private static final long MAX_EXECUTIONS_TO_EXPLAIN = 200_000;

  private Linearizability() {}

  static Outcome check(RunHistory history, CheckOptions options) {
    Problem problem = Problem.of(history);
    Problem together = problem.with(Witnesses.of(history));
    Evidence evidence = new Evidence(together);
    evidence.leasesOf(history, true, options);
    evidence.trustObservations(history);
    evidence.trustWatches(history);
    long executions = 0;
    boolean open = false;
    // If a watch is wrong about an answered write, only the second search finds an order, and the
    // watch checker can then name the wrong event.
    for (Search.Compared compared : List.of(Search.Compared.ALL, Search.Compared.UNANSWERED)) {
      Search joint = new Search(together, evidence, compared, options.maxExecutions());
      Search.Decision decision = joint.run();
      executions += joint.executions();
      if (decision == Search.Decision.LINEARIZABLE) {
        return new Outcome(decision, executions, null, true, false, together, joint.order());
      }
      open = decision == Search.Decision.UNDECIDED;
    }
    Search search = search(problem, history, options);
    Search.Decision decision = search.run();
    Finding finding =
        decision == Search.Decision.VIOLATION ? explain(PROMISE, problem, history, options) : null;
    executions += search.executions();
    return new Outcome(decision, executions, finding, false, open, problem, search.order());
  }

  /**
   * Explains a violation that involves more than the linearizable answers, which on their own have
   * a valid order.
   */
  static Finding explainTogether(RunHistory history, CheckOptions options) {
    Problem together = Problem.of(history).with(Witnesses.of(history));
    return search(together, history, options).run() == Search.Decision.VIOLATION
        ? explain(TOGETHER, together, history, options)
        : Finding.of(
            Checker.LINEARIZABLE, TOGETHER, "each is explained by some order, but not all");
  }

  private static Search search(Problem problem, RunHistory history, CheckOptions options) {
    Evidence evidence = new Evidence(problem);
    evidence.leasesOf(history, false, options);
    return new Search(problem, evidence, Search.Compared.UNANSWERED, options.maxExecutions());
  }

  private static Finding explain(
      String promise, Problem whole, RunHistory history, CheckOptions options) {
    Budget budget = new Budget(MAX_EXECUTIONS_TO_EXPLAIN);
    Shrinker shrinker = new Shrinker(problem -> fails(problem, history, options, budget));
    Problem early = shrinker.earliest(whole);
    Search search = search(early, history, options);
    search.run();
    DeadEnd end = search.deepest();
    Problem part = shrinker.part(early, end);
    Set<String> evidence = new LinkedHashSet<>();
    writersOf(early, part).forEach(op -> evidence.add(op.toString()));
    part.settled().forEach(op -> evidence.add(op.toString()));
    part.open().forEach(op -> evidence.add(op.toString()));
    return new Finding(
        Checker.LINEARIZABLE, promise, text(early, end), List.copyOf(evidence), asHistory(part));
  }

  /**
   * Whether the problem certainly has no order; a search that exceeds its limit counts as no
   * failure.
   */
  private static boolean fails(
      Problem problem, RunHistory history, CheckOptions options, Budget budget) {
    if (budget.left <= 0) {
      return false;
    }
    Search search =
        search(
            problem,
            history,
            options.withMaxExecutions(Math.min(budget.left, MAX_EXECUTIONS_TO_EXPLAIN / 8)));
    Search.Decision decision = search.run();
    budget.left -= search.executions();
    return decision == Search.Decision.VIOLATION;
  }

  /** The remaining executions for minimizing a violation. */
  private static final class Budget {
    private long left;

    Budget(long executions) {
      left = executions;
    }
  }

  private static String text(Problem early, DeadEnd end) {
    StringBuilder out = new StringBuilder();
    out.append(end.forced() ? "The only order" : "The longest order");
    out.append(" that fits brings the store to revision ").append(end.revision());
    out.append("; nothing can come next:");
    for (DeadEnd.Stuck stuck : end.stuck()) {
      out.append("\n").append(stuck.operation()).append("\n  but ").append(stuck.reason());
    }
    if (end.stuck().stream().anyMatch(stuck -> stuck.reason().startsWith("no operation"))) {
      out.append("\nNo answer claims revision ")
          .append(end.revision() + 1)
          .append(", and none of the ");
      out.append(early.open().size());
      out.append(" operations of unknown outcome fits it, nor a lease that ran out.");
      for (KeyVersion seen : new Evidence(early).at(end.revision() + 1)) {
        out.append("\nIt was read as ").append(seen);
      }
    }
    return out.toString();
  }

  /** The operations that wrote the values in the part, for the reader. */
  private static List<Operation> writersOf(Problem early, Problem part) {
    Set<Long> revisions = new LinkedHashSet<>();
    if (part.initial() == null) {
      return List.of();
    }
    part.initial().kvs().forEach(kv -> revisions.add(kv.modRevision()));
    List<Operation> writers = new ArrayList<>();
    for (Operation op : early.settled()) {
      if (op.reply() != null
          && op.reply().madeRevision()
          && revisions.contains(op.reply().revision())) {
        writers.add(op);
      }
    }
    return writers;
  }

  private static RunHistory asHistory(Problem part) {
    List<Operation> operations = new ArrayList<>(part.settled());
    operations.addAll(part.open());
    operations.sort(java.util.Comparator.comparingLong(Operation::invoked));
    return new RunHistory(part.initial(), operations, List.of(), List.of(), List.of(), List.of());
  }
}
