package dev.balsa.tools.bench.compare;

import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "restart",
    description =
        "How long a start takes with many keys: fills a server, stops it, starts it, kills it, "
            + "starts it again, and measures each time until its log says that it serves clients; "
            + "then reads all keys by pages of 10,000. Server A is left out where it would take "
            + "too long.",
    footer = {
      "",
      "Examples:",
      "  bench restart --keys 1000000,10000000     etcd beside Balsa with a million, then Balsa",
      "                                            alone with ten",
      "  bench restart --a-keys-max 0 --keys 2600000 --value-size 16384 --random-values",
      "                                            40 GiB, more than fits into memory; it wants",
      "                                            twice as much on the disk"
    })
public final class RestartCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Option(
      names = "--keys",
      split = ",",
      paramLabel = "N",
      defaultValue = "1000000",
      description = "How many keys; several are measured one after the other. ${DEFAULT-VALUE}.")
  private List<Long> keys;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "How long a value is; ${DEFAULT-VALUE} unless said otherwise.")
  private int valueBytes = 64;

  @Option(names = "--random-values", description = "Values that no compression makes smaller.")
  private boolean randomValues;

  @Option(names = "--a", paramLabel = "CMD", description = "Server A: ${DEFAULT-VALUE}.")
  private String commandA = "etcd --quota-backend-bytes=8589934592";

  @Option(
      names = "--a-keys-max",
      paramLabel = "N",
      description = "Server A only with so many keys; ${DEFAULT-VALUE} unless said otherwise.")
  private long keysMaxA = 1_000_000;

  @Option(
      names = "--b",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa} --quota-backend-bytes=-1",
      description = "Server B; Balsa without a quota unless said otherwise.")
  private String commandB;

  @Mixin private DataPlace disk;

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(TwoServers.heading(commandA, commandB));
    for (long count : keys) {
      ServerTurn ofA = count <= keysMaxA ? measure(commandA, count) : null;
      ServerTurn ofB = measure(commandB, count);
      PairedTurns comparison = new PairedTurns(List.of(), PerformanceGoals.NONE);
      comparison.add(ofA == null ? ofB.unknown() : ofA, ofB);
      out.println();
      out.print(TextTable.of(comparison));
      out.flush();
    }
    return 0;
  }

  private ServerTurn measure(String command, long count) throws IOException, InterruptedException {
    try (ScratchDirectory data = disk.fresh()) {
      ManyKeys many = new ManyKeys(count, valueBytes, randomValues);
      return new ServerTurn(List.of(), many.measure(command, data.path()));
    }
  }
}
