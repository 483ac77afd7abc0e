package dev.balsa.mvcc.backend;

import java.util.Arrays;

/**
 * A backend whose reads come from a snapshot of it. Unlike the snapshot, it is thread-safe. Closing
 * it closes only the snapshot.
 */
public final class SnapshotBackend extends ForwardingBackend {

  private final BackendSnapshot snapshot;

  /** Takes ownership of the snapshot. */
  public SnapshotBackend(Backend backend, BackendSnapshot snapshot) {
    super(backend);
    this.snapshot = snapshot;
  }

  @Override
  public synchronized byte[] get(Space space, byte[] key) {
    return snapshot.get(space, key);
  }

  @Override
  public synchronized void scan(Space space, byte[] from, byte[] to, Visitor visitor) {
    try (BackendSnapshot.Cursor cursor =
        snapshot.cursor(space, from == null ? new byte[0] : from)) {
      boolean goesOn = true;
      while (goesOn && cursor.next()) {
        byte[] key = cursor.key();
        goesOn =
            (to == null || Arrays.compareUnsigned(key, to) < 0)
                && visitor.visit(key, cursor.value());
      }
    }
  }

  @Override
  public synchronized void close() {
    snapshot.close();
  }
}
