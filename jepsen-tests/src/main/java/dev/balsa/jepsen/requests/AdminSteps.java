package dev.balsa.jepsen.requests;

import com.google.protobuf.Int64Value;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import com.google.protobuf.Timestamp;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmResponse;
import dev.balsa.api.AlarmType;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.DowngradeRequest;
import dev.balsa.api.DowngradeRequest.DowngradeAction;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.HistoryMethods;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.Member;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberAddResponse;
import dev.balsa.api.MemberListRequest;
import dev.balsa.api.MemberListResponse;
import dev.balsa.api.MemberPromoteRequest;
import dev.balsa.api.MemberRemoveRequest;
import dev.balsa.api.MemberUpdateRequest;
import dev.balsa.api.MoveLeaderRequest;
import dev.balsa.api.MoveMethods;
import dev.balsa.api.ObserverMethods;
import dev.balsa.api.SnapshotResponse;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WriteMethods;
import dev.balsa.programs.Ports;
import dev.balsa.server.api.wire.AutopilotMethods;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import dev.balsa.server.state.command.ClusterStatusProto.ShrinkToRequest;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;

/** Requests of operators: maintenance, membership, and Balsa's own services. */
record AdminSteps(Dice dice, Keys keys, StoreModel model, Setup setup) {

  /** The calls that read or rewrite the whole store. */
  Step wholeStore() {
    return switch (dice.below(5)) {
      case 0 -> hashes(dice.oneIn(2) ? 0 : model.revision());
      case 1 -> new Script().send(Call.empty(MaintenanceGrpc.getHashMethod())).step();
      case 2 -> new Script().send(Call.empty(MaintenanceGrpc.getDefragmentMethod())).step();
      case 3 ->
          new Script().expect(Call.empty(AutopilotMethods.VERIFY), StringValue.newBuilder()).step();
      default ->
          new Script().check(Call.empty(MaintenanceGrpc.getSnapshotMethod()), this::whole).step();
    };
  }

  private void whole(Answer snapshot) {
    snapshot.requireOkOr();
    long bytes = 0;
    for (Message part : snapshot.messages()) {
      bytes += Values.sizeOf(((SnapshotResponse) part).getBlob());
    }
    Violation.require(bytes > model.valueBytes(), "a snapshot of only %d bytes", bytes);
  }

  /** All members have the same history. */
  Step hashes(long revision) {
    Call call =
        Call.of(
            MaintenanceGrpc.getHashKVMethod(), HashKVRequest.newBuilder().setRevision(revision));
    return new Step(
        List.of(call),
        session -> {
          Set<Integer> hashes = new TreeSet<>();
          Route route = session.rootRoute();
          for (int member : session.members.running()) {
            Connection connection = session.members.connection(member);
            session.requireCurrent(connection);
            HashKVResponse response = route.at(connection).ask(call).as(HashKVResponse.class);
            // For the compacted revision, a member may remember the hash from before.
            if (response.getCompactRevision() == model.compactRevision()) {
              hashes.add(response.getHash());
            }
          }
          Violation.require(hashes.size() <= 1, "the members' hashes differ: %s", hashes);
        });
  }

  Step any() {
    return switch (dice.below(8)) {
      case 0 -> alarms();
      case 1 -> spareMember();
      case 2 -> moveLeader();
      case 3 -> downgrade();
      case 4 -> autopilot();
      case 5 -> health();
      case 6 -> times();
      default -> status();
    };
  }

  private Step status() {
    return new Script()
        .check(
            Call.empty(MaintenanceGrpc.getStatusMethod()),
            answer ->
                Messages.requireEqual(
                    "status",
                    Messages.header(model.revision()),
                    answer.as(StatusResponse.class).getHeader()))
        .check(
            list(dice.oneIn(2)),
            answer ->
                Messages.requireEqual(
                    "members",
                    setup.members(),
                    (int)
                        answer.as(MemberListResponse.class).getMembersList().stream()
                            .filter(member -> !member.getName().isEmpty())
                            .count()))
        .send(Call.empty(AutopilotMethods.STATUS))
        .send(Call.empty(WriteMethods.getTicketMethod()))
        .send(Call.empty(MoveMethods.getCheckMoveMethod()))
        .send(Call.empty(MoveMethods.getFinishMoveMethod()))
        .step();
  }

  private static Call list(boolean linearizable) {
    return Call.of(
        ClusterGrpc.getMemberListMethod(),
        MemberListRequest.newBuilder().setLinearizable(linearizable));
  }

  private Step health() {
    Call call =
        Call.of(
            dice.oneIn(2) ? HealthGrpc.getCheckMethod() : HealthGrpc.getWatchMethod(),
            HealthCheckRequest.newBuilder());
    Call unknown =
        Call.of(HealthGrpc.getCheckMethod(), HealthCheckRequest.newBuilder().setService("none"));
    return new Step(
        List.of(call, unknown),
        session -> {
          Route route = session.route();
          try (Exchange exchange = route.open(call)) {
            Messages.requireEqual(
                "health",
                HealthCheckResponse.ServingStatus.SERVING,
                exchange.next(HealthCheckResponse.class).getStatus());
          }
          Messages.requireEqual(
              "unknown service", Status.Code.NOT_FOUND, route.ask(unknown).status().getCode());
        });
  }

