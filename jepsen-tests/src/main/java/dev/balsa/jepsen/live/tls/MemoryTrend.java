package dev.balsa.jepsen.live.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/**
 * Checks whether a series of samples is flat after the warm-up.
 *
 * @param flat the result
 * @param lines the explanation
 */
public record MemoryTrend(boolean flat, List<String> lines) {

  /** The allowed growth from the middle to the last third. */
  private static final double MAX_GROWTH = 0.05;

  /** The growth in MiB, files or threads that is always allowed. */
  private static final long SPARE = 8;

  private static final double SECONDS_PER_HOUR = 3600;

  /** Judges samples in chronological order; fewer than six are not enough. */
  public static MemoryTrend of(List<MemorySample> samples) {
    if (samples.size() < 6) {
      return new MemoryTrend(
          false, List.of("the run is too short for a trend: at least five minutes are needed"));
    }
    List<String> lines = new ArrayList<>();
    lines.add(MemorySample.HEADINGS);
    lines.add(samples.get(0).row() + "  start");
    lines.add(samples.get(samples.size() / 2).row() + "  middle");
    lines.add(samples.get(samples.size() - 1).row() + "  end");
    boolean flat = isFlat("RSS in MiB", each -> each.rssBytes() >> 20, samples, lines);
    flat &= isFlat("old generation in MiB", each -> each.oldBytes() >> 20, samples, lines);
    flat &= isFlat("open files", MemorySample::files, samples, lines);
    flat &= isFlat("threads", MemorySample::threads, samples, lines);
    lines.add(flat ? "flat" : "NOT FLAT");
    return new MemoryTrend(flat, lines);
  }

  /** Whether the last third is at the level of the middle third. */
  private static boolean isFlat(
      String what,
      ToLongFunction<MemorySample> figure,
      List<MemorySample> samples,
      List<String> lines) {
    int third = samples.size() / 3;
    long before = median(figure, samples.subList(third, samples.size() - third));
    long after = median(figure, samples.subList(samples.size() - third, samples.size()));
    lines.add(
        "%s: median %d in the middle third, %d in the last; %+.1f an hour"
            .formatted(
                what,
                before,
                after,
                slope(figure, samples.subList(third, samples.size())) * SECONDS_PER_HOUR));
    return after <= before * (1 + MAX_GROWTH) + SPARE;
  }

  private static long median(ToLongFunction<MemorySample> figure, List<MemorySample> samples) {
    return samples.stream()
        .mapToLong(figure)
        .sorted()
        .skip(samples.size() / 2)
        .findFirst()
        .orElse(0);
  }

  /** The slope per second, by least squares. */
  private static double slope(ToLongFunction<MemorySample> figure, List<MemorySample> samples) {
    double meanX = samples.stream().mapToLong(MemorySample::seconds).average().orElse(0);
    double meanY = samples.stream().mapToLong(figure).average().orElse(0);
    double together = 0;
    double square = 0;
    for (MemorySample sample : samples) {
      double x = sample.seconds() - meanX;
      together += x * (figure.applyAsLong(sample) - meanY);
      square += x * x;
    }
    return square == 0 ? 0 : together / square;
  }
}
