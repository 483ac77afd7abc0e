package dev.balsa.watch;

import dev.balsa.mvcc.Event;
import dev.balsa.mvcc.KeyValue;
import java.util.List;

/**
 * A message to a stream: a response to a request, events, or progress. Immutable; may be read from
 * any thread.
 *
 * @param revision the revision of the response header; 0 in a cancellation by compaction, as in
 *     etcd
 * @param watchId the watcher's id; {@link #NO_WATCHER} for a rejected create request and for
 *     progress of the whole stream
 * @param created whether it is the response to a create request
 * @param canceled whether the watcher was canceled; with {@code created}, it was rejected
 * @param compactRevision the oldest revision left, if the watcher needed compacted history;
 *     otherwise 0
 * @param cancelReason why a create request was rejected or a watcher was denied; otherwise empty
 * @param fragment whether more messages with events of the same revisions follow
 * @param batch the events; empty in control and progress messages
 */
public record WatchMessage(
    long revision,
    long watchId,
    boolean created,
    boolean canceled,
    long compactRevision,
    String cancelReason,
    boolean fragment,
    EventBatch batch) {

  /** The id in messages that do not belong to a watcher. */
  public static final long NO_WATCHER = -1;

  /** The events in the order they happened. */
  public List<Event> events() {
    return batch.events();
  }

  /** Previous values, parallel to {@link #events}; null if they were not requested. */
  public List<KeyValue> prevKvs() {
    return batch.prevKvs();
  }

  /** Whether this is a progress message: all events up to {@link #revision} have been delivered. */
  public boolean isProgress() {
    return batch.isEmpty() && !created && !canceled;
  }

  static WatchMessage created(long revision, long watchId) {
    return new WatchMessage(revision, watchId, true, false, 0, "", false, EventBatch.EMPTY);
  }

  static WatchMessage refused(long revision, String reason) {
    return new WatchMessage(revision, NO_WATCHER, true, true, 0, reason, false, EventBatch.EMPTY);
  }

  static WatchMessage canceled(long revision, long watchId) {
    return canceled(revision, watchId, "");
  }

  static WatchMessage canceled(long revision, long watchId, String reason) {
    return new WatchMessage(revision, watchId, false, true, 0, reason, false, EventBatch.EMPTY);
  }

  static WatchMessage compacted(long watchId, long compactRevision) {
    return new WatchMessage(0, watchId, false, true, compactRevision, "", false, EventBatch.EMPTY);
  }

  static WatchMessage progress(long revision, long watchId) {
    return new WatchMessage(revision, watchId, false, false, 0, "", false, EventBatch.EMPTY);
  }

  static WatchMessage events(long revision, long watchId, boolean fragment, EventBatch batch) {
    return new WatchMessage(revision, watchId, false, false, 0, "", fragment, batch);
  }
}
