package dev.balsa.tools.mirror;

import dev.balsa.client.Bytes;
import dev.balsa.client.Delete;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.WatchEvent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Consecutive changes for one transaction: of one revision, or of several pending ones as long as
 * no key occurs twice. A revision is only split if it is too large for a transaction.
 *
 * @param events all pending events, in order; revisions are complete
 * @param end the index after the chunk's last event
 * @param operations the chunk's operations at the destination
 */
record EventChunk(List<WatchEvent> events, int end, List<Op> operations) {

  /** The chunk that starts at an index; null after the last event. */
  static EventChunk from(List<WatchEvent> events, int begin, MirrorConfig config) {
    if (begin >= events.size()) {
      return null;
    }
    int end = begin;
    int boundary = begin;
    Set<Bytes> keys = new HashSet<>();
    long bytes = 0;
    while (end < events.size()) {
      WatchEvent event = events.get(end);
      bytes += (long) event.kv().key().size() + event.kv().value().size();
      boolean fits =
          keys.add(event.kv().key())
              && keys.size() < config.maxTxnOps()
              && (bytes <= MirrorConfig.MAX_TXN_BYTES || end == begin);
      boolean alone = boundary > begin && !config.combines();
      if (!fits || alone) {
        break;
      }
      end++;
      if (end == events.size() || events.get(end).revision() != event.revision()) {
        boundary = end;
      }
    }
    int cut = boundary > begin ? boundary : end;
    return new EventChunk(events, cut, operations(events.subList(begin, cut), config));
  }

  private static List<Op> operations(List<WatchEvent> events, MirrorConfig config) {
    List<Op> operations = new ArrayList<>();
    for (WatchEvent event : events) {
      if (config.includes(event.kv().key())) {
        Bytes key = config.destination(event.kv().key());
        // A key that is skipped may have a copy from before it got its lease.
        operations.add(
            event.isPut() && config.copies(event.kv())
                ? Put.of(key, event.kv().value())
                : Delete.key(key));
      }
    }
    return operations;
  }

  private boolean isComplete() {
    return end == events.size() || events.get(end).revision() != events.get(end - 1).revision();
  }

  /** The last revision that is complete after the chunk; {@code before} if none is. */
  long revision(long before) {
    if (isComplete()) {
      return events.get(end - 1).revision();
    }
    int done = (int) doneOfNext();
    return end > done ? events.get(end - done - 1).revision() : before;
  }

  /** The number of applied changes of the next, incomplete revision. */
  long doneOfNext() {
    if (isComplete()) {
      return 0;
    }
    int count = 0;
    while (count < end && events.get(end - count - 1).revision() == events.get(end).revision()) {
      count++;
    }
    return count;
  }
}
