package dev.balsa.server.api.services;

import com.google.protobuf.Empty;
import com.google.protobuf.StringValue;
import dev.balsa.api.ServerError;
import dev.balsa.server.api.calls.ApiContext;
import dev.balsa.server.api.calls.CallAuthorizer;
import dev.balsa.server.api.calls.MethodBinder;
import dev.balsa.server.api.calls.UnaryCall;
import dev.balsa.server.api.wire.AutopilotMethods;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.membership.ShrinkOutcome;
import dev.balsa.server.member.upgrade.UpgradeFinisher;
import dev.balsa.server.platform.errors.DataDamagedException;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import dev.balsa.server.state.command.ClusterStatusProto.ShrinkToRequest;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.util.function.Consumer;

/** {@code balsa.Autopilot}: the cluster's status and settings; see {@link AutopilotMethods}. */
record AutopilotService(ApiContext context) {

  ServerServiceDefinition bind(MethodBinder binder) {
    return binder
        .service(AutopilotMethods.SERVICE_NAME)
        .unaryOnLearners("ClusterStatus", this::status)
        .unaryOnLearners("Verify", this::verify)
        .unary("SetVoters", this::setVoters)
        .unary("ShrinkTo", this::shrinkTo)
        .unary("PauseAutopilot", (bytes, call) -> setPaused(bytes, call, true))
        .unary("ResumeAutopilot", (bytes, call) -> setPaused(bytes, call, false))
        .unary("FinishUpgrade", this::finishUpgrade)
        .build();
  }

  private void status(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(Empty.parser(), bytes);
    if (context.authorizer().isPermitted(call, CallAuthorizer.KNOWN)) {
      context.membership().queryClusterStatus(status -> call.answer(WireMessage.of(status)));
    }
  }

  private void verify(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(Empty.parser(), bytes);
    if (context.authorizer().isPermitted(call, CallAuthorizer.ROOT)) {
      context.maintenance().damage().verify(outcome -> verified(call, outcome));
    }
  }

  private static void verified(UnaryCall call, Throwable outcome) {
    if (outcome == null) {
      call.answer(StringValue.getDefaultInstance());
    } else if (outcome instanceof DataDamagedException damage) {
      call.answer(StringValue.of(damage.details()));
    } else { // a code that clients do not retry: each attempt would be another pass
      call.fail(
          Status.FAILED_PRECONDITION.withDescription(
              "the verification has failed: " + outcome.getMessage()));
    }
  }

  private void setVoters(byte[] bytes, UnaryCall call) throws IOException {
    int voters = SetVotersRequest.parseFrom(bytes).getVoters();
    if (voters < 1 || voters > AutopilotState.MAX_VOTERS) {
      call.fail(
          Status.INVALID_ARGUMENT.withDescription(
              ServerError.prefixed(
                  "the number of voters must be from 1 to " + AutopilotState.MAX_VOTERS)));
    } else {
      change(call, reply -> context.membership().setVoters(voters, reply));
    }
  }

  private void shrinkTo(byte[] bytes, UnaryCall call) throws IOException {
    String name = ShrinkToRequest.parseFrom(bytes).getName();
    Runnable permitted = () -> context.membership().shrinkTo(name, ended -> shrunk(call, ended));
    context.authorizer().authorizeAfterCatchUp(call, CallAuthorizer.ROOT, permitted);
  }

  private void shrunk(UnaryCall call, ShrinkOutcome outcome) {
    switch (outcome) {
      case ShrinkOutcome.Done(ClusterStatus status) -> call.answer(WireMessage.of(status));
      case ShrinkOutcome.Refused(String reason) ->
          call.fail(
              Status.FAILED_PRECONDITION.withDescription(
                  ServerError.prefixed("cannot shrink the cluster: " + reason)));
      case ShrinkOutcome.Unfinished(String what) ->
          call.fail(
              Status.DEADLINE_EXCEEDED.withDescription(
                  ServerError.prefixed(
                      "the shrink is unfinished, so repeat it; it has waited for " + what)));
    }
  }

  private void setPaused(byte[] bytes, UnaryCall call, boolean paused) throws IOException {
    RequestChecks.verify(Empty.parser(), bytes);
    change(call, reply -> context.membership().setPaused(paused, reply));
  }

  private void finishUpgrade(byte[] bytes, UnaryCall call) throws IOException {
    RequestChecks.verify(Empty.parser(), bytes);
    Runnable permitted =
        () -> {
          if (context.cluster().format() == ClusterFormat.LATEST) {
            call.answer(WireMessage.of(context.membership().clusterStatus()));
            return;
          }
          UpgradeFinisher.finish(
              context.memberApi(),
              obstacles ->
                  call.fail(
                      Status.FAILED_PRECONDITION.withDescription(
                          ServerError.prefixed("cannot finish the upgrade: " + obstacles))),
              outcome -> answer(call, outcome));
        };
    // The member list has to be current, also without users.
    context
        .authorizer()
        .authorize(
            call, CallAuthorizer.ROOT, () -> context.authorizer().afterCatchUp(call, permitted));
  }

  private void change(UnaryCall call, Consumer<CommandReply> propose) {
    Runnable permitted =
        () -> {
          if (context.cluster().autopilot().enabled()) {
            propose.accept(outcome -> answer(call, outcome));
          } else {
            call.fail(
                Status.FAILED_PRECONDITION.withDescription(
                    ServerError.prefixed(
                        "the cluster does not manage its own membership: run all voters"
                            + " with --balsa-join, and see balsactl cluster status")));
          }
        };
    context.authorizer().authorizeAfterCatchUp(call, CallAuthorizer.ROOT, permitted);
  }

  private void answer(UnaryCall call, CommandOutcome outcome) {
    if (outcome instanceof CommandOutcome.Failed failed) {
      call.fail(failed.error());
    } else {
      call.answer(WireMessage.of(context.membership().clusterStatus()));
    }
  }
}
