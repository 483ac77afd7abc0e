package dev.balsa.jepsen.apps;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Decides whether the operations on one key are linearizable, by Lowe's just-in-time linearization.
 * It goes through the history once, and keeps every configuration that explains the returns so far.
 *
 * <p>Operations of unknown outcome can reach one position in exponentially many ways. The search
 * therefore keeps only a few of them at first: any order that it finds is valid. It starts again
 * with more only if it finds no order and has dropped some.
 *
 * <p>The package {@code check} cannot judge a map: there, each write has a revision of its own.
 */
final class RegisterSearch {

  /** The return of an operation that may take effect at any time after its call, or never. */
  static final long NEVER = Long.MAX_VALUE;

  static final int NO_PREDECESSOR = -1;

  private static final int MAX_CONFIGURATIONS = 200_000;

  /** How many configurations of one position each attempt keeps. */
  private static final List<Integer> WIDTHS = List.of(4, 32, 256);

  /**
   * An operation with its result.
   *
   * @param effect returns the value after it; null if its result does not fit the value before it.
   *     Operations that never return and share this object are interchangeable.
   * @param readOnly whether it changes no value that fits
   * @param predecessor the index of an operation that takes effect earlier, and that returns
   */
  record Step(
      long called, long returned, UnaryOperator<String> effect, boolean readOnly, int predecessor) {

    Step withoutPredecessor() {
      return new Step(called, returned, effect, readOnly, NO_PREDECESSOR);
    }
  }

  /** A value, and the operations under way that have led to it. */
  private record Position(String value, BitSet done) {}

  /** A position, and the operations without a return that it has needed. */
  private record Configuration(Position position, BitSet used) {}

  /** Leaves out a configuration if another one has reached its position with less. */
  private final class Configurations {
    private final Map<Position, List<BitSet>> minimal = new LinkedHashMap<>();

    boolean add(Configuration next) {
      List<BitSet> known = minimal.computeIfAbsent(next.position(), any -> new ArrayList<>());
      if (known.stream().anyMatch(each -> isSubset(each, next.used()))) {
        return false;
      }
      known.removeIf(each -> isSubset(next.used(), each));
      if (known.size() == width) {
        complete = false;
        BitSet largest = Collections.max(known, Comparator.comparingInt(BitSet::cardinality));
        if (largest.cardinality() <= next.used().cardinality()) {
          return false;
        }
        known.remove(largest);
      }
      return known.add(next.used());
    }

    List<Configuration> all() {
      List<Configuration> all = new ArrayList<>();
      minimal.forEach((at, sets) -> sets.forEach(used -> all.add(new Configuration(at, used))));
      return all;
    }

    private static boolean isSubset(BitSet part, BitSet whole) {
      for (int bit = part.nextSetBit(0); bit >= 0; bit = part.nextSetBit(bit + 1)) {
        if (!whole.get(bit)) {
          return false;
        }
      }
      return true;
    }
  }

  private final List<Step> steps;
  private final BitSet underWay = new BitSet();
  private final BitSet returned = new BitSet();
  private final List<Integer> optional = new ArrayList<>();
  private final int width;

  /** Whether the width has cost no configuration, so that a failed search proves a violation. */
  private boolean complete = true;

  private RegisterSearch(List<Step> steps, int width) {
    this.steps = steps;
    this.width = width;
  }

  /**
   * Returns the index of the first operation whose return no order explains. A call and a return at
   * the same time overlap.
   *
   * @throws IllegalStateException if the history has too many possible orders to decide
   */
  static OptionalInt firstUnexplained(String initial, List<Step> steps) {
    for (int width : WIDTHS) {
      RegisterSearch attempt = new RegisterSearch(steps, width);
      OptionalInt unexplained = attempt.search(initial);
      if (unexplained.isEmpty() || attempt.complete) {
        return unexplained;
      }
    }
    throw undecided();
  }

