package dev.balsa.server.state.apply;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.Space;
import dev.balsa.server.state.command.FormatProto.RaiseRevision;
import dev.balsa.server.state.command.InternalRaftRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * A jump of the revision after a restore or a recovery, beyond all revisions that the lost cluster
 * may have issued. Everything before it counts as compacted, so watchers have to reload.
 *
 * <p>A backup cannot know how far its cluster got, or how often it was restored before. So the new
 * revision is the time in microseconds, which grows faster than any cluster writes.
 *
 * <p>A single member is restored at that revision. Members that are restored separately have no
 * common time, and the survivor of {@code --force-new-cluster} still has to apply its log: in both
 * cases, a command in the log carries the time. Earlier releases do not know that command, so a
 * member that lacks it gets a snapshot instead.
 *
 * @param index of the last such command, even one without effect, which stops those releases, too;
 *     0 for none
 * @param from the last revision before the jump
 */
public record RevisionRaise(long index, long from) {

  /** The state of a log without the command. */
  public static final RevisionRaise NONE = new RevisionRaise(0, 0);

  /** What is added to a revision where the clock is of no use. */
  public static final long MARGIN = 1_000_000_000L;

  private static final long MICROS_PER_SECOND = 1_000_000;

  /** A clock before 1987 was never set. */
  private static final long MIN_MICROS = 1L << 49;

  /** A clock after 2112 is wrong. This leaves half of the numbers that are exact in JavaScript. */
  private static final long MAX_MICROS = 1L << 52;

  private static final byte[] LAST = "balsaRevisionRaise".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] DUE = "balsaRestoredRevision".getBytes(StandardCharsets.US_ASCII);

  /** The revision to jump to. Members apply this rule, so it must not change. */
  public static long target(long revision, long wallMicros) {
    boolean usable = wallMicros > Math.max(revision, MIN_MICROS) && wallMicros < MAX_MICROS;
    return usable ? wallMicros : revision + MARGIN;
  }

  /**
   * Where members that are restored separately begin, without a clock. A revision that is a time
   * already gains only a second: it has to stay behind the clock, which orders the restores.
   */
  public static long beforeJump(long revision) {
    return revision + (revision > MIN_MICROS ? MICROS_PER_SECOND : MARGIN);
  }

  /** Whether the data of a log entry are the command. */
  public static boolean isCommand(byte[] data) {
    return CommandKind.RAISE_REVISION.begins(data);
  }

  /** Notes in a restored store that its cluster has to raise the revision before it serves. */
  public static void markDue(Store store) {
    store.putAux(
        Space.META, DUE, ByteBuffer.allocate(Long.BYTES).putLong(store.revision()).array());
  }

  /** The revision at which the jump is due; 0 for none. The record stays after the jump. */
  public static long dueAt(Store store) {
    byte[] record = store.getAux(Space.META, DUE);
    return record == null ? 0 : ByteBuffer.wrap(record).getLong();
  }

  /** Removes the record of the last jump from a store that gets a new log. */
  public static void deleteFrom(Store store) {
    store.deleteAux(Space.META, LAST);
  }

  static RevisionRaise load(Store store) {
    byte[] record = store.getAux(Space.META, LAST);
    return record == null
        ? NONE
        : new RevisionRaise(
            ByteBuffer.wrap(record).getLong(), ByteBuffer.wrap(record).getLong(Long.BYTES));
  }

  static RaiseRevision commandIn(InternalRaftRequest request)
      throws InvalidProtocolBufferException {
    return RaiseRevision.parseFrom(CommandKind.RAISE_REVISION.ownBodyIn(request));
  }

  /** Applies the command of a later entry, and returns the last jump after it. */
  RevisionRaise apply(Store store, long entryIndex, RaiseRevision command) {
    long revision = store.revision();
    boolean acts = command.getOnlyAt() == 0 || command.getOnlyAt() == revision;
    if (acts) {
      store.raiseRevision(target(revision, command.getWallMicros()));
    }
    long last = (command.getRepeated() || !acts) && index != 0 ? from : revision;
    byte[] record = ByteBuffer.allocate(2 * Long.BYTES).putLong(entryIndex).putLong(last).array();
    store.putAux(Space.META, LAST, record);
    return new RevisionRaise(entryIndex, last);
  }
}
