package dev.balsa.jepsen.live.client;

import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.RunHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/**
 * Collects what the clients of a run saw: the history for the checkers, violations that are noticed
 * immediately, and shared counters. Thread-safe.
 */
public final class Journal {
  private static final int MAX_VIOLATIONS = 20;

  private final HistoryRecorder recorder = new HistoryRecorder(System::nanoTime);
  private final ConcurrentLinkedQueue<String> violations = new ConcurrentLinkedQueue<>();
  private final ConcurrentLinkedQueue<Long> acknowledgedAt = new ConcurrentLinkedQueue<>();
  private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();
  private final LongAdder acknowledgedWrites = new LongAdder();
  private final LongAdder answeredReads = new LongAdder();

  public HistoryRecorder recorder() {
    return recorder;
  }

  void wrote() {
    acknowledgedWrites.increment();
    acknowledgedAt.add(System.nanoTime());
  }

  void read() {
    answeredReads.increment();
  }

  void failed(String error) {
    errors.computeIfAbsent(error, name -> new LongAdder()).increment();
  }

  /** Reports a violation; repetitions are ignored. */
  public void violation(String what) {
    if (violations.size() < MAX_VIOLATIONS && !violations.contains(what)) {
      violations.add(what);
    }
  }

  /** The violations that were noticed during the run. */
  public List<String> violations() {
    return List.copyOf(violations);
  }

  public long acknowledgedWrites() {
    return acknowledgedWrites.sum();
  }

  public long answeredReads() {
    return answeredReads.sum();
  }

  /**
   * The number of requests so far that failed because of a member; the clients' own deadlines do
   * not count.
   */
  public long failures() {
    return errors.entrySet().stream()
        .filter(error -> AllowedErrors.isFailure(error.getKey()))
        .mapToLong(error -> error.getValue().sum())
        .sum();
  }

  public Map<String, Long> errors() {
    Map<String, Long> counted = new TreeMap<>();
    errors.forEach((name, times) -> counted.put(name, times.sum()));
    return counted;
  }

  /** The times of acknowledged writes, ascending, from {@link System#nanoTime}. */
  public List<Long> acknowledgedAt() {
    List<Long> times = new ArrayList<>(acknowledgedAt);
    times.sort(null);
    return times;
  }

  public RunHistory history() {
    return recorder.history();
  }
}
