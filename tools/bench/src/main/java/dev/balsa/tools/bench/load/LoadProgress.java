package dev.balsa.tools.bench.load;

/** Receives the progress of a load about once per second. */
@FunctionalInterface
public interface LoadProgress {
  LoadProgress SILENT = (phase, secondsLeft, perSecond) -> {};

  /**
   * Reports a running load.
   *
   * @param phase warm-up, measuring or the like
   * @param secondsLeft until its end; negative if it ends by count
   * @param perSecond successes per second since the last report
   */
  void report(String phase, double secondsLeft, double perSecond);
}
