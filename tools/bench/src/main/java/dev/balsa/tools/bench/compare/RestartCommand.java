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
        "Measures startup with many keys: fills a server, restarts it after a stop and"
            + " after a kill, and times each start until it serves clients; then reads all keys"
            + " in pages of 10,000. Server A is skipped where it would take too long.",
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
      description =
          "Number of keys; several values are measured in turn (default: ${DEFAULT-VALUE}).")
  private List<Long> keys;

  @Option(
      names = "--value-size",
      paramLabel = "BYTES",
      description = "Value size (default: ${DEFAULT-VALUE}).")
  private int valueBytes = 64;

  @Option(names = "--random-values", description = "Use incompressible values.")
  private boolean randomValues;

  @Option(names = "--a", paramLabel = "CMD", description = "Server A: ${DEFAULT-VALUE}.")
  private String commandA = "etcd --quota-backend-bytes=8589934592";

  @Option(
      names = "--a-keys-max",
      paramLabel = "N",
      description = "Run server A only up to this number of keys (default: ${DEFAULT-VALUE}).")
  private long keysMaxA = 1_000_000;

  @Option(
      names = "--b",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa} --quota-backend-bytes=-1",
      description = "Server B (default: Balsa without a quota).")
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
