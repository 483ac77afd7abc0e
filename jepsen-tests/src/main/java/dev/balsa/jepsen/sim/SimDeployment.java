package dev.balsa.jepsen.sim;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The features of a cluster and the mistakes of its operator. They have random sources of their
 * own, so that a seed has the same settings and kinds of faults with and without them.
 */
record SimDeployment(Set<SimFeature> features, Set<SimMistake> mistakes) {

  static final SimDeployment PLAIN = new SimDeployment(Set.of(), Set.of());

  SimDeployment {
    features = Set.copyOf(features);
    mistakes = Set.copyOf(mistakes);
  }

  /** Selects each feature and each mistake with a probability of one third. */
  static SimDeployment draw(long seed) {
    return new SimDeployment(some(SimFeature.values(), seed), some(SimMistake.values(), seed));
  }

  private static <T> Set<T> some(T[] all, long seed) {
    return Arrays.stream(all)
        .filter(each -> SimRandom.of(seed, "uses " + each).oneIn(3))
        .collect(Collectors.toSet());
  }

  /** In the form of the options of {@code sim}. */
  @Override
  public String toString() {
    return "--features " + names(features) + " --mistakes " + names(mistakes);
  }

  private static String names(Set<?> some) {
    return some.isEmpty()
        ? "none"
        : some.stream().map(Object::toString).sorted().collect(Collectors.joining(","));
  }
}
