package dev.balsa.server.storage.restore;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.Batch;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.ClusterState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Copies a state from one backend into an empty one, except for what belongs to the old cluster:
 * its members, its applied index, its version.
 */
final class StateImport {

  private static final int MAX_BATCH_BYTES = 1 << 20;
  private static final byte[] SCHEDULED = bytes("scheduledCompactRev");
  private static final byte[] FINISHED = bytes("finishedCompactRev");
  private static final byte[] CLUSTER_VERSION = bytes("clusterVersion");
  private static final byte[] MOVE_FINISHED = bytes(ClusterState.MOVE_FINISHED);
  private static final byte[] FORMAT = bytes(ClusterFormat.RECORD);
  private static final byte[] AUTOPILOT = bytes(ClusterState.AUTOPILOT);
  private static final int REVISION_BYTES = 17;

  /** The spaces that are copied unchanged. */
  private static final List<Space> COPIED_SPACES =
      List.of(Space.KEY, Space.LEASE, Space.ALARM, Space.AUTH, Space.AUTH_USERS, Space.AUTH_ROLES);

  private final Backend from;
  private final Backend to;
  private final LongConsumer progress;
  private final Batch batch = new Batch();
  private long records;
  private long lastRevision;

  StateImport(Backend from, Backend to, LongConsumer progress) {
    this.from = from;
    this.to = to;
    this.progress = progress;
  }

  /** Copies the state; returns the number of history records. */
  long run() {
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
      if (space == Space.KEY) {
        progress.accept(records);
      }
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
    byte[] autopilot = from.get(Space.META, AUTOPILOT);
    if (autopilot != null) {
      copy(Space.META, AUTOPILOT, AutopilotCodec.restored(autopilot));
    }
    write();
    return records;
  }

  private boolean copy(Space space, byte[] key, byte[] value) {
    if (space == Space.KEY) {
      lastRevision = mainOf(key);
      records++;
      progress.accept(records);
    }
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
    }
  }

  private static long mainOf(byte[] revision) {
    if (revision.length < REVISION_BYTES) {
      throw new MvccException(
          MvccException.Kind.CORRUPT, "invalid revision length: " + revision.length + " bytes");
    }
    return ByteBuffer.wrap(revision).getLong();
  }

  /** Advances the current revision, see {@link #bump(Backend, long)}. */
  void bump(long by) {
    bump(to, lastRevision + by);
  }

  /**
   * Advances a state's current revision and marks everything before it as compacted, so that no
   * client can confuse new changes with the history that it saw from the old cluster.
   */
  static void bump(Backend state, long toRevision) {
    byte[] revision =
        ByteBuffer.allocate(REVISION_BYTES).putLong(toRevision).put((byte) '_').putLong(0).array();
    Batch batch = new Batch();
    batch.put(Space.KEY, revision, new byte[0]);
    batch.put(Space.META, SCHEDULED, revision);
    state.write(batch);
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
