package dev.balsa.jepsen.sim;

import java.util.Arrays;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The features of a cluster and the mistakes of its operator. They have random sources of their
 * own, so that a seed has the same settings and kinds of faults with and without them.
 *
 * @param voters the number of founders of a cluster that an operator manages; 0 for three or five
 * @param resizes whether the run is a {@link Resizing}
 */
record SimDeployment(
    Set<SimFeature> features,
    Set<SimMistake> mistakes,
    boolean selfManaging,
    int voters,
    boolean resizes) {

  static final SimDeployment PLAIN = new SimDeployment(Set.of(), Set.of());
  static final SimDeployment RESIZING = new SimDeployment(Set.of(), Set.of(), true, 0, true);

  SimDeployment {
    features = Set.copyOf(features);
    mistakes = Set.copyOf(mistakes);
  }

  SimDeployment(
      Set<SimFeature> features, Set<SimMistake> mistakes, boolean selfManaging, int voters) {
    this(features, mistakes, selfManaging, voters, false);
  }

  SimDeployment(Set<SimFeature> features, Set<SimMistake> mistakes, boolean selfManaging) {
    this(features, mistakes, selfManaging, 0);
  }

  /** A cluster that an operator manages. */
  SimDeployment(Set<SimFeature> features, Set<SimMistake> mistakes) {
    this(features, mistakes, false);
  }

  /** A cluster with {@code --balsa-join}; features are rare, because they make a seed slow. */
  static SimDeployment drawSelfManaging(long seed) {
    SimFeature[] possible =
        EnumSet.complementOf(EnumSet.of(SimFeature.FROM_ETCD)).toArray(SimFeature[]::new);
    return new SimDeployment(some(possible, seed, 16), Set.of(), true);
  }

  /**
   * Selects each feature and each mistake with a probability of one third. One cluster in four has
   * one or two voters.
   */
  static SimDeployment draw(long seed) {
    SimRandom random = SimRandom.of(seed, "voters");
    int voters = random.oneIn(4) ? (int) random.between(1, 2) : 0;
    return new SimDeployment(
        some(SimFeature.values(), seed, 3), some(SimMistake.values(), seed, 3), false, voters);
  }

  private static <T> Set<T> some(T[] all, long seed, int oneIn) {
    return Arrays.stream(all)
        .filter(each -> SimRandom.of(seed, "uses " + each).oneIn(oneIn))
        .collect(Collectors.toSet());
  }

  /** In the form of the options of {@code sim}. */
  @Override
  public String toString() {
    return resizes
        ? "--resizing"
        : "--features "
            + names(features)
            + (selfManaging ? " --self-managing" : " --mistakes " + names(mistakes))
            + (voters == 0 ? "" : " --voters " + voters);
  }

  private static String names(Set<?> some) {
    return some.isEmpty()
        ? "none"
        : some.stream().map(Object::toString).sorted().collect(Collectors.joining(","));
  }
}
