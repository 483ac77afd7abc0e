package dev.balsa.jepsen.history;

import dev.balsa.api.WatchResponse;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Records the messages of a watch in order of arrival. Not thread-safe.
 *
 * <p>A progress notification for a whole stream (watch ID -1 in the protocol) is recorded for each
 * watch of the stream.
 */
public final class WatchLog {

  private final HistoryRecorder recorder;
  private final WatchStart start;
  private final Queue<RecordedMessage> messages = new ConcurrentLinkedQueue<>();

  WatchLog(HistoryRecorder recorder, WatchStart start) {
    this.recorder = recorder;
    this.start = start;
  }

  /** The number of the watch in the history, which a resuming watch refers to. */
  public int number() {
    return start.watch();
  }

  public void onResponse(WatchResponse message) {
    long revision = message.getHeader().getRevision();
    if (message.getCreated()) {
      add(RecordedMessage.Kind.CREATED, revision, 0, "", false, List.of());
    }
    if (message.getCanceled()) {
      long compacted = message.getCompactRevision();
      String reason = message.getCancelReason();
      add(RecordedMessage.Kind.CANCELED, revision, compacted, reason, false, List.of());
    } else if (message.getEventsCount() > 0) {
      List<RecordedEvent> events =
          message.getEventsList().stream().map(ApiResponseConverter::event).toList();
      add(RecordedMessage.Kind.EVENTS, revision, 0, "", message.getFragment(), events);
    } else if (!message.getCreated()) {
      add(RecordedMessage.Kind.PROGRESS, revision, 0, "", false, List.of());
    }
  }

  /** Records that the stream broke, or that the client closed it. */
  public void ended(String reason) {
    add(RecordedMessage.Kind.ENDED, 0, 0, reason, false, List.of());
  }

  private void add(
      RecordedMessage.Kind kind,
      long revision,
      long compactRevision,
      String reason,
      boolean fragment,
      List<RecordedEvent> events) {
    recorder.count();
    messages.add(
        new RecordedMessage(
            start.watch(),
            recorder.stamp(),
            kind,
            revision,
            compactRevision,
            reason,
            fragment,
            events));
  }

  WatchStart start() {
    return start;
  }

  List<RecordedMessage> messages() {
    return List.copyOf(messages);
  }
}
