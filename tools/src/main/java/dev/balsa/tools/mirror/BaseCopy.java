package dev.balsa.tools.mirror;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Copies all keys of one revision, page by page in key order, and deletes other keys at the
 * destination. There are none the first time; later they are keys whose deletion at the source the
 * mirror has missed.
 */
record BaseCopy(
    BalsaClient source,
    Destination destination,
    MirrorConfig config,
    RetryPolicy retry,
    MirrorWatcher watcher) {

  /**
   * Resumes at the position and runs until everything is copied or the mirror is stopped.
   *
   * @return false if it is stopped
   * @throws CompactedException if the source has compacted the revision
   */
  boolean run() {
    boolean more = true;
    while (more && !watcher.isStopped()) {
      MirrorPosition at = destination.position();
      Get page =
          Get.range(config.sourceBehind(at.copied()))
              .atRevision(at.revision())
              .limit(config.maxTxnOps() - 1);
      GetResult found = retry.call("the source", () -> source.kv().get(page));
      more = found.more();
      long left = found.count();
      for (List<KeyValue> chunk : chunks(found.kvs())) {
        copy(chunk);
        left -= chunk.size();
        reportProgress(left);
      }
    }
    if (more) {
      return false;
    }
    MirrorPosition at = destination.position();
    delete(config.targetBetween(at.copied(), Bytes.EMPTY), Set.of());
    destination.write(List.of(), MirrorPosition.following(at.clusterId(), at.revision(), 0));
    reportProgress(0);
    return true;
  }

  /** Splits a page into chunks that fit into a transaction. */
  private static List<List<KeyValue>> chunks(List<KeyValue> page) {
    List<List<KeyValue>> chunks = new ArrayList<>();
    List<KeyValue> chunk = new ArrayList<>();
    long bytes = 0;
    for (KeyValue kv : page) {
      long size = (long) kv.key().size() + kv.value().size();
      if (bytes + size > MirrorConfig.MAX_TXN_BYTES && !chunk.isEmpty()) {
        chunks.add(chunk);
        chunk = new ArrayList<>();
        bytes = 0;
      }
      bytes += size;
      chunk.add(kv);
    }
    if (!chunk.isEmpty()) {
      chunks.add(chunk);
    }
    return chunks;
  }

  private void copy(List<KeyValue> chunk) {
    MirrorPosition at = destination.position();
    Bytes last = chunk.get(chunk.size() - 1).key();
    Set<Bytes> wanted = new HashSet<>();
    List<Op> puts = new ArrayList<>();
    for (KeyValue kv : chunk) {
      if (config.includes(kv.key()) && config.copies(kv)) {
        wanted.add(config.destination(kv.key()));
        puts.add(Put.of(config.destination(kv.key()), kv.value()));
      }
    }
    delete(config.targetBetween(at.copied(), last), wanted);
    destination.write(puts, MirrorPosition.copying(at.clusterId(), at.revision(), last));
  }

  /** Deletes the keys of a destination range, except the wanted ones. */
  private void delete(KeyRange range, Set<Bytes> wanted) {
    int step = config.maxTxnOps() - 1;
    Bytes from = range.key();
    boolean more = true;
    while (more) {
      GetResult found = destination.keys(KeyRange.between(from, range.end()), step);
      List<Op> deletions = new ArrayList<>();
      for (KeyValue kv : found.kvs()) {
        from = kv.key().plus("\0");
        if (!wanted.contains(kv.key()) && !kv.key().startsWith(MirrorConfig.POSITIONS)) {
          deletions.add(Delete.key(kv.key()));
        }
      }
      if (!deletions.isEmpty()) {
        destination.write(deletions, destination.position().onceMore());
      }
      more = found.more();
    }
  }

  private void reportProgress(long left) {
    watcher.progress(
        new MirrorWatcher.Progress(
            "copying", destination.changes(), destination.position().revision(), left));
  }
}
