package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.SavedIndex;
import dev.balsa.mvcc.Store;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.tools.output.ShellWords;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "check",
    description =
        "Checks the data directory of a stopped member, reading every byte that counts and changing"
            + " none: the chain of checksums of the log, every record of the store with its"
            + " checksum, the history against itself, the saved key index against the history, and"
            + " whether store and log belong together.",
    footer = {
      "",
      "What to do about damage is said with it. A torn end of the log is no damage: the server"
          + " cuts it off when it starts. A damaged key index does no harm: delete the file, or"
          + " leave it; the next start reads the history instead, and it is saved anew.",
    })
final class CheckFilesCommand implements Callable<Integer> {

  private static final String OK = "ok";
  private static final String DAMAGED = "damaged";
  private static final String INDEX = "index";

  @Parameters(paramLabel = "DIR", description = "The data directory.")
  private Path dataDir;

  @Mixin private StoppedMemberFlags flags;
  @Mixin private OutputFlags output;

  private final List<OutputFlags.Row> rows = new ArrayList<>();
  private boolean damaged;

  /** Whether there is damage that a restart cannot repair. */
  private boolean beyondRepair;

  @Override
  public Integer call() throws IOException {
    StoppedMemberDirectories member = flags.in(dataDir);
    DirectoryLock lock = member.lockToRead();
    try (lock) {
      LogCheck log = LogCheck.read(member.disk(), member.walDir());
      row("log", log.problem(), log.summary());
      checkStore(log, member, member.store());
    }
    output.print(List.of("PART", "STATE", "DETAILS"), rows);
    advise();
    return damaged ? BalsaUtl.FAILED : 0;
  }

  /** Prints advice for people; programs read the rows. */
  private void advise() {
    if (beyondRepair) {
      PrintWriter err = output.err();
      err.println("What to do: this directory must not be served any more.");
      err.println("  One of several members, which the others then bring up to date:");
      err.println(
          "    balsactl --endpoints OTHER-MEMBERS member rebuild "
              + ShellWords.join(flags.arguments(dataDir)));
      err.println("  The only member, from its last backup:");
      err.println("    balsautl snapshot restore BACKUP --data-dir NEW-DIRECTORY");
      err.flush();
    }
  }

  private void checkStore(LogCheck log, StoppedMemberDirectories member, Path directory)
      throws IOException {
    IndexCheck index = new IndexCheck(member, directory);
    boolean whole = false;
    try (Store store = member.openStore(directory, output.err(), SavedIndex.NONE)) {
      ClusterState cluster = ClusterState.load(store);
      // Reads every record of every space and verifies its checksum.
      int hash = store.view().hash();
      row(
          "store",
          null,
          String.format(
              "revision %d, compacted %d, %d keys, %d leases, %d members, hash %08x",
              store.view().revision(),
              store.view().compactRevision(),
              store.view().keyCount(),
              store.leases().size(),
              cluster.snapshot().members().size(),
              hash));
      String apart = log.problem() == null ? log.apartFrom(store.appliedIndex()) : null;
      row("together", apart, "the store has applied the log up to " + store.appliedIndex());
      index.expect(store);
      whole = true;
    } catch (MvccException | IllegalArgumentException e) {
      row("store", e.getMessage(), "");
    }
    if (whole && index.isThere()) {
      index.read(output.err());
      row(INDEX, index.problem(), index.summary());
    }
  }

  private void row(String part, String problem, String details) {
    damaged |= problem != null;
    beyondRepair |= problem != null && !part.equals(INDEX);
    String state = problem == null ? OK : DAMAGED;
    String text = problem == null ? details : problem;
    rows.add(
        new OutputFlags.Row()
            .put("PART", "part", part)
            .put("STATE", "state", state)
            .put("DETAILS", "details", text));
  }
}
