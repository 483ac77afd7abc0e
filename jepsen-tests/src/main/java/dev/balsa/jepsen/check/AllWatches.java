package dev.balsa.jepsen.check;

import dev.balsa.jepsen.history.RecordedEvent;
import dev.balsa.jepsen.history.RecordedMessage;
import dev.balsa.jepsen.history.RunHistory;
import dev.balsa.jepsen.history.StateReading;
import dev.balsa.jepsen.history.WatchStart;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Judges every watch against etcd's guarantees: ordered, unique, atomic, reliable, bookmarkable and
 * resumable (a watch that resumes another must receive everything from its start revision on, like
 * any other), and also filters and prev_kv. Reports the first violation of each watch, with the
 * preceding messages.
 */
final class AllWatches {

  private static final int MESSAGES_SHOWN = 4;

  private AllWatches() {}

  static List<Finding> check(RunHistory history, Timeline timeline, CheckOptions options) {
    Map<Integer, List<RecordedMessage>> byWatch = new TreeMap<>();
    for (RecordedMessage message : history.messages()) {
      byWatch.computeIfAbsent(message.watch(), any -> new ArrayList<>()).add(message);
    }
    long atRest = history.finals().stream().mapToLong(StateReading::revision).max().orElse(-1);
    Compactions compactions = new Compactions(history);
    Map<String, RecordedEvent> delivered = new HashMap<>();
    List<Finding> findings = new ArrayList<>();
    for (WatchStart watch : history.watches()) {
      WatchJudge judge = new WatchJudge(watch, timeline, compactions, delivered);
      List<RecordedMessage> messages = byWatch.getOrDefault(watch.watch(), List.of());
      Finding finding = judge(watch, judge, messages, atRest);
      if (finding != null && findings.size() < options.maxFindings()) {
        findings.add(finding);
      }
    }
    return findings;
  }

  private static Finding judge(
      WatchStart watch, WatchJudge judge, List<RecordedMessage> messages, long atRest) {
    Deque<Object> shown = new ArrayDeque<>();
    for (RecordedMessage message : messages) {
      if (shown.size() == MESSAGES_SHOWN) {
        shown.removeFirst();
      }
      shown.addLast(message);
      WatchJudge.Broken broken = judge.judge(message);
      if (broken != null) {
        return finding(watch, broken, shown);
      }
    }
    WatchJudge.Broken broken = atRest < 0 ? null : judge.atRest(atRest);
    return broken == null ? null : finding(watch, broken, shown);
  }

  private static Finding finding(WatchStart watch, WatchJudge.Broken broken, Deque<Object> shown) {
    shown.addFirst(watch);
    return Finding.of(Checker.WATCH, broken.promise(), broken.how(), shown.toArray());
  }
}
