package dev.balsa.server.api.recipe;

import com.google.protobuf.ByteString;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The latest writes of calls that this member has answered with the lock. No delete is under way
 * for such a version, so its holder can call again without a new revision, as in etcd. Thread-safe.
 */
public final class GrantedKeys {
  private record Grant(int keyHash, long modRevision) {}

  private final AtomicReferenceArray<Grant> slots = new AtomicReferenceArray<>(4_096);

  void add(ByteString key, long modRevision) {
    slots.set(slotOf(key), new Grant(key.hashCode(), modRevision));
  }

  /**
   * 0 if it is not known. The revision of another key with the same hash never matches this one's.
   */
  long modRevisionOf(ByteString key) {
    Grant grant = slots.get(slotOf(key));
    return grant != null && grant.keyHash() == key.hashCode() ? grant.modRevision() : 0;
  }

  private int slotOf(ByteString key) {
    return Math.floorMod(key.hashCode(), slots.length());
  }
}
