package dev.balsa.jepsen.requests;

import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster of a round.
 *
 * @param checkout a built checkout, whose server and tools are tested
 * @param factor the size of the store's values, in heaps
 */
record Setup(Path checkout, int members, int heapMiB, double factor, Set<Feature> features) {
  enum Feature {
    EMBEDDED,
    JOIN,
    TLS,
    USERS,
    BACKUPS,
    AUDIT,
    /**
     * The keys nearly fill the share, and a host holds the heap that its member leaves. Never
     * drawn.
     */
    CROWDED
  }

  /** The features of a round: each even round has those that the next one lacks. */
  static Set<Feature> featuresOf(long seed) {
    Dice dice = new Dice(seed / 2);
    Set<Feature> features = EnumSet.noneOf(Feature.class);
    Stream.of(Feature.values())
        .filter(feature -> feature != Feature.CROWDED && dice.oneIn(2) == (seed % 2 == 0))
        .forEach(features::add);
    return features;
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }

  long heapBytes() {
    return (long) heapMiB << 20;
  }

  long storeBytes() {
    return (long) (heapBytes() * factor);
  }

  /** The options that select it. */
  @Override
  public String toString() {
    String names = features.stream().map(Feature::name).collect(Collectors.joining(","));
    return "--members %d --heap %d --factor %s --features %s"
        .formatted(
            members, heapMiB, factor, names.isEmpty() ? "none" : names.toLowerCase(Locale.ROOT));
  }
}
