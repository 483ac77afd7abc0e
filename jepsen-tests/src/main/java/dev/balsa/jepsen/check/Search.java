package dev.balsa.jepsen.check;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Searches for an order of operations that explains every answer: the algorithm of Wing and Gong
 * with Lowe's cache, guided by revisions.
 *
 * <p>An operation may be next if no remaining operation had returned before it was invoked, and if
 * the current state gives the recorded answer. Three optimizations keep the search short:
 *
 * <ul>
 *   <li>An operation that changes nothing is placed as soon as it fits, without branching: placing
 *       it later has no advantage.
 *   <li>{@link NextSteps} branches only at revisions that no answer claims.
 *   <li>Each combination of placed operations and state is visited once: both are identified by a
 *       128-bit hash.
 * </ul>
 *
 * <p>Keys cannot be checked independently, as they can for a plain map, because the revision in
 * every answer connects them. In return, the revision guides the search.
 */
final class Search {

  /** Maximum number of remembered states; the search continues without remembering more. */
  static final int MAX_REMEMBERED = 2_000_000;

  enum Decision {
    LINEARIZABLE,
    VIOLATION,
    /** The limit of executions was reached. */
    UNDECIDED
  }

  /** The steps whose changes must agree with the {@link Evidence}. */
  enum Compared {
    /** Operations of unknown outcome, and expiries. */
    UNANSWERED,
    /**
     * Answered operations, too. An answer does not tell which keys a delete has found, or whether a
     * revocation has made its revision: that may depend on an earlier choice.
     */
    ALL
  }

  private record Memory(long a, long b) {}

  private static final class Frame {
    private final SearchPosition.Mark mark;
    private final List<SearchStep> choices;
    private int next;
    private boolean advanced;

    Frame(SearchPosition.Mark mark, List<SearchStep> choices) {
      this.mark = mark;
      this.choices = choices;
    }
  }

  private final SearchPosition position;
  private final NextSteps nextSteps;
  private final Evidence evidence;
  private final Compared compared;
  private final long maxExecutions;
  private final Deque<Frame> frames = new ArrayDeque<>();
  private final Set<Memory> remembered = new HashSet<>();
  private DeadEnd deepest;

  Search(Problem problem, Evidence evidence, Compared compared, long maxExecutions) {
    this.position = new SearchPosition(problem);
    this.nextSteps = new NextSteps(position, problem, evidence);
    this.evidence = evidence;
    this.compared = compared;
    this.maxExecutions = maxExecutions;
  }

  Decision run() {
    if (arrive()) {
      return Decision.LINEARIZABLE;
    }
    while (!frames.isEmpty()) {
      if (position.executions() > maxExecutions) {
        return Decision.UNDECIDED;
      }
      Frame frame = frames.peek();
      position.backTo(frame.mark);
      if (frame.next == frame.choices.size()) {
        if (!frame.advanced) {
          deadEnd();
        }
        frames.pop();
      } else if (take(frame.choices.get(frame.next++))) {
        frame.advanced = true;
        if (arrive()) {
          return Decision.LINEARIZABLE;
        }
      }
    }
    return Decision.VIOLATION;
  }

  /** {@link NextSteps} has already compared the steps without an answer. */
  private boolean take(SearchStep step) {
    SearchPosition.Mark mark = position.mark();
    long before = position.model.revision();
    if (!position.take(step)) {
      return false;
    }
    if (compared == Compared.ALL
        && position.model.revision() > before
        && !evidence.allows(position.model, position.changed())) {
      position.backTo(mark);
      return false;
    }
    return true;
  }

  /** Places operations that need no branching and opens a frame; true if none remains. */
  private boolean arrive() {
    takeReads();
    if (position.settled.size() == 0) {
      return true;
    }
    List<SearchStep> choices = nextSteps.choices();
    if (choices.isEmpty()) {
      deadEnd();
    } else if (choices.size() == 1 || remember()) {
      frames.push(new Frame(position.mark(), choices));
    }
    return false;
  }

  private void takeReads() {
    boolean more = true;
    while (more) {
      more = false;
      long revision = position.model.revision();
      for (SearchEntry entry : position.settled.window()) {
        boolean here = entry.slot == revision || entry.slot == SearchEntry.ANY;
        if (here && entry.kind == SearchEntry.Kind.READ) {
          more |= position.take(SearchStep.settled(entry));
        }
      }
    }
  }

  private boolean remember() {
    Memory memory = new Memory(position.hashA(), position.hashB());
    return remembered.size() < MAX_REMEMBERED
        ? remembered.add(memory)
        : !remembered.contains(memory);
  }

  private void deadEnd() {
    if (deepest == null || position.order.size() > deepest.order().size()) {
      boolean forced = frames.stream().allMatch(frame -> frame.choices.size() == 1);
      deepest = DeadEnd.at(position, forced);
    }
  }

  /** The end of the longest attempt; null if there was none. */
  DeadEnd deepest() {
    return deepest;
  }

  long executions() {
    return position.executions();
  }

  /** The order that was found, or the longest one that explains a prefix. */
  List<SearchStep> order() {
    boolean found = position.settled.size() == 0;
    return found || deepest == null ? List.copyOf(position.order) : deepest.order();
  }
}
