package dev.balsa.tools.balsautl;

import dev.balsa.mvcc.MvccException;
import dev.balsa.mvcc.SavedIndex;
import dev.balsa.mvcc.Store;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.server.storage.directory.StartPolicy;
import dev.balsa.server.storage.directory.StartProblem;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.tools.output.ShellWords;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

@Command(
    name = "check",
    description =
        "Checks the data directory of a stopped member without changing it: the log's"
            + " checksum chain, the checksum of every store record, the consistency of the"
            + " history, the saved key index against the history, whether store and log match,"
            + " and whether a start would use them.",
    footer = {
      "",
      "If it finds damage, it prints what to do. A torn log tail is not damage: the server"
          + " truncates it at startup. A damaged key index is harmless: you may delete the file"
          + " or leave it, and the next start rebuilds it from the history.",
    })
final class CheckFilesCommand implements Callable<Integer> {

  private static final String OK = "ok";
  private static final String DAMAGED = "damaged";
  private static final String INDEX = "index";
  private static final String START = "start";

  @Parameters(paramLabel = "DIR", description = "The data directory.")
  private Path dataDir;

  @Mixin private StoppedMemberFlags flags;
  @Mixin private OutputFlags output;

  private final List<OutputFlags.Row> rows = new ArrayList<>();
  private boolean damaged;

  /** Whether there is damage that a restart cannot repair. */
  private boolean unrecoverable;

  /** Whether a row names a remedy that comes before a rebuild. */
  private boolean hasRemedy;

  @Override
  public Integer call() throws IOException {
    StoppedMemberDirectories member = flags.in(dataDir);
    DirectoryLock lock = member.lockToRead();
    try (lock) {
      LogCheck log = LogCheck.read(member.disk(), member.walDir());
      row("log", log.problem(), log.summary());
      StartFacts found = member.facts();
      if (member.hasStore() || !member.hasLogOfBalsa()) {
        checkStore(log, member, found);
      } else {
        String loss = member.lossOfStore();
        row(
            "store",
            loss != null ? loss : mismatch(log, member, found, null),
            "missing; a start rebuilds it from the log");
      }
      checkStart(member, found);
    }
    output.print(List.of("PART", "STATE", "DETAILS"), rows);
    printAdvice();
    return damaged ? BalsaUtl.FAILED : 0;
  }

  /** Prints advice for people; programs read the rows. */
  private void printAdvice() {
    if (unrecoverable && !hasRemedy) {
      PrintWriter err = output.err();
      err.println("What to do: do not start a member on this directory again.");
      err.println("  If the cluster has other members, rebuild this one from them:");
      err.println(
          "    balsactl --endpoints OTHER-MEMBERS member rebuild "
              + ShellWords.join(flags.arguments(dataDir)));
      err.println("  If it is the only member, restore its last backup:");
      err.println("    balsautl snapshot restore BACKUP --data-dir NEW-DIRECTORY");
      err.flush();
    }
  }

  /** Adds a row if a start does not get as far as opening log and store. */
  private void checkStart(StoppedMemberDirectories member, StartFacts found) {
    StartPolicy.Decision decision = StartPolicy.decide(found, StartPolicy.Flags.NONE);
    if (decision.action() == StartPolicy.Action.FINISH_MOVE) {
      row(START, "the next start finishes an interrupted move, and may set these data aside", "");
    }
    decision.problem().ifPresent(problem -> row(START, problem.text(member.files(), found), ""));
  }

  /** Why a start refuses what log and store say; null if it does not. */
  private String mismatch(
      LogCheck log, StoppedMemberDirectories member, StartFacts named, Store store)
      throws IOException {
    StartFacts found = named.with(log.contentsWith(store, named.storeUsed()));
    Optional<StartProblem> problem = StartPolicy.decide(found, StartPolicy.Flags.NONE).problem();
    if (log.problem() != null
        || problem.equals(StartPolicy.decide(named, StartPolicy.Flags.NONE).problem())) {
      return null; // another row has the reason
    }
    hasRemedy = problem.orElseThrow() != StartProblem.PART_LOST;
    return problem.orElseThrow().text(member.files(), found);
  }

  private void checkStore(LogCheck log, StoppedMemberDirectories member, StartFacts found)
      throws IOException {
    Path directory = member.store();
    IndexCheck index = new IndexCheck(member, directory);
    boolean storeIntact = false;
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
      String mismatch = mismatch(log, member, found, store);
      row("together", mismatch, "the store has applied the log up to " + store.appliedIndex());
      index.expect(store);
      storeIntact = true;
    } catch (MvccException | IllegalArgumentException e) {
      row("store", e.getMessage(), "");
    }
    if (storeIntact && index.exists()) {
      index.read(output.err());
      row(INDEX, index.problem(), index.summary());
    }
  }

  private void row(String part, String problem, String details) {
    damaged |= problem != null;
    unrecoverable |= problem != null && !part.equals(INDEX) && !part.equals(START);
    String state = problem == null ? OK : DAMAGED;
    String text = problem == null ? details : problem;
    rows.add(
        new OutputFlags.Row()
            .put("PART", "part", part)
            .put("STATE", "state", state)
            .put("DETAILS", "details", text));
  }
}
