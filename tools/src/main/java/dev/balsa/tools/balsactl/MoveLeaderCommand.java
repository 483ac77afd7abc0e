package dev.balsa.tools.balsactl;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MoveLeaderRequest;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.tools.balsactl.EachMember.Asking;
import java.util.ArrayList;
import java.util.List;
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
    long target = hexId(only(arguments, "move-leader command needs 1 argument"), "member ID arg");
    List<Long> from = new ArrayList<>();
    new EachMember(ctl(), false).visit(leader -> transferLeadership(leader, target, from));
    if (from.isEmpty()) {
      throw new UserError(
          UserError.FAILED, "no leader endpoint given at " + ctl().flags().endpoints());
    }
    terminal()
        .println(
            "Leadership transferred from "
                + Long.toHexString(from.get(0))
                + " to "
                + Long.toHexString(target));
    return 0;
  }

  private void transferLeadership(Asking leader, long target, List<Long> from) {
    StatusResponse status =
        leader.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
    long id = status.getHeader().getMemberId();
    if (from.isEmpty() && status.getLeader() == id) {
      leader.write(
          MaintenanceGrpc.getMoveLeaderMethod(),
          MoveLeaderRequest.newBuilder().setTargetID(target).build());
      from.add(id);
    }
  }
}
