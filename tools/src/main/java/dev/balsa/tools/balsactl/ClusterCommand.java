package dev.balsa.tools.balsactl;

import com.google.protobuf.Empty;
import dev.balsa.api.GrpcError;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.server.api.wire.AutopilotMethods;
import dev.balsa.server.api.wire.ShrinkAttempts;
import dev.balsa.server.state.apply.AutopilotState;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl cluster …}. */
@Command(
    name = "cluster",
    description =
        "Shows the state of the cluster, finishes upgrades, and steers one that runs with --balsa-join.")
final class ClusterCommand extends CtlCommand {

  @Command(
      name = "status",
      description = {
        "Prints voters, observers, zones, and how many failures the cluster can survive.",
        "With --balsa-join, also prints what the automation waits for. One member responds from its"
            + " own view, also without a leader."
      })
  int status() {
    ClusterStatus status = call(() -> read(AutopilotMethods.STATUS, Empty.getDefaultInstance()));
    ClusterStatusView view = new ClusterStatusView(status);
    return print(
        CommandOutput.of(status)
            .simple(() -> view.lines().stream().map(RawBytes::of).toList())
            .table(view::members));
  }

  @Command(
      name = "set-voters",
      description =
          "Changes how many members vote; the cluster promotes or demotes members itself.")
  int setVoters(
      @Parameters(paramLabel = "NUMBER", description = "Usually 3 or 5.") List<String> arguments) {
    long voters =
        number(
            only(arguments, "cluster set-voters needs one argument, the number of voters"),
            "bad number of voters");
    if (voters < 1 || voters > AutopilotState.MAX_VOTERS) {
      throw new UserError(
          UserError.BAD_ARGS,
          "the number of voters must be from 1 to " + AutopilotState.MAX_VOTERS);
    }
    var request = SetVotersRequest.newBuilder().setVoters((int) voters).build();
    ClusterStatus status = call(() -> write(AutopilotMethods.SET_VOTERS, request));
    if (voters % 2 == 0) {
      terminal().printError(voters + " voters survive no more failures than " + (voters - 1));
    }
    String later = "";
    if (status.getPaused()) {
      later = "; it takes effect after balsactl cluster resume";
    } else if (status.getMembersCount() < voters) {
      later = "; start " + (voters - status.getMembersCount()) + " more with --balsa-join";
    }
    return print(
        CommandOutput.of(status).simple("The number of voters is set to " + voters + later));
  }

  @Command(
      name = "shrink-to",
      description = {
        "Makes one member the only one, so that the other machines can be switched off.",
        "The other members stop, and join again only with empty directories. After a failure, repeat"
            + " the command."
      })
  int shrinkTo(
      @Parameters(paramLabel = "NAME", description = "The name or the ID of the member to keep.")
          List<String> arguments) {
    String name = only(arguments, "cluster shrink-to needs one argument, the member to keep");
    ClusterStatus status =
        call(
            () ->
                ShrinkAttempts.run(
                    name,
                    OutcomeUnknownException.class,
                    each -> write(AutopilotMethods.SHRINK_TO, each)));
    return print(
        CommandOutput.of(status)
            .simple(RawBytes.of(name + " is the only member; the others can be switched off")));
  }

  @Command(
      name = "pause",
      description = {
        "Pauses automatic promotions, demotions and removals, for maintenance.",
        "A voter that stops then keeps its vote. New members still join as observers."
      })
  int pause() {
    return set(AutopilotMethods.PAUSE, "Automatic membership changes are paused");
  }

  @Command(name = "resume", description = "Resumes automatic membership changes.")
  int resume() {
    return set(AutopilotMethods.RESUME, "Automatic membership changes are resumed");
  }

  @Command(
      name = "finish-upgrade",
      description = {
        "Enables what the previous release cannot read. Afterwards you cannot roll back.",
        "Every member must be up and run the new release. balsactl cluster status says what it"
            + " enables."
      })
  int finishUpgrade() {
    return set(
        AutopilotMethods.FINISH_UPGRADE,
        "The upgrade is finished; the cluster refuses members of older releases that lack its format");
  }

  private int set(MethodDescriptor<Empty, ClusterStatus> method, String done) {
    return call(() -> change(method, Empty.getDefaultInstance(), done));
  }

  private static <T> T call(Supplier<T> request) {
    try {
      return request.get();
    } catch (InvalidRequestException e) {
      throw GrpcError.UNKNOWN_SERVICE.is(e)
          ? new UserError(
              UserError.FAILED,
              "this endpoint runs etcd: use balsactl member list and"
                  + " balsactl endpoint status --cluster")
          : e;
    }
  }
}