  private Step times() {
    Timestamp.Builder moment =
        Timestamp.newBuilder().setSeconds(dice.positive() % (1L << 32)).setNanos(dice.below(1000));
    return new Script()
        .send(
            Call.of(
                HistoryMethods.getTimeOfMethod(),
                Int64Value.newBuilder().setValue(keys.revision())))
        .check(
            Call.of(HistoryMethods.getRevisionAtMethod(), moment),
            answer -> {
              Status.Code code = answer.status().getCode();
              boolean future = moment.getSeconds() > Instant.now().getEpochSecond();
              if (code != (future ? Status.Code.INVALID_ARGUMENT : Status.Code.OUT_OF_RANGE)) {
                long found = answer.as(Int64Value.class).getValue();
                Violation.require(found <= model.revision(), "future revision %d", found);
              }
            })
        .step();
  }

  /** An alarm in the name of a member that does not exist stops puts until it is disarmed. */
  private Step alarms() {
    AlarmRequest.Builder alarm =
        AlarmRequest.newBuilder().setMemberID(dice.positive()).setAlarm(AlarmType.NOSPACE);
    MethodDescriptor<AlarmRequest, ?> method = MaintenanceGrpc.getAlarmMethod();
    return new Script()
        .expect(
            Call.of(method, AlarmRequest.newBuilder().setAlarm(AlarmType.CORRUPT)),
            AlarmResponse.newBuilder())
        .send(Call.of(method, alarm.setAction(AlarmRequest.AlarmAction.ACTIVATE)))
        .atEnd(Call.of(method, alarm.setAction(AlarmRequest.AlarmAction.DEACTIVATE)))
        .step();
  }

  private Step downgrade() {
    Function<DowngradeAction, Call> call =
        action ->
            Call.of(
                MaintenanceGrpc.getDowngradeMethod(),
                DowngradeRequest.newBuilder().setAction(action).setVersion("3.1"));
    return new Script()
        .refuse(call.apply(DowngradeAction.VALIDATE), EtcdError.INVALID_DOWNGRADE_TARGET_VERSION)
        .refuse(call.apply(DowngradeAction.ENABLE), EtcdError.INVALID_DOWNGRADE_TARGET_VERSION)
        .send(call.apply(DowngradeAction.CANCEL))
        .step();
  }

  private Step autopilot() {
    Consumer<Answer> check =
        answer -> {
          if (setup.has(Setup.Feature.JOIN) || answer.isTemporary()) {
            answer.requireOkOr();
          } else {
            Messages.requireEqual(
                "code", Status.Code.FAILED_PRECONDITION, answer.status().getCode());
          }
        };
    SetVotersRequest.Builder voters = SetVotersRequest.newBuilder().setVoters(setup.members());
    return new Script()
        .check(Call.of(AutopilotMethods.SET_VOTERS, voters), check)
        .check(
            Call.of(AutopilotMethods.SHRINK_TO, ShrinkToRequest.newBuilder().setName("nobody")),
            answer -> {
              if (!answer.isTemporary()) {
                Messages.requireEqual(
                    "code", Status.Code.FAILED_PRECONDITION, answer.status().getCode());
              }
            })
        .check(Call.empty(AutopilotMethods.PAUSE), check)
        .check(Call.empty(AutopilotMethods.RESUME), check)
        .send(Call.empty(AutopilotMethods.FINISH_UPGRADE))
        .step();
  }

  private Step moveLeader() {
    Function<Long, Call> move =
        id ->
            Call.of(
                MaintenanceGrpc.getMoveLeaderMethod(),
                MoveLeaderRequest.newBuilder().setTargetID(id));
    return new Step(
        List.of(move.apply(1L)),
        session -> {
          Route route = session.rootRoute();
          Answer status = route.ask(Call.empty(MaintenanceGrpc.getStatusMethod()));
          long target = status.as(StatusResponse.class).getHeader().getMemberId();
          for (int member : session.members.running()) {
            route
                .at(session.members.connection(member))
                .send(move.apply(target))
                .requireOkOr(EtcdError.NOT_LEADER, EtcdError.BAD_LEADER_TRANSFEREE);
          }
        });
  }

  /** A learner or an observer is added, never starts, and is removed. */
  private Step spareMember() {
    Function<String, Call> add =
        dice.oneIn(2)
            ? url -> add(ClusterGrpc.getMemberAddMethod(), url)
            : url -> add(ObserverMethods.getMemberAddMethod(), url);
    return new Step(
        List.of(add.apply("url"), update(1, "url"), promote(1), remove(1)),
        session -> {
          Route route = session.rootRoute();
          try {
            Answer added = route.send(add.apply(Ports.url(Ports.free())));
            long id = added.as(MemberAddResponse.class).getMember().getID();
            route.send(update(id, Ports.url(Ports.free()))).requireOkOr();
            route.send(promote(id)).requireRefusal(EtcdError.LEARNER_NOT_READY);
          } finally {
            removeSpareMembers(route);
          }
        });
  }

  static void removeSpareMembers(Route route) throws InterruptedException {
    for (Member member : route.ask(list(true)).as(MemberListResponse.class).getMembersList()) {
      if (member.getIsLearner() && member.getName().isEmpty()) {
        route.ask(remove(member.getID())).requireOkOr(EtcdError.MEMBER_NOT_FOUND);
      }
    }
  }

  private static Call add(MethodDescriptor<MemberAddRequest, ?> method, String url) {
    return Call.of(method, MemberAddRequest.newBuilder().addPeerURLs(url).setIsLearner(true));
  }

  private static Call update(long id, String url) {
    return Call.of(
        ClusterGrpc.getMemberUpdateMethod(),
        MemberUpdateRequest.newBuilder().setID(id).addPeerURLs(url));
  }

  private static Call promote(long id) {
    return Call.of(
        ClusterGrpc.getMemberPromoteMethod(), MemberPromoteRequest.newBuilder().setID(id));
  }

  private static Call remove(long id) {
    return Call.of(ClusterGrpc.getMemberRemoveMethod(), MemberRemoveRequest.newBuilder().setID(id));
  }
}
