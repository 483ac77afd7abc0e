package dev.balsa.client.engine.restore;

import com.google.protobuf.ByteString;
import dev.balsa.api.Event;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;

/**
 * A change of a stored key at a revision, which every member of the cluster can confirm until that
 * revision is compacted.
 *
 * @param value empty if it is not known, because only keys were read
 */
record KeyState(ByteString key, long revision, boolean deleted, ByteString value) {

  static KeyState of(dev.balsa.api.KeyValue kv) {
    return new KeyState(kv.getKey(), kv.getModRevision(), false, kv.getValue());
  }

  static KeyState of(Event event) {
    dev.balsa.api.KeyValue kv = event.getKv();
    boolean deleted = event.getType() == Event.EventType.DELETE;
    return new KeyState(kv.getKey(), kv.getModRevision(), deleted, kv.getValue());
  }

  /** Returns the read of this state, which needs no quorum. */
  RangeRequest request() {
    return RangeRequest.newBuilder()
        .setKey(key)
        .setRevision(revision)
        .setSerializable(true)
        .build();
  }

  /** Returns the read of the key just before this change. */
  RangeRequest requestBefore() {
    return request().toBuilder().setRevision(revision - 1).setCountOnly(true).build();
  }

  /** Returns the read of the key's current state, which no compaction removes. */
  RangeRequest requestNow() {
    return request().toBuilder().clearRevision().setKeysOnly(true).build();
  }

  /** Whether a member that is past this change answers {@link #requestNow} with an older state. */
  boolean isUndoneIn(RangeResponse now) {
    return now.getHeader().getRevision() >= revision
        && now.getKvsCount() > 0
        && now.getKvs(0).getModRevision() < revision;
  }

  /** Whether the response to {@link #request} shows this state. */
  boolean matches(RangeResponse found) {
    if (deleted || found.getKvsCount() == 0) {
      return deleted && found.getKvsCount() == 0;
    }
    dev.balsa.api.KeyValue kv = found.getKvs(0);
    return kv.getModRevision() == revision && (value.isEmpty() || value.equals(kv.getValue()));
  }
}
