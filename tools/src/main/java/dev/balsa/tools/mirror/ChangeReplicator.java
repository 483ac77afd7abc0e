package dev.balsa.tools.mirror;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Op;
import dev.balsa.client.Txn;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchIterator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Applies the source's changes in order, those of one revision together. */
record ChangeReplicator(
    BalsaClient source,
    Destination destination,
    MirrorConfig config,
    RetryPolicy retry,
    MirrorWatcher watcher) {

  private static final Duration POLL_TIMEOUT = Duration.ofMillis(200);

  /**
   * Resumes at the position and runs until the mirror is stopped.
   *
   * @throws CompactedException if the source has compacted the next changes
   */
  void run() {
    Watch watch = Watch.range(config.source()).fromRevision(destination.position().revision() + 1);
    try (WatchIterator changes = source.watches().iterate(watch.withProgress())) {
      while (!watcher.isStopped()) {
        Optional<WatchBatch> batch = changes.poll(POLL_TIMEOUT);
        if (batch.isPresent()) {
          repeat(batch.get());
        } else if (config.untilEqual() && isEqual()) {
          reportProgress(destination.position().revision());
          return;
        }
        long seen = Math.max(changes.watcher().nextRevision() - 1, 0);
        long known = batch.isPresent() ? 0 : seen;
        reportProgress(Math.max(destination.position().revision(), known));
      }
    }
  }

  private void reportProgress(long revision) {
    watcher.progress(new MirrorWatcher.Progress("following", destination.changes(), revision, 0));
  }

  private void repeat(WatchBatch batch) {
    MirrorPosition at = destination.position();
    List<WatchEvent> events =
        batch.events().stream().filter(event -> event.revision() > at.revision()).toList();
    // The first revision may be partly applied already: its first changes, in the same order.
    int begin = (int) Math.min(at.done(), events.size());
    for (EventChunk chunk = EventChunk.from(events, begin, config);
        chunk != null;
        chunk = EventChunk.from(events, chunk.end(), config)) {
      MirrorPosition next =
          MirrorPosition.following(
              at.clusterId(), chunk.revision(at.revision()), chunk.doneOfNext());
      destination.write(chunk.operations(), next);
    }
  }

  /**
   * Whether the destination equals the source's current state: no key was put since the position,
   * and none was deleted, because the destination would then have more keys.
   */
  private boolean isEqual() {
    long revision = destination.position().revision();
    Get changed = Get.range(config.source()).modifiedWithin(revision + 1, 0).keysOnly().limit(1);
    Txn noLeases = Txn.when(Compare.lease(config.source()).equalTo(0));
    boolean copiesAll =
        config.expiringKeys() == ExpiringKeys.permanent
            || retry.call("the source", () -> source.kv().commit(noLeases)).succeeded();
    GetResult now = retry.call("the source", () -> source.kv().get(changed));
    if (!now.kvs().isEmpty()) {
      return false;
    }
    long skipped = copiesAll ? 0 : removeSkipped(now.header().revision());
    return now.count() - positions() - skipped == destination.count();
  }

  /** Counts the skipped keys of a revision, and deletes the copies that an earlier run has made. */
  private long removeSkipped(long revision) {
    long count = 0;
    Bytes last = Bytes.EMPTY;
    GetResult page;
    do {
      Get next =
          Get.range(config.sourceBehind(last)).atRevision(revision).limit(config.maxTxnOps() - 1);
      page = retry.call("the source", () -> source.kv().get(next));
      List<Op> deletions = new ArrayList<>();
      for (KeyValue kv : page.kvs()) {
        last = kv.key();
        if (config.includes(last) && !config.copies(kv)) {
          deletions.add(Delete.key(config.destination(last)));
        }
      }
      if (!deletions.isEmpty()) {
        destination.write(deletions, destination.position());
      }
      count += deletions.size();
    } while (page.more());
    return count;
  }

  /** The number of other mirrors' positions among the keys. */
  private long positions() {
    KeyRange positions = KeyRange.prefix(MirrorConfig.POSITIONS);
    if (!config.source().contains(positions.key())) {
      return 0;
    }
    Get count = Get.range(positions).countOnly();
    return retry.call("the source", () -> source.kv().get(count)).count();
  }
}
