package dev.balsa.client.recipes;

import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.CompactedException;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.Header;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchEvent;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.client.env.Recovery;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A job's keys as one instance knows them, and its requests, of which one is under way at a time.
 * Each request also reads all keys, and a watch reports what happens in between. The instance acts
 * on this view alone, so a request with an unknown outcome needs no more than another read. Used
 * only by the thread of the {@link JobHost}, and never blocks it.
 */
final class JobView implements AutoCloseable {

  private final BalsaClient client;
  private final JobKeys keys;
  private final Lease lease;
  private final Runnable changed;

  private CompletableFuture<TxnResult> request;

  /** Null if the request only reads. */
  private Runnable onApplied;

  /** Null if the keys must be read. */
  private JobSnapshot snapshot;

  private Header header;
  private Changes changes;

  /**
   * @param changed called by any thread when {@link #update} has something to do
   */
  JobView(BalsaClient client, JobKeys keys, Lease lease, Runnable changed) {
    this.lease = lease;
    this.client = client;
    this.keys = keys;
    this.changed = changed;
  }

  private final class Changes implements WatchListener {
    private final Queue<WatchBatch> batches = new ConcurrentLinkedQueue<>();
    private volatile RuntimeException end;
    private Watcher watcher;

    @Override
    public void onBatch(WatchBatch batch) {
      Recovery.run(batches::add, batch);
      changed.run();
    }

    @Override
    public void onEnd(RuntimeException reason) {
      end = reason;
      changed.run();
    }
  }

  /** Returns the keys; null while a request is under way. Throws if one has failed. */
  JobSnapshot update() {
    if (request != null && request.isDone()) {
      takeResponse();
    }
    if (request == null && snapshot != null) {
      takeChanges();
    }
    if (request == null && snapshot == null) {
      send(Txn.of(Get.prefix(keys.prefix())), null);
    }
    return snapshot;
  }

  private void takeResponse() {
    CompletableFuture<TxnResult> done = request;
    request = null;
    TxnResult result = resultOf(done);
    GetResult read = result.get(result.results().size() - 1);
    header = result.header();
    if (onApplied != null && result.txn(0).succeeded()) {
      onApplied.run();
    }
    if (changes == null) {
      Changes fresh = new Changes();
      Watch watch = Watch.prefix(keys.prefix()).fromRevision(header.revision() + 1);
      fresh.watcher = client.watches().listen(watch, fresh);
      changes = fresh;
    }
    snapshot = new JobSnapshot(keys, read.kvs());
  }

  /** The client would learn of a revoked lease only at its next renewal. */
  private TxnResult resultOf(CompletableFuture<TxnResult> done) {
    try {
      return done.join();
    } catch (CompletionException e) {
      if (ServerError.LEASE_NOT_FOUND.is(e.getCause())) {
        lease.detach();
      }
      throw e;
    }
  }

  private void takeChanges() {
    RuntimeException end = changes.end;
    if (end != null) {
      changes = null;
      snapshot = null;
      if (!(end instanceof CompactedException)) {
        throw end;
      }
    } else if (!changes.batches.isEmpty()) {
      Map<Bytes, KeyValue> content = new LinkedHashMap<>();
      snapshot.all().forEach(kv -> content.put(kv.key(), kv));
      snapshot = null; // stays so if there is no memory for the rest
      for (WatchBatch batch; (batch = changes.batches.poll()) != null; ) {
        for (WatchEvent event : batch.events()) {
          if (event.kv().modRevision() > header.revision()) {
            content.compute(event.kv().key(), (key, old) -> event.isPut() ? event.kv() : null);
          }
        }
      }
      snapshot = new JobSnapshot(keys, content.values());
    }
  }

  /** The header of the last response. */
  Header header() {
    return header;
  }

  /** Makes the next {@link #update} read the keys. */
  void invalidate() {
    snapshot = null;
  }

  /**
   * Sends a change that does no harm if it is repeated or arrives late.
   *
   * @param onApplied run by {@link #update} if the response says that the conditions were true
   */
  void write(Txn change, Runnable onApplied) {
    send(Txn.of(change, Get.prefix(keys.prefix())).idempotent(), onApplied);
  }

  /** Sends a change once, so that no copy of it is under way after a response. */
  void writeOnce(Txn change, Runnable onApplied) {
    send(Txn.of(change, Get.prefix(keys.prefix())), onApplied);
  }

  private void send(Txn txn, Runnable then) {
    snapshot = null;
    onApplied = then;
    request = client.kv().commit(txn);
    Recovery.whenDone(request, (result, failure) -> changed.run(), thrown -> changed.run());
  }

  @Override
  public void close() {
    if (changes != null) {
      changes.watcher.close();
    }
  }
}