  /** Whether the search finds an order. There may be one although it does not. */
  static boolean findsOrder(String initial, List<Step> steps) {
    return WIDTHS.stream().anyMatch(it -> new RegisterSearch(steps, it).search(initial).isEmpty());
  }

  private static IllegalStateException undecided() {
    return new IllegalStateException("the search for a linearization is undecided");
  }

  private OptionalInt search(String initial) {
    Queue<Integer> calls = sortedBy(Comparator.comparingLong(Step::called));
    var start = new Configuration(new Position(initial, new BitSet()), new BitSet());
    List<Configuration> possible = List.of(start);
    for (int returning : sortedBy(Comparator.comparingLong(Step::returned))) {
      long now = steps.get(returning).returned();
      if (now == NEVER) {
        break;
      }
      while (!calls.isEmpty() && steps.get(calls.peek()).called() <= now) {
        int called = calls.remove();
        if (steps.get(called).returned() == NEVER) {
          optional.add(called);
        } else {
          underWay.set(called);
        }
      }
      possible = explain(returning, possible);
      if (possible.isEmpty()) {
        return OptionalInt.of(returning);
      }
      underWay.clear(returning);
      returned.set(returning);
    }
    return OptionalInt.empty();
  }

  private Queue<Integer> sortedBy(Comparator<Step> order) {
    return new ArrayDeque<>(
        IntStream.range(0, steps.size())
            .boxed()
            .sorted(Comparator.comparing(steps::get, order))
            .toList());
  }

  /** Lets operations take effect in every order, until the returning one has. */
  private List<Configuration> explain(int returning, List<Configuration> before) {
    Configurations visited = new Configurations();
    Configurations after = new Configurations();
    Queue<Configuration> open = new ArrayDeque<>(before);
    for (int count = 0; !open.isEmpty(); ) {
      Configuration at = withReads(open.remove());
      if (at.position().done().get(returning)) {
        BitSet done = flipped(at.position().done(), returning);
        after.add(new Configuration(new Position(at.position().value(), done), at.used()));
      } else if (visited.add(at)) {
        if (++count > MAX_CONFIGURATIONS) {
          throw undecided();
        }
        addSuccessors(at, open);
      }
    }
    return after.all();
  }

  /** A read that fits now gains nothing by waiting, so it is no choice. */
  private Configuration withReads(Configuration at) {
    String value = at.position().value();
    BitSet done = (BitSet) at.position().done().clone();
    for (int before = -1; before != done.cardinality(); ) {
      before = done.cardinality();
      underWay.stream()
          .filter(each -> steps.get(each).readOnly() && mayFollow(each, done))
          .filter(each -> steps.get(each).effect().apply(value) != null)
          .forEach(done::set);
    }
    return new Configuration(new Position(value, done), at.used());
  }

  private void addSuccessors(Configuration at, Queue<Configuration> open) {
    String value = at.position().value();
    BitSet done = at.position().done();
    for (int each : underWay.stream().toArray()) {
      String next = mayFollow(each, done) ? steps.get(each).effect().apply(value) : null;
      if (next != null) {
        open.add(new Configuration(new Position(next, flipped(done, each)), at.used()));
      }
    }
    Set<UnaryOperator<String>> tried = new HashSet<>();
    for (int each : optional) {
      UnaryOperator<String> effect = steps.get(each).effect();
      String next = !at.used().get(each) && tried.add(effect) ? effect.apply(value) : null;
      if (next != null && !next.equals(value)) {
        open.add(new Configuration(new Position(next, done), flipped(at.used(), each)));
      }
    }
  }

  private boolean mayFollow(int step, BitSet done) {
    int predecessor = steps.get(step).predecessor();
    return !done.get(step)
        && (predecessor == NO_PREDECESSOR || done.get(predecessor) || returned.get(predecessor));
  }

  private static BitSet flipped(BitSet set, int index) {
    BitSet copy = (BitSet) set.clone();
    copy.flip(index);
    return copy;
  }
}
