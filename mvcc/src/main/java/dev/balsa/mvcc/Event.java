package dev.balsa.mvcc;

import java.util.Objects;

/** A change of one key, as sent to watchers. Immutable; thread-safe. */
public final class Event {

  /** What happened to the key. */
  public enum Type {
    PUT,
    DELETE
  }

  private static final int OVERHEAD_BYTES = 160;

  private final Type type;
  private final KeyValue kv;
  private final Revision previous;

  private volatile byte[] wire;

  Event(Type type, KeyValue kv, Revision previous) {
    this.type = Objects.requireNonNull(type, "type");
    this.kv = Objects.requireNonNull(kv, "kv");
    this.previous = previous;
  }

  /** A put, for tests of code that consumes events; the store makes its own. */
  public static Event put(KeyValue kv, Revision previous) {
    return new Event(Type.PUT, kv, previous);
  }

  /**
   * A deletion at {@code modRevision}, for tests of code that consumes events; the store makes its
   * own.
   */
  public static Event delete(byte[] key, long modRevision, Revision previous) {
    return new Event(Type.DELETE, deleted(key, modRevision), previous);
  }

  static KeyValue deleted(byte[] key, long modRevision) {
    return KeyValue.of(key, 0, modRevision, 0, new byte[0], 0);
  }

  public Type type() {
    return type;
  }

  /** The new version; for a deletion, only the key and the revision of the deletion. */
  public KeyValue kv() {
    return kv;
  }

  /** The main revision of the change. */
  public long revision() {
    return kv.modRevision();
  }

  /** The revision of the replaced version; null for a creation, or if it was not looked up. */
  public Revision previous() {
    return previous;
  }

  /**
   * An estimate of the heap that it takes on its way to a watcher: its objects, its bytes as stored
   * and as an event, and about as many for the previous value.
   */
  public long heapBytes() {
    return 3L * kv.wire().length + OVERHEAD_BYTES;
  }

  /** Whether this change created the key. */
  public boolean isCreate() {
    return type == Type.PUT && kv.createRevision() == kv.modRevision();
  }

  /**
   * The bytes of {@code mvccpb.Event} without {@code prev_kv}, encoded at the first call and shared
   * by all watchers.
   */
  public byte[] wire() {
    byte[] made = wire;
    if (made == null) {
      made = encode();
      wire = made;
    }
    return made;
  }

  private byte[] encode() {
    byte[] inner = kv.wire();
    int number = type == Type.DELETE ? 1 : 0;
    int typeSize = ProtoEncoding.fieldSize(number);
    byte[] made = new byte[typeSize + ProtoEncoding.bytesSize(inner.length)];
    ProtoEncoding.putBytes(made, ProtoEncoding.putField(made, 0, 1, number), 2, inner);
    return made;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Event that && type == that.type && kv.equals(that.kv);
  }

  @Override
  public int hashCode() {
    return 31 * type.hashCode() + kv.hashCode();
  }

  @Override
  public String toString() {
    return type + " " + kv;
  }
}
