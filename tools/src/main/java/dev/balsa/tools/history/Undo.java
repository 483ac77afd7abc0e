package dev.balsa.tools.history;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Get;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/**
 * Restores keys to an earlier state. It works in batches; each is a transaction that only succeeds
 * if none of its keys was written since the comparison. A key with a concurrent write stays as it
 * is, and the rest of the batch is retried without it.
 *
 * <p>The operation is idempotent and can be resumed after an interruption, because restored keys no
 * longer differ.
 */
public final class Undo {

  /** Maximum size of keys and values in a transaction; servers accept 1.5 MiB. */
  private static final long MAX_BYTES = 1 << 20;

  /** Gives up after this many refusals without any success. */
  private static final int MAX_REFUSALS = 256;

  private final BalsaClient client;
  private final int maxTxnOps;
  private final boolean withoutLeases;
  private final BiConsumer<Bytes, String> onSkipped;
  private final Map<Difference.Kind, Long> done = new EnumMap<>(Difference.Kind.class);
  private final List<Difference> piece = new ArrayList<>();
  private long pieceBytes;

  /** Whether a lease exists; null until a key with a lease is found. */
  private LongPredicate leases;

  private long refused;

  /**
   * @param maxTxnOps the server's limit of operations in a transaction
   * @param withoutLeases whether to restore a key without its lease if that no longer exists
   * @param onSkipped receives every key that is not restored, and the reason
   */
  public Undo(
      BalsaClient client,
      int maxTxnOps,
      boolean withoutLeases,
      BiConsumer<Bytes, String> onSkipped) {
    this.client = client;
    this.maxTxnOps = maxTxnOps;
    this.withoutLeases = withoutLeases;
    this.onSkipped = onSkipped;
  }

  /** Whether a key differs in more than a lease that no longer exists. */
  public boolean isNeeded(Difference difference) {
    return !new Difference(difference.key(), wanted(difference), difference.after()).isNone();
  }

  /** The reason why a key cannot be restored; empty if it can. */
  public Optional<String> obstacle(Difference difference) {
    long lease = difference.before() == null ? 0 : difference.before().lease();
    return withoutLeases || exists(lease)
        ? Optional.empty()
        : Optional.of("its lease " + Long.toHexString(lease) + " is gone");
  }

  private boolean exists(long lease) {
    if (lease == 0) {
      return true;
    }
    if (leases == null) {
      leases = existingLeases();
    }
    return leases.test(lease);
  }

  /** The list takes one request, but needs permission to read the keys of all leases. */
  private LongPredicate existingLeases() {
    try {
      return new HashSet<>(client.leases().list().await())::contains;
    } catch (NotAllowedException e) {
      Map<Long, Boolean> known = new HashMap<>();
      return lease -> known.computeIfAbsent(lease, this::lookUp);
    }
  }

  private boolean lookUp(long lease) {
    try {
      return client.leases().info(lease).await().exists();
    } catch (NotAllowedException e) {
      return true; // it has a key that the user may not read
    }
  }

  /** Adds a difference between an earlier revision and now to the next batch. */
  public void add(Difference difference) {
    if (!isNeeded(difference)) {
      return;
    }
    Optional<String> obstacle = obstacle(difference);
    if (obstacle.isPresent()) {
      onSkipped.accept(difference.key(), obstacle.get());
      return;
    }
    long bytes = difference.key().size() * 3L;
    bytes += difference.before() == null ? 0 : difference.before().value().size();
    if (piece.size() == maxTxnOps || (pieceBytes + bytes > MAX_BYTES && !piece.isEmpty())) {
      flush();
    }
    piece.add(difference);
    pieceBytes += bytes;
  }

  /** Reverts all added differences that are still pending. */
  public void flush() {
    List<Difference> all = List.copyOf(piece);
    piece.clear();
    pieceBytes = 0;
    if (!all.isEmpty()) {
      undo(all);
    }
  }

  /** The number of reverted differences of a kind. */
  public long done(Difference.Kind kind) {
    return done.getOrDefault(kind, 0L);
  }

  private void undo(List<Difference> some) {
    List<Difference> left = some;
    try {
      while (!left.isEmpty()) {
        left = commit(left);
      }
    } catch (InvalidRequestException | NotAllowedException e) {
      if (left.size() > 1) { // a single key may be the cause
        undo(left.subList(0, left.size() / 2));
        undo(left.subList(left.size() / 2, left.size()));
        return;
      }
      if (++refused >= MAX_REFUSALS && done.isEmpty()) {
        throw e;
      }
      onSkipped.accept(left.get(0).key(), e.getMessage());
    }
  }

  /**
   * Reverts all or none; returns the differences to retry, without those with a concurrent write.
   */
  private List<Difference> commit(List<Difference> some) {
    Txn txn = Txn.when();
    List<Op> changes = new ArrayList<>();
    List<Op> reads = new ArrayList<>();
    for (Difference each : some) {
      KeyValue now = each.after();
      txn =
          txn.and(
              now == null
                  ? Compare.createRevision(KeyRange.key(each.key())).equalTo(0)
                  : Compare.modRevision(KeyRange.key(each.key())).equalTo(now.modRevision()));
      changes.add(back(each));
      reads.add(Get.key(each.key()));
    }
    // If the transaction is sent twice, the second one finds the keys already restored, which
    // counts as success.
    TxnResult result =
        client
            .kv()
            .commit(
                txn.then(changes.toArray(Op[]::new)).orElse(reads.toArray(Op[]::new)).idempotent())
            .await();
    List<Difference> left = new ArrayList<>();
    for (int i = 0; i < some.size(); i++) {
      Difference each = some.get(i);
      KeyValue now = result.succeeded() ? null : result.get(i).first().orElse(null);
      if (result.succeeded() || new Difference(each.key(), wanted(each), now).isNone()) {
        done.merge(each.kind(), 1L, Long::sum);
      } else if (modRevision(now) == modRevision(each.after())) {
        left.add(each);
      } else {
        onSkipped.accept(each.key(), "another client has changed it meanwhile");
      }
    }
    return left;
  }

  private static long modRevision(KeyValue kv) {
    return kv == null ? 0 : kv.modRevision();
  }

  private Op back(Difference difference) {
    KeyValue wanted = wanted(difference);
    return wanted == null
        ? Delete.key(difference.key())
        : Put.of(wanted.key(), wanted.value()).withLease(wanted.lease());
  }

  /** The earlier content of the key, without its lease if that no longer exists. */
  private KeyValue wanted(Difference difference) {
    KeyValue old = difference.before();
    return old == null || exists(old.lease())
        ? old
        : new KeyValue(
            old.key(), old.value(), old.createRevision(), old.modRevision(), old.version(), 0);
  }
}
