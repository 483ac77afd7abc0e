package dev.balsa.server.member.leases;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.state.apply.CommandCodec;
import dev.balsa.server.state.command.LeaseTimeProto.CheckpointExtension;
import dev.balsa.server.state.command.LeaseTimeProto.LeaseProgress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.agrona.collections.LongLongConsumer;

/**
 * The replicated clock of leases: the sum of the intervals that leaders have measured on their
 * monotonic clocks. The intervals do not overlap, so this clock never runs ahead of real time, and
 * it stands still while there is no leader. One entry advances it for all leases.
 *
 * <p>A lease's checkpoint is the time of its last renewal on this clock. etcd's command that resets
 * a checkpoint removes it. Apply thread only; changes happen inside the store's open batch.
 *
 * <pre>
 *   meta    balsaLeaseClock   milliseconds, and the index of the entry that set them, 8 B each
 *   stamp of a lease          above 0: its checkpoint; below 0: the negated index of its grant
 * </pre>
 */
final class LeaseClock {

  private static final byte[] KEY = "balsaLeaseClock".getBytes(StandardCharsets.US_ASCII);

  /** Leaves room for leases that were renewed before the first entry. */
  private static final long FIRST_MILLIS = 1L << 40;

  private final Store store;
  private boolean stored;
  private long millis;
  private long index;

  LeaseClock(Store store) {
    this.store = store;
  }

  /** Reads the clock from the store. */
  void reload() {
    byte[] record = store.getAux(Space.META, KEY);
    stored = record != null;
    millis = stored ? ByteBuffer.wrap(record).getLong() : FIRST_MILLIS;
    index = stored ? ByteBuffer.wrap(record).getLong(Long.BYTES) : 0;
  }

  long millis() {
    return millis;
  }

  /** The index of the entry that last set the clock. */
  long index() {
    return index;
  }

  /** Whether any lease has a checkpoint, so that the clock has to run. */
  boolean isNeeded() {
    return stored && store.leases().hasPositiveStamps();
  }

  boolean hasCheckpoint(long id) {
    return stored && store.leases().stamp(id) > 0;
  }

  /** When a lease that has a checkpoint was last renewed. */
  long checkpointMillis(long id) {
    return store.leases().stamp(id);
  }

  /** Notes a grant, so that a checkpoint of an earlier lease with this ID can be told apart. */
  void granted(long id, long atIndex) {
    if (!stored) {
      save();
    }
    store.stampLease(id, -atIndex);
  }

  /**
   * Applies Balsa's part of a checkpoint command. A checkpoint is skipped if its lease may have
   * been granted again since the leader made the entry.
   *
   * @param onCheckpoint gets each lease whose checkpoint is set, and for how long it has been idle
   * @return false if the command has no such part
   */
  boolean apply(long atIndex, byte[] data, LongLongConsumer onCheckpoint)
      throws InvalidProtocolBufferException {
    ByteString request = CommandCodec.decode(data).getLeaseCheckpoint().toByteString();
    CheckpointExtension extension = CheckpointExtension.parseFrom(request);
    if (!extension.hasProgress()) {
      return false;
    }
    LeaseProgress progress = extension.getProgress();
    // An entry that the leader had not seen may have removed the index of a grant.
    boolean current = index <= progress.getAppliedIndex();
    millis += progress.getElapsedMillis();
    index = atIndex;
    save();
    long id = 0;
    for (int i = 0; current && i < progress.getIdleIdsCount(); i++) {
      id += progress.getIdleIds(i);
      if (store.leases().contains(id) && -store.leases().stamp(id) <= progress.getAppliedIndex()) {
        store.stampLease(id, millis - progress.getIdleMillis(i));
        onCheckpoint.accept(id, progress.getIdleMillis(i));
      }
    }
    return true;
  }

  /**
   * A restored store has stamps but no clock. They are dropped, because their leases may have been
   * renewed after the backup.
   */
  private void save() {
    if (!stored) {
      for (long id : store.leases().stampedIds()) {
        store.stampLease(id, 0);
      }
      stored = true;
    }
    byte[] record = ByteBuffer.allocate(2 * Long.BYTES).putLong(millis).putLong(index).array();
    store.putAux(Space.META, KEY, record);
  }
}
