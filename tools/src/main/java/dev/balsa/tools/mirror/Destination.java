package dev.balsa.tools.mirror;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.GetResult;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes changes to the destination, each transaction together with the new position. Not
 * thread-safe.
 */
final class Destination {

  private final BalsaClient client;
  private final MirrorConfig config;
  private final RetryPolicy retry;
  private final Bytes positionKey;

  /** The position that this mirror wrote last, or found; null if there is none yet. */
  private MirrorPosition position;

  private long changes;

  Destination(BalsaClient client, MirrorConfig config, RetryPolicy retry) {
    this.client = client;
    this.config = config;
    this.retry = retry;
    this.positionKey = config.positionKey();
  }

  /** Reads the position of an earlier mirror. */
  void load() {
    Optional<KeyValue> found = retry.call("the destination", () -> client.kv().get(positionKey));
    position = found.map(kv -> MirrorPosition.parse(kv.valueText())).orElse(null);
  }

  MirrorPosition position() {
    return position;
  }

  /** The number of keys put or deleted so far. */
  long changes() {
    return changes;
  }

  /** The number of keys in the destination range, without positions. */
  long count() {
    return count(config.target()) - count(KeyRange.prefix(MirrorConfig.POSITIONS), config.target());
  }

  private long count(KeyRange range) {
    return retry
        .call("the destination", () -> client.kv().get(Get.range(range).countOnly()))
        .count();
  }

  /** The number of keys in the intersection of two ranges. */
  private long count(KeyRange range, KeyRange within) {
    return within.contains(range.key()) ? count(range) : 0;
  }

  /** The first keys of a range, without values. */
  GetResult keys(KeyRange range, int limit) {
    Get get = Get.range(range).keysOnly().limit(limit);
    return retry.call("the destination", () -> client.kv().get(get));
  }

  /**
   * Applies changes and moves the position in one transaction.
   *
   * @throws MirrorException if the position is not the one that this mirror wrote last
   */
  void write(List<Op> operations, MirrorPosition next) {
    List<Op> all = new ArrayList<>(operations);
    all.add(Put.of(positionKey, next.text()));
    KeyRange key = KeyRange.key(positionKey);
    Compare positionUnchanged =
        position == null
            ? Compare.createRevision(key).equalTo(0)
            : Compare.value(positionKey).equalTo(position.text());
    // If the transaction is sent twice, the second one fails its condition; the answer shows that
    // this mirror itself has moved the position.
    Txn txn =
        Txn.when(positionUnchanged)
            .then(all.toArray(Op[]::new))
            .orElse(Get.key(positionKey))
            .idempotent();
    TxnResult result = retry.call("the destination", () -> client.kv().commit(txn));
    if (!result.succeeded() && !isAt(next, result)) {
      throw new MirrorException(
          "another client changed the mirror position in "
              + positionKey.utf8()
              + ": is another mirror running?");
    }
    position = next;
    changes += operations.size();
  }

  private static boolean isAt(MirrorPosition next, TxnResult result) {
    return result.get(0).first().map(kv -> kv.value().equals(next.text())).orElse(false);
  }
}
