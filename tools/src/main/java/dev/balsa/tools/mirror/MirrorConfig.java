package dev.balsa.tools.mirror;

import dev.balsa.client.Bytes;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;

/**
 * Describes what is mirrored and how.
 *
 * @param prefix of the mirrored keys; empty for all
 * @param destPrefix replaces it at the destination
 * @param maxTxnOps the destination's limit of operations in a transaction, two or more
 * @param combines whether pending revisions may share a transaction
 * @param overwrites whether the destination may already have keys
 * @param untilEqual whether the mirror ends as soon as the destination is up to date
 * @param firstRevision if positive, a new mirror copies no keys and begins with the changes of this
 *     revision
 * @param expiringKeys what becomes of keys with a lease
 */
public record MirrorConfig(
    Bytes prefix,
    Bytes destPrefix,
    int maxTxnOps,
    boolean combines,
    boolean overwrites,
    boolean untilEqual,
    long firstRevision,
    ExpiringKeys expiringKeys) {

  /** The prefix of mirrors' positions, which are not mirrored themselves. */
  static final Bytes POSITIONS = Bytes.of("balsa.mirror/");

  /** Maximum size of keys and values in a transaction; a server accepts 1.5 times as much. */
  static final long MAX_TXN_BYTES = 1 << 20;

  /** Rejects a transaction limit without room for data beside the position. */
  public MirrorConfig {
    if (maxTxnOps < 2) {
      throw new IllegalArgumentException("a transaction must allow at least two operations");
    }
  }

  /** The destination key that holds the mirror's position. */
  public Bytes positionKey() {
    return POSITIONS.plus(prefix).plus(">").plus(destPrefix);
  }

  /** Converts a source key to its destination key. */
  Bytes destination(Bytes key) {
    return destPrefix.plus(key.from(prefix.size()));
  }

  boolean includes(Bytes key) {
    return key.startsWith(prefix) && !key.startsWith(POSITIONS);
  }

  /**
   * Whether an included key gets a copy.
   *
   * @throws MirrorException if it has a lease, and the operator has not chosen
   */
  boolean copies(KeyValue kv) {
    if (kv.lease() != 0 && expiringKeys == ExpiringKeys.refuse) {
      throw new MirrorException(
          "the key %s has a lease, and its copy would never expire: run the command again with --expiring-keys=skip to leave such keys out, or with --expiring-keys=permanent to copy them without a lease"
              .formatted(kv.key()));
    }
    return kv.lease() == 0 || expiringKeys == ExpiringKeys.permanent;
  }

  KeyRange source() {
    return KeyRange.prefix(prefix);
  }

  /** The rest of the source range after a copied key. */
  KeyRange sourceBehind(Bytes key) {
    return key.isEmpty() ? source() : KeyRange.between(key.plus("\0"), source().end());
  }

  KeyRange target() {
    return KeyRange.prefix(destPrefix);
  }

  /**
   * The destination range after the copy of one key, up to that of another or, if that is empty, to
   * the end.
   */
  KeyRange targetBetween(Bytes behind, Bytes upTo) {
    Bytes from = behind.isEmpty() ? target().key() : destination(behind).plus("\0");
    Bytes end = upTo.isEmpty() ? target().end() : destination(upTo).plus("\0");
    return KeyRange.between(from, end);
  }
}
