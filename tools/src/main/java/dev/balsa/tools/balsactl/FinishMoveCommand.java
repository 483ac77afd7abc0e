package dev.balsa.tools.balsactl;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Empty;
import dev.balsa.api.GrpcError;
import dev.balsa.api.MoveMethods;
import dev.balsa.client.InvalidRequestException;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "finish-move",
    description = {
      "Finishes a cluster's move from etcd, without downtime.",
      "The cluster then records the times of changes and accepts any number of observers."
          + " Afterwards you cannot roll back to etcd member by member. Every member must be"
          + " running."
    })
final class FinishMoveCommand extends CtlCommand {

  private static final String NOTHING_TO_FINISH =
      "Nothing to finish: this is already a full Balsa cluster";

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  public Integer call() {
    BoolValue finished = check();
    if (finished.getValue()) {
      terminal()
          .printError(
              "Afterwards you cannot roll back to etcd member by member: neither etcd nor"
                  + " an older release of Balsa can be a member again, and convert-to-etcd is"
                  + " refused. A backup can still be restored into etcd.");
      if (!yes) {
        confirm();
      }
      finished = write(MoveMethods.getFinishMoveMethod(), Empty.getDefaultInstance());
    }
    return print(
        CommandOutput.of(finished)
            .simple(finished.getValue() ? "The move from etcd is finished" : NOTHING_TO_FINISH));
  }

  private BoolValue check() {
    try {
      return read(MoveMethods.getCheckMoveMethod(), Empty.getDefaultInstance());
    } catch (InvalidRequestException e) {
      throw GrpcError.UNKNOWN_SERVICE.is(e)
          ? new UserError(
              UserError.FAILED,
              "cannot finish the move from etcd: this endpoint runs etcd or an older release of"
                  + " Balsa: run this release on every member first")
          : e;
    }
  }

  private void confirm() {
    terminal().printError("Finish the move? [y/N]");
    String reply = terminal().readLine();
    if (reply == null || !reply.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
      throw new UserError(UserError.FAILED, "nothing was changed: answer yes, or set --yes");
    }
  }
}
