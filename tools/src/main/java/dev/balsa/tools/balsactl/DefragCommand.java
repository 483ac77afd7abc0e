package dev.balsa.tools.balsactl;

import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.client.BalsaException;
import dev.balsa.tools.balsactl.EachMember.Asking;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "defrag",
    description =
        "Frees the disk space of deleted data, one server at a time. An etcd server blocks"
            + " requests meanwhile; a Balsa server keeps serving.")
final class DefragCommand extends CtlCommand {

  private static final Duration SHORTEST = Duration.ofMinutes(1);

  @Option(names = "--cluster", description = "Defragment every member of the cluster.")
  private boolean cluster;

  @Override
  public Integer call() {
    EachMember members = new EachMember(ctl(), cluster).ofOneCluster();
    boolean[] failed = new boolean[1];
    members.visit(target -> failed[0] |= !defragment(target));
    return failed[0] ? UserError.FAILED : 0;
  }

  private boolean defragment(Asking target) {
    long begin = System.nanoTime();
    String member = " etcd member[" + target.endpoint() + "]. took ";
    try {
      // Shows with the usual timeout whether the server can be reached.
      var unused =
          target.read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance());
      var unusedToo =
          target
              .withTimeoutOfAtLeast(SHORTEST)
              .write(MaintenanceGrpc.getDefragmentMethod(), DefragmentRequest.getDefaultInstance());
    } catch (BalsaException e) {
      String took = EndpointCommand.took(System.nanoTime() - begin);
      terminal()
          .printError("Failed to defragment" + member + took + ". (" + BalsaCtl.explain(e) + ")");
      return false;
    }
    String took = EndpointCommand.took(System.nanoTime() - begin);
    terminal().workIsDone();
    terminal().println(RawBytes.of("Finished defragmenting" + member + took));
    return true;
  }
}
