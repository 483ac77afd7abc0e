package dev.balsa.client.recipes;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Kv;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A search for the first task of a group: the one whose key was created first.
 *
 * <p>A server could sort by that only by reading the whole group, and a key cannot contain its own
 * revision. So it contains a <i>stamp</i>: the newest revision that its client had seen, which is
 * lower. No key with a stamp of R or more was created at or before R. The search therefore ends at
 * the first stamp that reaches the best revision so far, and reads only as many keys as additions
 * were under way at once.
 *
 * <p>A mirror, or a restore that lowers the revision, can leave stamps of another history. While
 * one is ahead of the store, the search reads the whole group.
 *
 * <p>Its pages need not be of one revision. An older task would be in any of them, and the
 * transaction that removes the task that it finds leaves a marker for the next.
 */
final class GroupHead {

  private static final int FIRST_PAGE = 4;
  private static final int MAX_PAGE = 1_024;

  private final Kv kv;
  private final PendingRequests requests;
  private final Bytes prefix;
  private final Consumer<Optional<KeyValue>> onFound;
  private KeyValue best;
  private boolean readsAll;

  private GroupHead(
      Kv kv, PendingRequests requests, Bytes prefix, Consumer<Optional<KeyValue>> onFound) {
    this.kv = kv;
    this.requests = requests;
    this.prefix = prefix;
    this.onFound = onFound;
  }

  static void find(
      BalsaClient client,
      PendingRequests requests,
      String group,
      Consumer<Optional<KeyValue>> onFound) {
    GroupHead search = new GroupHead(client.kv(), requests, Bytes.of(group), onFound);
    Get first = Get.prefix(group).limit(FIRST_PAGE);
    requests.repeat(
        () -> client.kv().get(first),
        page -> {
          if (page.more()) {
            search.checkStamps(page);
          } else {
            search.examine(page, FIRST_PAGE);
          }
        });
  }

  private void checkStamps(GetResult first) {
    KeyRange newest = KeyRange.between(stamp(first.revision()), prefix.afterPrefix());
    requests.repeat(
        () -> kv.get(Get.range(newest).createdWithin(1, first.revision()).keysOnly().limit(1)),
        found -> {
          readsAll = found.first().isPresent();
          examine(first, FIRST_PAGE);
        });
  }

  private Bytes stamp(long revision) {
    return prefix.plus(TaskKeys.hex(revision));
  }

  private void read(Bytes from, Bytes to, int limit) {
    Get page = Get.range(KeyRange.between(from, to)).limit(limit);
    requests.repeat(() -> kv.get(page), found -> examine(found, limit));
  }

  /** Of the tasks of one revision, the one with the lowest key was added first. */
  private void examine(GetResult page, int limit) {
    for (KeyValue each : page.kvs()) {
      if (best == null || each.createRevision() < best.createRevision()) {
        best = each;
      }
    }
    if (page.more()) {
      Bytes next = page.kvs().getLast().key().plus("\0");
      Bytes bound = readsAll ? prefix.afterPrefix() : stamp(best.createRevision());
      if (next.compareTo(bound) < 0) {
        read(next, bound, Math.min(16 * limit, MAX_PAGE));
        return;
      }
    }
    onFound.accept(Optional.ofNullable(best));
  }
}
