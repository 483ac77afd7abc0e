package dev.balsa.server.api.services;

import com.google.protobuf.ByteString;
import dev.balsa.api.AlarmMember;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmResponse;
import dev.balsa.api.AlarmType;
import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.DefragmentResponse;
import dev.balsa.api.DowngradeInfo;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.HashRequest;
import dev.balsa.api.HashResponse;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MoveLeaderRequest;
import dev.balsa.api.MoveLeaderResponse;
import dev.balsa.api.MoveMethods;
import dev.balsa.api.SnapshotRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.mvcc.HashKv;
import dev.balsa.mvcc.View;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.ReadPath;
import dev.balsa.server.api.calls.ServerStreamHandler;
import dev.balsa.server.api.calls.StatusMapper;
import dev.balsa.server.api.calls.StreamCall;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WriteCall;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.member.MemberStatus;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/** {@code etcdserverpb.Maintenance}. */
final class MaintenanceService {

  private static final double NANOS_PER_SECOND = 1e9;

  private final SnapshotQueue snapshots;

  private final ApiContext context;
  private final ReadPath reads;

  MaintenanceService(ApiContext context) {
    this.context = context;
    this.snapshots = new SnapshotQueue(context);
    this.reads = new ReadPath(context);
  }

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(MaintenanceGrpc.SERVICE_NAME)
        .unary("Alarm", this::alarm)
        .unaryOnLearners("Status", this::status)
        .unary("Defragment", this::defragment)
        .unary("Hash", this::hash)
        .unary("HashKV", this::hashKv)
        .unary("MoveLeader", this::moveLeader)
        .unary("Downgrade", new DowngradeCalls(context)::serve)
        .streamOnLearners(
            MethodType.SERVER_STREAMING, "Snapshot", new ServerStreamHandler(this::snapshot))
        .build();
  }

  /**
   * Streams the whole state as a bbolt file, followed by its SHA-256. Without a quorum, etcd's
   * clients get this member's last copy, because that is how they rescue data.
   */
  private void snapshot(byte[] bytes, StreamCall call, Consumer<Runnable> onReady)
      throws IOException {
    boolean onlyCurrent =
        WireExtension.CURRENT_SNAPSHOT.varintIn(SnapshotRequest.parseFrom(bytes)).orElse(0L) != 0;
    BooleanSupplier permitted = context.authorizer().checkOf(call, CallAuthorizer.ROOT);
    if (permitted.getAsBoolean()) {
      snapshots.add(call, permitted, onlyCurrent, onReady);
    }
  }

  private void alarm(byte[] bytes, UnaryCall call) throws IOException {
    boolean isGet = AlarmRequest.parseFrom(bytes).getAction() == AlarmRequest.AlarmAction.GET;
    WriteCall.propose(
        context,
        CommandKind.ALARM,
        bytes,
        call,
        isGet ? CallAuthorizer.KNOWN : CallAuthorizer.ROOT,
        outcome -> {
          CommandOutcome.Alarms alarms = (CommandOutcome.Alarms) outcome;
          AlarmResponse.Builder response =
              AlarmResponse.newBuilder().setHeader(context.headers().message(alarms.revision()));
          for (Alarm alarm : alarms.alarms()) {
            response.addAlarms(
                AlarmMember.newBuilder().setMemberID(alarm.memberId()).setAlarmValue(alarm.type()));
          }
          return WireMessage.of(response.build());
        });
  }

  private void status(byte[] bytes, UnaryCall call) throws IOException {
    StatusRequest request = StatusRequest.parseFrom(bytes);
    if (!context.authorizer().isPermitted(call, CallAuthorizer.KNOWN)) {
      return;
    }
    if (WireExtension.BRIEF_STATUS.varintIn(request).orElse(0L) != 0) {
      call.answer(
          MemberStatus.brief(context.cluster(), context.settings().serverVersion())
              .setHeader(context.headers().message(context.reads().view().revision()))
              .build());
      return;
    }
    StatusResponse.Builder response =
        MemberStatus.of(
                context.cluster(), context.maintenance(), context.settings().serverVersion())
            .toBuilder()
            .setHeader(context.headers().message(context.reads().view().revision()))
            .setStorageVersion(storageVersion())
            .setDbSizeQuota(context.settings().quotaBytes())
            .setDowngradeInfo(
                DowngradeInfo.newBuilder()
                    .setEnabled(context.cluster().downgrade().enabled())
                    .setTargetVersion(context.cluster().downgrade().targetVersion()));
    if (response.getLeader() == 0) {
      response.addErrors(EtcdError.NO_LEADER.text());
    }
    for (Alarm alarm : context.cluster().alarms()) {
      response.addErrors(textOf(alarm));
    }
    addBackupErrors(response);
    context
        .settings()
        .backupRecipients()
        .map(recipients -> ByteString.copyFromUtf8(String.join(",", recipients.keys())))
        .ifPresent(keys -> WireExtension.BACKUP_RECIPIENTS.set(response, keys));
    if (context.cluster().etcdMode().isOn()) {
      MoveMethods.markUnfinished(response);
    }
    call.answer(response.build());
  }

  /**
   * Reports failing backups, which operators would not notice otherwise because the member keeps
   * working.
   */
  private void addBackupErrors(StatusResponse.Builder response) {
    Metrics metrics = context.metrics();
    if (metrics.backup.onlyCleanupFails()) {
      response.addErrors(
          "old backup files cannot be deleted or merged, see the log of this member");
    } else if (metrics.backup.failing.get() > 0) {
      response.addErrors("the last backup failed, see the log of this member");
    }
    if (metrics.archive.failing.get() > 0) {
      response.addErrors("log archiving is failing, see the log of this member");
    }
    if (metrics.archive.deliveryFailing.get() > 0) {
      response.addErrors("--balsa-backup-command fails, see the log of this member");
    }
  }

  /** While a downgrade is enabled, the storage version is reported as the target version. */
  private String storageVersion() {
    return context.cluster().downgrade().enabled()
        ? context.cluster().downgrade().targetVersion()
        : context.settings().serverVersion();
  }

  /** An alarm in protobuf's text format. */
  private static String textOf(Alarm alarm) {
    AlarmType type = AlarmType.forNumber(alarm.type());
    return "memberID:"
        + Long.toUnsignedString(alarm.memberId())
        + " alarm:"
        + (type == null ? alarm.type() : type.name());
  }

  private void defragment(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(DefragmentRequest.parser(), bytes);
    if (!context.authorizer().isPermitted(call, CallAuthorizer.ROOT)) {
      return;
    }
    context
        .maintenance()
        .defragment(
            failure -> {
              if (failure == null) {
                call.answer(DefragmentResponse.getDefaultInstance());
              } else {
                call.fail(StatusMapper.of(failure));
              }
            });
  }

  private void hash(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(HashRequest.parser(), bytes);
    local(
        call,
        view -> {
          long startNanos = context.clock().nanoTime();
          int hash = view.hash();
          context.metrics().mvcc.hashSeconds.observe(secondsSince(startNanos));
          return WireMessage.of(
              HashResponse.newBuilder()
                  .setHeader(context.headers().message(view.revision()))
                  .setHash(hash)
                  .build());
        });
  }

  private void hashKv(byte[] bytes, UnaryCall call) throws IOException {
    long revision = HashKVRequest.parseFrom(bytes).getRevision();
    local(
        call,
        view -> {
          long startNanos = context.clock().nanoTime();
          HashKv hash = view.rememberedHashKv(revision);
          context.metrics().mvcc.hashRevSeconds.observe(secondsSince(startNanos));
          return WireMessage.of(
              HashKVResponse.newBuilder()
                  .setHeader(context.headers().message(hash.currentRevision()))
                  .setHash(hash.hash())
                  .setCompactRevision(hash.compactRevision())
                  .setHashRevision(hash.hashRevision())
                  .build());
        });
  }

  private void local(UnaryCall call, Function<View, WireMessage> read) {
    reads.run(true, false, call, CallAuthorizer.ROOT, read);
  }

  private double secondsSince(long startNanos) {
    return (context.clock().nanoTime() - startNanos) / NANOS_PER_SECOND;
  }

  private void moveLeader(byte[] bytes, UnaryCall call) throws IOException {
    long target = MoveLeaderRequest.parseFrom(bytes).getTargetID();
    if (!context.authorizer().isPermitted(call, CallAuthorizer.ROOT)) {
      return;
    }
    if (!context.cluster().status().leader()) {
      call.fail(EtcdError.NOT_LEADER);
    } else if (!isVoter(target)) {
      call.fail(EtcdError.BAD_LEADER_TRANSFEREE);
    } else if (target == context.cluster().memberId()) {
      call.answer(MoveLeaderResponse.getDefaultInstance());
    } else {
      context
          .membership()
          .moveLeader(
              target,
              failure -> {
                if (failure == null) {
                  call.answer(MoveLeaderResponse.getDefaultInstance());
                } else {
                  call.fail(failure);
                }
              });
    }
  }

  private boolean isVoter(long memberId) {
    for (MemberInfo member : context.cluster().members()) {
      if (member.id() == memberId) {
        return !member.learner();
      }
    }
    return false;
  }
}
