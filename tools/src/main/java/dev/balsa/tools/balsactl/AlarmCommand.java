package dev.balsa.tools.balsactl;

import dev.balsa.api.AlarmMember;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmResponse;
import dev.balsa.api.MaintenanceGrpc;
import java.util.List;
import picocli.CommandLine.Command;

@Command(
    name = "alarm",
    description =
        "Lists and disarms alarms, which a member raises when its store is full or corrupt.")
final class AlarmCommand extends CtlCommand {

  @Command(name = "list", description = "Lists the active alarms.")
  int list() {
    return print(output(alarms()));
  }

  private AlarmResponse alarms() {
    return read(
        MaintenanceGrpc.getAlarmMethod(),
        AlarmRequest.newBuilder().setAction(AlarmRequest.AlarmAction.GET).build());
  }

  @Command(name = "disarm", description = "Disarms all alarms.")
  int disarm() {
    AlarmResponse.Builder ended = AlarmResponse.newBuilder();
    for (AlarmMember each : alarms().getAlarmsList()) {
      AlarmResponse response =
          write(
              MaintenanceGrpc.getAlarmMethod(),
              AlarmRequest.newBuilder()
                  .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                  .setMemberID(each.getMemberID())
                  .setAlarm(each.getAlarm())
                  .build());
      ended.setHeader(response.getHeader()).addAllAlarms(response.getAlarmsList());
    }
    return print(output(ended.build()));
  }

  private CommandOutput output(AlarmResponse response) {
    List<String> lines =
        response.getAlarmsList().stream()
            .map(
                each ->
                    "memberID:"
                        + Long.toUnsignedString(each.getMemberID())
                        + " alarm:"
                        + each.getAlarm())
            .toList();
    FieldsOutput fields = FieldsOutput.of(response.getHeader());
    response
        .getAlarmsList()
        .forEach(
            each ->
                fields
                    .id("MemberID", each.getMemberID())
                    .add("AlarmType", each.getAlarm())
                    .blank());
    return CommandOutput.of(response).simple(() -> lines).fields(fields);
  }
}
