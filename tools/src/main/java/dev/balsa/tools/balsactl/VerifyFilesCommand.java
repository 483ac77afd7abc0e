package dev.balsa.tools.balsactl;

import com.google.protobuf.Empty;
import dev.balsa.api.GrpcError;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.client.BalsaException;
import dev.balsa.server.api.wire.AutopilotMethods;
import dev.balsa.tools.balsactl.EachMember.Asking;
import dev.balsa.tools.output.FailureText;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "verify",
    description =
        "Verifies the checksums of the log and the store now, one server at a time, while it keeps"
            + " serving. A damaged member stops; with --balsa-join, it rebuilds itself.")
final class VerifyFilesCommand extends CtlCommand {
  private static final Duration USUAL_TIMEOUT = Duration.ofHours(1);

  @Option(names = "--cluster", description = "Verify every member of the cluster.")
  private boolean cluster;

  @Override
  public Integer call() {
    boolean[] failed = new boolean[1];
    new EachMember(ctl(), cluster).visit(target -> failed[0] |= !verify(target));
    return failed[0] ? UserError.FAILED : 0;
  }

  private boolean verify(Asking target) {
    long begin = System.nanoTime();
    String damage;
    try {
      // Shows with the usual timeout whether the server can be reached.
      var unused =
          target.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
      damage =
          target
              .withTimeoutOfAtLeast(ctl().flags().commandTimeoutOr(USUAL_TIMEOUT))
              .read(AutopilotMethods.VERIFY, Empty.getDefaultInstance())
              .getValue();
    } catch (BalsaException e) {
      String reason =
          GrpcError.UNKNOWN_SERVICE.is(e) || GrpcError.UNKNOWN_METHOD.is(e)
              ? "it runs etcd or an older release of Balsa"
              : FailureText.of(e);
      terminal().printError("Failed to verify " + target.endpoint() + " (" + reason + ")");
      return false;
    }
    if (damage.isEmpty()) {
      String took = EndpointCommand.took(System.nanoTime() - begin);
      terminal().println(target.endpoint() + " is intact: took = " + took);
    } else {
      terminal().printError(target.endpoint() + " is damaged: " + damage);
    }
    return damage.isEmpty();
  }
}
