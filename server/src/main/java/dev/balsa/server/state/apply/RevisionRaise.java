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
 * <p>A single member is restored at the revision that {@link RevisionClock} gives. Members that are
 * restored separately have no common time, and the survivor of {@code --force-new-cluster} still
 * has to apply its log: in both cases, a command in the log carries the revision. etcd skips that
 * command, so a member that lacks it gets a snapshot instead.
 *
 * @param index of the last such command, even one without effect; 0 for none
 * @param from the last revision before the jump
 */
public record RevisionRaise(long index, long from) {

  /** The state of a log without the command. */
  public static final RevisionRaise NONE = new RevisionRaise(0, 0);

  private static final byte[] LAST = "balsaRevisionRaise".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] DUE = "balsaRestoredRevision".getBytes(StandardCharsets.US_ASCII);

  /**
   * The note in a restored store that its cluster has to raise the revision before it serves. It
   * stays after the jump.
   *
   * @param at the revision at which the jump is due; 0 for none
   * @param gained the part of that revision that the operator has asked for
   */
  public record Due(long at, long gained) {

    /** Reads the note of a store. */
    public static Due in(Store store) {
      byte[] record = store.getAux(Space.META, DUE);
      ByteBuffer fields = ByteBuffer.wrap(record == null ? new byte[Long.BYTES] : record);
      return new Due(fields.getLong(), fields.hasRemaining() ? fields.getLong() : 0);
    }

    /** Writes the note into the open batch of a store. */
    public void writeTo(Store store) {
      store.putAux(Space.META, DUE, pair(at, gained));
    }

    /** The command that makes the jump at the given time. */
    public RaiseRevision command(long wallMicros) {
      long target = RevisionClock.target(at - gained, gained, wallMicros);
      return RaiseRevision.newBuilder().setTarget(target).setOnlyAt(at).build();
    }
  }

  /** Whether the data of a log entry are the command, in either form. */
  public static boolean isCommand(byte[] data) {
    return CommandKind.RAISE_REVISION_TO.begins(data) || CommandKind.RAISE_REVISION.begins(data);
  }

  /** Whether they are the command with which {@code --force-new-cluster} ends. */
  public static boolean isRecovery(byte[] data) throws InvalidProtocolBufferException {
    return CommandKind.RAISE_REVISION_TO.begins(data)
        && RaiseRevision.parseFrom(CommandCodec.bodyOf(data)).getOnlyAt() == 0;
  }

  /** A revision that the store does not exceed when it applies an entry at the given one. */
  public static long boundAfter(long revision, byte[] data) throws InvalidProtocolBufferException {
    return isCommand(data)
        ? target(revision, RaiseRevision.parseFrom(CommandCodec.bodyOf(data)))
        : revision + 1;
  }

  /** Members apply this rule, so it must not change. The commands of 0.2.0 have only a time. */
  private static long target(long revision, RaiseRevision command) {
    if (command.getTarget() != 0) {
      return Math.max(command.getTarget(), revision + 1);
    }
    long micros = command.getWallMicros();
    return micros > Math.max(revision, 1L << 49) && micros < 1L << 52
        ? micros
        : revision + 1_000_000_000;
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

  static RaiseRevision commandIn(CommandKind kind, InternalRaftRequest request)
      throws InvalidProtocolBufferException {
    return RaiseRevision.parseFrom(kind.ownBodyIn(request));
  }

  /** Applies the command of a later entry, and returns the last jump after it. */
  RevisionRaise apply(Store store, long entryIndex, RaiseRevision command) {
    long revision = store.revision();
    boolean acts = command.getOnlyAt() == 0 || command.getOnlyAt() == revision;
    if (acts) {
      store.raiseRevision(target(revision, command));
    }
    long last = (command.getRepeated() || !acts) && index != 0 ? from : revision;
    store.putAux(Space.META, LAST, pair(entryIndex, last));
    return new RevisionRaise(entryIndex, last);
  }

  private static byte[] pair(long first, long second) {
    return ByteBuffer.allocate(2 * Long.BYTES).putLong(first).putLong(second).array();
  }
}
