package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.StoreConfig;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.ForwardingBackend;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.mvcc.bolt.BoltFile;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.retry.RetryCodec;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongUnaryOperator;

/**
 * Copies a state from one backend into an empty one, except for what belongs to the old cluster:
 * its members, its applied index, its version. The history is read once, for both the new backend
 * and its key index.
 */
final class StateImport {

  private static final int MAX_BATCH_BYTES = 256 << 10;
  private static final byte[] SCHEDULED = bytes("scheduledCompactRev");
  private static final byte[] FINISHED = bytes("finishedCompactRev");
  private static final byte[] CLUSTER_VERSION = bytes("clusterVersion");
  private static final byte[] MOVE_FINISHED = bytes(ClusterState.MOVE_FINISHED);
  private static final byte[] FORMAT = bytes(ClusterFormat.RECORD);
  private static final byte[] AUTOPILOT = bytes(ClusterState.AUTOPILOT);
  private static final int REVISION_BYTES = 17;

  /** The small spaces that are copied unchanged. */
  private static final List<Space> COPIED_SPACES =
      List.of(Space.LEASE, Space.ALARM, Space.AUTH, Space.AUTH_USERS, Space.AUTH_ROLES);

  private final BoltBackend from;
  private final Backend to;
  private final LongConsumer progress;
  private final Batch batch = new Batch();
  private long copiedBytes;
  private long lastRevision;

  /**
   * @param progress receives the bytes of the history that have been copied
   */
  StateImport(BoltFile from, Backend to, LongConsumer progress) {
    this.from = new BoltBackend(from);
    this.to = to;
    this.progress = progress;
  }

  /**
   * Copies the state, and opens a store on it.
   *
   * @param newRevision gives the store's revision from that of the state; see {@link #bump}
   */
  Store run(LongUnaryOperator newRevision) throws IOException {
    copySmallSpaces();
    byte[] bump = null;
    byte[] last = from.file().lastKey("key");
    long current = Math.max(lastRevision, last == null ? 0 : mainOf(last));
    long next = newRevision.applyAsLong(current);
    if (next > current) {
      bump = revision(next);
      copy(Space.META, SCHEDULED, bump);
    }
    write();
    CopyOnScan target = new CopyOnScan(bump);
    Store store = Store.open(target, StoreConfig.DEFAULT);
    if (!target.copied) {
      throw new IllegalStateException("the store was opened without reading its history");
    }
    return store;
  }

  /** Serves the scan that builds the key index from the source, and copies what it visits. */
  private final class CopyOnScan extends ForwardingBackend {

    /** The key of the empty record that ends the history; null for none. */
    private final byte[] bump;

    private boolean copied;

    CopyOnScan(byte[] bump) {
      super(to);
      this.bump = bump;
    }

    @Override
    public void scan(Space space, byte[] start, byte[] end, Visitor index) {
      if (copied || space != Space.KEY || start != null || end != null) {
        super.scan(space, start, end, index);
        return;
      }
      from.scan(
          space,
          null,
          null,
          (key, value) -> {
            copiedBytes += key.length + value.length;
            return add(key, value, index);
          });
      if (bump != null) {
        add(bump, new byte[0], index);
      }
      StateImport.this.write();
      copied = true;
    }

    private boolean add(byte[] key, byte[] value, Visitor index) {
      if (!index.visit(key, value)) {
        throw new IllegalStateException("the store stopped reading its history");
      }
      return copy(Space.KEY, key, value);
    }
  }

  private void copySmallSpaces() {
    byte[] format = from.get(Space.META, FORMAT);
    try {
      if (ClusterFormat.decode(format) > ClusterFormat.FIRST) {
        copy(Space.META, FORMAT, format);
      }
    } catch (IllegalArgumentException e) {
      throw new MvccException(MvccException.Kind.NEWER_FORMAT, e.getMessage());
    }
    for (Space space : COPIED_SPACES) {
      from.scan(space, null, null, (key, value) -> copy(space, key, value));
    }
    from.scan(
        Space.CLUSTER,
        null,
        null,
        // The new cluster negotiates its own version.
        (key, value) -> Arrays.equals(key, CLUSTER_VERSION) || copy(Space.CLUSTER, key, value));
    for (byte[] mark : List.of(SCHEDULED, FINISHED)) {
      byte[] value = from.get(Space.META, mark);
      if (value != null) {
        copy(Space.META, mark, value);
        lastRevision = Math.max(lastRevision, mainOf(value));
      }
    }
    byte[] moveFinished = from.get(Space.META, MOVE_FINISHED);
    if (moveFinished != null) { // decides by which rules the archived log is applied
      copy(Space.META, MOVE_FINISHED, moveFinished);
    }
    from.scan(
        Space.META,
        null,
        null,
        (key, value) -> !RetryCodec.ownsKey(key) || copy(Space.META, key, value));
    byte[] autopilot = from.get(Space.META, AUTOPILOT);
    if (autopilot != null) {
      boolean alwaysAlone = count(Space.MEMBERS) == 1 && count(Space.MEMBERS_REMOVED) == 0;
      copy(Space.META, AUTOPILOT, AutopilotCodec.restored(autopilot, alwaysAlone));
    }
  }

  private int count(Space space) {
    List<byte[]> keys = new ArrayList<>();
    from.scan(space, null, null, (key, _) -> keys.add(key));
    return keys.size();
  }

  private boolean copy(Space space, byte[] key, byte[] value) {
    batch.put(space, key, value);
    if (batch.sizeBytes() > MAX_BATCH_BYTES) {
      write();
    }
    return true;
  }

  private void write() {
    if (!batch.isEmpty()) {
      to.write(batch);
      batch.clear();
      progress.accept(copiedBytes);
    }
  }

  private static long mainOf(byte[] revision) {
    if (revision.length < REVISION_BYTES) {
      throw new MvccException(
          MvccException.Kind.CORRUPT, "invalid revision length: " + revision.length + " bytes");
    }
    return ByteBuffer.wrap(revision).getLong();
  }

  private static byte[] revision(long main) {
    return ByteBuffer.allocate(REVISION_BYTES).putLong(main).put((byte) '_').putLong(0).array();
  }

  /**
   * Advances a state's current revision and marks everything before it as compacted, so that no
   * client can confuse new changes with the history that it saw from the old cluster.
   */
  static void bump(Backend state, long toRevision) {
    byte[] revision = revision(toRevision);
    Batch batch = new Batch();
    batch.put(Space.KEY, revision, new byte[0]);
    batch.put(Space.META, SCHEDULED, revision);
    state.write(batch);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
