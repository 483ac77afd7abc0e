package dev.balsa.server.api.services;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Empty;
import dev.balsa.api.MoveMethods;
import dev.balsa.api.ServerError;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.calls.WriteCall;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MoveReadiness;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.MemberInfo;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * {@code balsa.Move}: finishes a move from etcd; see {@link MoveMethods}. Every member is asked
 * first, because etcd stops at the entry that finishes it.
 */
record MoveService(ApiContext context) {

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(MoveMethods.SERVICE_NAME)
        .unary("CheckMove", (bytes, call) -> whenReady(bytes, call, () -> call.answer(reply(true))))
        .unary("FinishMove", (bytes, call) -> whenReady(bytes, call, () -> propose(call)))
        .build();
  }

  private void whenReady(byte[] bytes, UnaryCall call, Runnable next) throws IOException {
    RequestChecks.verify(Empty.parser(), bytes);
    context
        .authorizer()
        .authorize(
            call,
            CallAuthorizer.ROOT,
            () -> context.authorizer().afterCatchUp(call, () -> queryMembers(call, next)));
  }

  private void queryMembers(UnaryCall call, Runnable next) {
    ClusterView cluster = context.cluster();
    List<MemberInfo> others =
        cluster.members().stream().filter(member -> member.id() != cluster.memberId()).toList();
    Map<Long, MoveReadiness> responses = new ConcurrentHashMap<>();
    if (others.isEmpty() || !cluster.etcdMode().isOn()) {
      decide(List.of(), responses, call, next);
      return;
    }
    AtomicInteger missing = new AtomicInteger(others.size());
    for (MemberInfo other : others) {
      context
          .membership()
          .queriesTo(other.id())
          .moveReadiness(
              readiness -> {
                responses.put(other.id(), readiness);
                if (missing.decrementAndGet() == 0) {
                  call.continueOnLoop(() -> decide(others, responses, call, next));
                }
              });
    }
  }

  private void decide(
      List<MemberInfo> queried, Map<Long, MoveReadiness> responses, UnaryCall call, Runnable next) {
    String obstacles =
        queried.stream()
            .filter(member -> responses.get(member.id()) != MoveReadiness.READY)
            .map(member -> obstacle(member, responses.get(member.id())))
            .collect(Collectors.joining("; "));
    if (!context.cluster().etcdMode().isOn()) {
      call.answer(reply(false));
    } else if (obstacles.isEmpty()) {
      next.run();
    } else {
      call.fail(
          Status.FAILED_PRECONDITION.withDescription(
              ServerError.prefixed("cannot finish the move from etcd: " + obstacles)));
    }
  }

  private static String obstacle(MemberInfo member, MoveReadiness readiness) {
    return "member %s (%s) %s"
        .formatted(
            Long.toHexString(member.id()),
            member.name().isEmpty() ? String.join(",", member.peerUrls()) : member.name(),
            readiness == MoveReadiness.RUNS_ETCD
                ? "runs etcd: replace it with Balsa, or remove it"
                : "does not respond: start it, or remove it");
  }

  private void propose(UnaryCall call) {
    WriteCall.propose(
        context,
        CommandKind.FINISH_MOVE,
        new byte[0],
        call,
        CallAuthorizer.ROOT,
        outcome -> reply(true));
  }

  private static WireMessage reply(boolean wasUnfinished) {
    return WireMessage.of(BoolValue.of(wasUnfinished));
  }
}
