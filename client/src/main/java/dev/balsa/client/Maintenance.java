package dev.balsa.client;

import dev.balsa.api.AlarmMember;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmResponse;
import dev.balsa.api.AlarmType;
import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MoveLeaderRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.client.engine.call.RetrySafety;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Status, alarms, defragmentation and snapshots. A method with an {@code endpoint} parameter sends
 * the request to exactly that member; it must be one of {@link BalsaClient#endpoints()}.
 * Thread-safe.
 *
 * <pre>{@code
 * for (String endpoint : client.endpoints()) {
 *   show(client.maintenance().status(endpoint).await());
 * }
 * Path backup = Files.createTempFile(Path.of("backups"), "balsa", ".db"); // private to its owner
 * try (OutputStream file = Files.newOutputStream(backup)) {
 *   long bytes = client.maintenance().snapshot(file).await();
 * }
 * }</pre>
 */
public final class Maintenance {

  private static final Duration LONG = Duration.ofMinutes(10);

  private final Calls calls;

  Maintenance(Calls calls) {
    this.calls = calls;
  }

  /** The reason for an alarm. */
  public enum Problem {
    /** The member's store has reached its quota, so that the cluster accepts no writes. */
    NO_SPACE,
    /** The member's data differs from that of other members. */
    CORRUPT
  }

  /** An active alarm. */
  public record Alarm(long memberId, Problem problem) {}

  /**
   * The status of a member.
   *
   * @param dbSizeBytes size of the store on disk
   * @param dbSizeInUseBytes size of the live data
   * @param leaderId the leader that the member knows; 0 if none
   */
  public record MemberStatus(
      Header header,
      String version,
      long dbSizeBytes,
      long dbSizeInUseBytes,
      long leaderId,
      long raftIndex,
      long raftTerm,
      long raftAppliedIndex,
      boolean learner,
      List<String> errors) {}

  /**
   * A hash over the keys up to a revision, which is equal on all members.
   *
   * @param compactRevision the oldest revision that it covers
   */
  public record Hash(Header header, int hash, long compactRevision) {}

  /** Returns the status of a member. It needs no quorum. */
  public Reply<MemberStatus> status(String endpoint) {
    return calls.unaryAt(
        endpoint,
        MaintenanceGrpc.getStatusMethod(),
        StatusRequest.getDefaultInstance(),
        RetrySafety.READ,
        Maintenance::status,
        calls.context().settings().requestTimeout());
  }

  private static MemberStatus status(StatusResponse response) {
    return new MemberStatus(
        Header.of(response.getHeader()),
        response.getVersion(),
        response.getDbSize(),
        response.getDbSizeInUse(),
        response.getLeader(),
        response.getRaftIndex(),
        response.getRaftTerm(),
        response.getRaftAppliedIndex(),
        response.getIsLearner(),
        List.copyOf(response.getErrorsList()));
  }

  /** Returns the active alarms. */
  public Reply<List<Alarm>> alarms() {
    return calls.unary(
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build(),
        RetrySafety.READ,
        Maintenance::alarms);
  }

  /** Disarms an alarm and returns the disarmed ones. */
  public Reply<List<Alarm>> disarm(Alarm alarm) {
    return calls.unary(
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(alarm.memberId())
            .setAlarm(alarm.problem() == Problem.NO_SPACE ? AlarmType.NOSPACE : AlarmType.CORRUPT)
            .build(),
        RetrySafety.IDEMPOTENT,
        Maintenance::alarms);
  }

  private static List<Alarm> alarms(AlarmResponse response) {
    return response.getAlarmsList().stream()
        .filter(each -> each.getAlarm() != AlarmType.NONE)
        .map(Maintenance::alarm)
        .toList();
  }

  private static Alarm alarm(AlarmMember each) {
    return new Alarm(
        each.getMemberID(),
        each.getAlarm() == AlarmType.NOSPACE ? Problem.NO_SPACE : Problem.CORRUPT);
  }

  /**
   * Defragments the store of one member, which returns the space of removed data to the file
   * system. This may take minutes.
   */
  public Reply<@Nullable Void> defragment(String endpoint) {
    return calls.unaryAt(
        endpoint,
        MaintenanceGrpc.getDefragmentMethod(),
        DefragmentRequest.getDefaultInstance(),
        RetrySafety.IDEMPOTENT,
        response -> null,
        LONG);
  }

  /** Returns a hash over the keys of one member up to a revision; 0 for the latest. */
  public Reply<Hash> hash(String endpoint, long revision) {
    return calls.unaryAt(
        endpoint,
        MaintenanceGrpc.getHashKVMethod(),
        HashKVRequest.newBuilder().setRevision(revision).build(),
        RetrySafety.READ,
        response ->
            new Hash(
                Header.of(response.getHeader()), response.getHash(), response.getCompactRevision()),
        LONG);
  }

  /** Transfers the leadership to another member. The endpoint must be the current leader's. */
  public Reply<@Nullable Void> moveLeader(String endpoint, long memberId) {
    return calls.unaryAt(
        endpoint,
        MaintenanceGrpc.getMoveLeaderMethod(),
        MoveLeaderRequest.newBuilder().setTargetID(memberId).build(),
        RetrySafety.ONCE,
        response -> null,
        calls.context().settings().requestTimeout());
  }

  /**
   * Writes a snapshot of one member's whole store to a stream, followed by its SHA-256 hash, in the
   * format of etcd's snapshot files. The client writes on its executor and does not close the
   * stream. The snapshot has every write that was acknowledged before the call.
   *
   * @return the number of bytes written; fails with an {@link UnavailableException} if no quorum
   *     confirms that, and with an {@link java.io.UncheckedIOException} if writing to the stream
   *     fails
   */
  public Reply<Long> snapshot(OutputStream out) {
    return snapshot(out, totalBytes -> {});
  }

  /**
   * As {@link #snapshot(OutputStream)}, for a caller that shows progress.
   *
   * @param onSize receives the size without the hash, on the client's executor. While a server
   *     measures a large store, it receives a growing lower bound every few seconds.
   */
  public Reply<Long> snapshot(OutputStream out, LongConsumer onSize) {
    return new SnapshotDownload(calls.engine(), true, out, onSize).begin();
  }

  /**
   * As {@link #snapshot(OutputStream, LongConsumer)}, but also from a member without a quorum. It
   * rescues that member's data, which may lack acknowledged writes.
   */
  public Reply<Long> snapshotOfLastCopy(OutputStream out, LongConsumer onSize) {
    return new SnapshotDownload(calls.engine(), false, out, onSize).begin();
  }
}
