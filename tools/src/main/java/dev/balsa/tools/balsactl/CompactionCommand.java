package dev.balsa.tools.balsactl;

import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
    name = "compaction",
    aliases = "compact",
    description = "Removes the history before a revision.")
final class CompactionCommand extends CtlCommand {

  @Parameters(paramLabel = "REVISION", description = "The oldest revision to keep.")
  private List<String> arguments;

  @Option(names = "--physical", description = "Wait until the old revisions are removed from disk.")
  private boolean physical;

  @Override
  public Integer call() {
    exactly(1, arguments, "compaction command needs 1 argument");
    String text = arguments.get(0);
    long revision =
        text.matches("[-+]?[0-9]+|[a-zA-Z]*") // etcdctl accepts this and reports a bad revision
            ? number(text, "bad revision")
            : new MomentResolver(this).revision("compaction", text, Ranges.from(bytes("")));
    var unused =
        client()
            .raw()
            .write(
                KVGrpc.getCompactMethod(),
                CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build())
            .await();
    terminal().workIsDone();
    terminal().println("compacted revision " + revision);
    return 0;
  }
}
