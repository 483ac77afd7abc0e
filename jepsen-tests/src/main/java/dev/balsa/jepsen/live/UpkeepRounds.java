package dev.balsa.jepsen.live;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The command {@code upkeep-rounds}, a short form of {@link Live}. */
@Command(
    name = "upkeep-rounds",
    sortOptions = false,
    mixinStandardHelpOptions = true,
    description = {
      "Kills a server during compactions, snapshots, defragmentations and key index saves,"
          + " and kills restores. No acknowledged write may be lost, and all data must remain"
          + " usable.",
      ""
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {"0:it was", "1:it was not", "2:wrong arguments"})
public final class UpkeepRounds implements Callable<Integer> {

  @Option(names = "--rounds", description = "Number of kills of each kind.", defaultValue = "20")
  private int rounds;

  @Option(
      names = "--work",
      split = ",",
      description = "compaction, snapshot, defrag, turns, index, restore; default all.",
      defaultValue = "compaction,snapshot,defrag,turns,index,restore")
  private List<String> kinds;

  @Option(names = "--keys", description = "Keys in the store.", defaultValue = "60000")
  private int keys;

  @Option(names = "--seed", description = "Seed for the timing of the kills.")
  private long seed = ProcessHandle.current().pid();

  @Option(names = "--server", description = "The server.", defaultValue = "server/bin/balsa")
  private Path program;

  @Option(names = "--balsautl", description = "What restores.", defaultValue = "tools/bin/balsautl")
  private Path balsautl;

  @Override
  public Integer call() {
    String faults = kinds.stream().map(kind -> "amid-" + kind).collect(Collectors.joining(","));
    return Live.command()
        .execute(
            "--members=1",
            "--features=none",
            "--workload=put",
            "--nemesis=" + faults,
            "--rounds=" + rounds * kinds.size(),
            "--keys=" + keys,
            "--seed=" + seed,
            "--program=" + program,
            "--balsautl=" + balsautl);
  }

  public static void main(String[] arguments) {
    CommandLine command = new CommandLine(new UpkeepRounds());
    // The launch script passes a server, which the user may override.
    command.setOverwrittenOptionsAllowed(true);
    System.exit(command.execute(arguments));
  }
}
