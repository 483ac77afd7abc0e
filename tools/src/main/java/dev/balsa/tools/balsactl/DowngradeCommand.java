package dev.balsa.tools.balsactl;

import dev.balsa.api.DowngradeRequest;
import dev.balsa.api.DowngradeRequest.DowngradeAction;
import dev.balsa.api.DowngradeResponse;
import dev.balsa.api.MaintenanceGrpc;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** The commands {@code balsactl downgrade …}. */
@Command(name = "downgrade", description = "Prepares the cluster for servers of an older version.")
final class DowngradeCommand extends CtlCommand {

  @Command(name = "validate", description = "Checks whether the cluster can be downgraded.")
  int validate(@Parameters(paramLabel = "VERSION", arity = "0..*") List<String> arguments) {
    return send(
        DowngradeAction.VALIDATE, version(arguments), "Downgrade validate success, cluster");
  }

  @Command(name = "enable", description = "Starts the downgrade.")
  int enable(@Parameters(paramLabel = "VERSION", arity = "0..*") List<String> arguments) {
    return send(DowngradeAction.ENABLE, version(arguments), "Downgrade enable success, cluster");
  }

  @Command(name = "cancel", description = "Cancels the downgrade.")
  int cancel() {
    return send(DowngradeAction.CANCEL, "", "Downgrade cancel success, cluster");
  }

  private static String version(List<String> arguments) {
    if (orEmpty(arguments).size() > 1) {
      throw new UserError(UserError.BAD_ARGS, "too many arguments");
    } else if (only(arguments, "TARGET_VERSION not provided").isEmpty()) {
      throw new UserError(UserError.BAD_ARGS, "target version not provided");
    }
    return arguments.get(0);
  }

  private int send(DowngradeAction action, String target, String done) {
    DowngradeResponse response =
        write(
            MaintenanceGrpc.getDowngradeMethod(),
            DowngradeRequest.newBuilder().setAction(action).setVersion(target).build());
    return print(
        CommandOutput.of(response)
            .simple(done + " version " + RawBytes.of(response.getVersion()))
            .fields(
                FieldsOutput.of(response.getHeader()).quoted("Version", response.getVersion())));
  }
}
