package dev.balsa.tools.balsactl;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MoveLeaderRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.tools.balsactl.EachMember.Asking;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
    name = "move-leader",
    description =
        "Transfers leadership to another member. The leader must be one of the " + "endpoints.")
final class MoveLeaderCommand extends CtlCommand {

  @Parameters(paramLabel = "ID", description = "ID of the new leader, in hexadecimal.")
  private List<String> arguments;

  @Override
  public Integer call() {
    long target = memberId(only(arguments, "move-leader command needs 1 argument"));
    List<CommandOutput> done = new ArrayList<>();
    new EachMember(ctl(), false)
        .ofOneCluster()
        .visit(
            member -> {
              // A member that is down must not fail the command once the leadership has moved.
              if (done.isEmpty()) {
                transferLeadership(member, target).ifPresent(done::add);
              }
            });
    if (done.isEmpty()) {
      throw new UserError(
          UserError.BAD_ARGS, "no leader endpoint given at " + ctl().flags().endpoints());
    }
    terminal().workIsDone();
    return print(done.get(0));
  }

  /** Empty if this member is not the leader. */
  private static Optional<CommandOutput> transferLeadership(Asking member, long target) {
    StatusResponse status =
        member.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    long id = status.getHeader().getMemberId();
    if (status.getLeader() != id) {
      return Optional.empty();
    }
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(target).build();
    return Optional.of(
        CommandOutput.of(member.write(MaintenanceGrpc.getMoveLeaderMethod(), request))
            .simple(
                "Leadership transferred from "
                    + Long.toHexString(id)
                    + " to "
                    + Long.toHexString(target)));
  }
}
