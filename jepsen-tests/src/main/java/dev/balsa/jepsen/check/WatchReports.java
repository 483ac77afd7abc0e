package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.ByteText;
import dev.balsa.jepsen.history.KeyVersion;
import dev.balsa.jepsen.history.RecordedEvent;
import dev.balsa.jepsen.history.RecordedMessage;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.history.StateReading;
import dev.balsa.jepsen.history.WatchStart;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The changes that cannot have happened, because a watch would have reported them. */
final class WatchReports {

  /** All that one watch has reported; that is complete from revision {@code from} to {@code to}. */
  private static final class Report {
    final WatchStart watch;
    final Map<Long, Set<String>> keys = new HashMap<>();
    long from;
    long to;
    boolean isOpen;

    Report(WatchStart watch) {
      this.watch = watch;
      this.from = watch.startRevision();
    }

    void add(RecordedMessage message) {
      switch (message.kind()) {
        case CREATED -> {
          isOpen = true;
          from = from == 0 ? message.revision() + 1 : from;
        }
        case EVENTS -> {
          for (RecordedEvent event : message.events()) {
            keys.computeIfAbsent(event.revision(), any -> new HashSet<>()).add(event.kv().key());
            to = Math.max(to, message.fragment() ? event.revision() - 1 : event.revision());
          }
        }
        case PROGRESS -> to = Math.max(to, message.revision());
        case CANCELED, ENDED -> isOpen = false;
      }
    }

    boolean omits(KeyVersion change) {
      return ByteText.covers(watch.key(), watch.end(), change.key())
          && !(change.version() == 0 ? watch.noDelete() : watch.noPut())
          && !keys.getOrDefault(change.modRevision(), Set.of()).contains(change.key());
    }
  }

  private final Map<Integer, Report> byWatch = new HashMap<>();

  /** The reports that are complete for a revision; filled as the search reaches it. */
  private final Map<Long, List<Report>> byRevision = new HashMap<>();

  WatchReports(RunHistory history) {
    history.watches().forEach(watch -> byWatch.put(watch.watch(), new Report(watch)));
    for (RecordedMessage message : history.messages()) {
      Report report = byWatch.get(message.watch());
      if (report != null) {
        report.add(message);
      }
    }
    long atRest = history.finals().stream().mapToLong(StateReading::revision).max().orElse(0);
    byWatch.values().stream()
        .filter(report -> report.isOpen)
        .forEach(report -> report.to = Math.max(report.to, atRest));
  }

  /** Whether a watch has passed the revision of this change without reporting it. */
  boolean omit(KeyVersion change) {
    return byRevision.computeIfAbsent(change.modRevision(), this::completeFor).stream()
        .anyMatch(report -> report.omits(change));
  }

  private List<Report> completeFor(long revision) {
    return byWatch.values().stream()
        .filter(report -> report.from <= revision && revision <= report.to)
        .toList();
  }
}
