package dev.balsa.tools.bench.compare;

import dev.balsa.tools.bench.compare.ReaderLoad.Figures;
import dev.balsa.tools.bench.compare.ReaderLoad.Readers;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The command {@code bench observers}. */
@Command(
    name = "observers",
    description =
        "What readers and watchers cost the voters of a cluster, on observers and on the voters"
            + " themselves. Clients put keys at a fixed rate on the leader. Each phase with readers"
            + " runs between two phases with the puts alone, on the same processes. Prints the"
            + " median difference from these two, and in brackets the lowest and the highest.",
    footer = {
      "",
      "The observers run at a low priority, because they usually have machines of their own. They",
      "still share this one with the voters. Readers on the observers of another cluster show how",
      "much that alone costs.",
      "",
      "Examples:",
      "  bench observers",
      "  bench observers --observers 0                        the voters without observers",
      "  bench observers --voters etcd --observers 0          the same readers on etcd members",
      "  bench observers --voters 'etcd --max-learners=2'     Balsa observers of etcd members"
    })
public final class ObserversCommand implements Callable<Integer> {

  private static final int VOTERS = 3;
  private static final String LOW_PRIORITY = "nice -n 10 ";

  /** The share of the reads that must be answered in time. */
  private static final double ENOUGH = 0.98;

  private static final double MIN_READS = 1_000;

  @Spec private CommandSpec spec;

  @Option(
      names = "--voters",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "The program of the voters (default: Balsa).")
  private String voters;

  @Option(
      names = "--observer",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "The program of the observers: Balsa.")
  private String observer;

  @Option(
      names = "--observers",
      paramLabel = "N",
      description = "Number of observers (default: ${DEFAULT-VALUE}).")
  private int observers = 2;

  @Option(
      names = "--puts",
      paramLabel = "N",
      description = "Puts per second on the leader (default: ${DEFAULT-VALUE}).")
  private double puts = 500;

  @Option(
      names = "--reads",
      paramLabel = "N",
      description =
          "Reads per second (default: ${DEFAULT-VALUE}, or the observers' maximum on this"
              + " machine).")
  private double reads = 50_000;

  @Option(names = "--linearizable", description = "Only linearizable reads; both kinds by default.")
  private boolean linearizable;

  @Option(
      names = "--watchers",
      paramLabel = "N",
      description = "Number of single-key watchers (default: ${DEFAULT-VALUE}).")
  private long watchers = 100_000;

  @Option(
      names = "--run-in",
      paramLabel = "S",
      description = "Warm-up time before the first round (default: ${DEFAULT-VALUE}).")
  private double runIn = 30;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      description = "Number of rounds (default: ${DEFAULT-VALUE}).")
  private int rounds = 6;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Measurement time per phase (default: ${DEFAULT-VALUE}).")
  private double seconds = 2;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      description = "Warm-up time per phase (default: ${DEFAULT-VALUE}).")
  private double warmup = 0.5;

  @Mixin private DataPlace disk;

  /** What runs beside the puts. */
  private enum Phase {
    ALONE("puts alone", false, false),
    OTHERS_SERIALIZABLE("serializable readers on another cluster", true, false),
    OBSERVERS_SERIALIZABLE("serializable readers on the observers", true, false),
    OBSERVERS_LINEARIZABLE("linearizable readers on the observers", true, true),
    VOTERS_SERIALIZABLE("serializable readers on the voters", false, false),
    VOTERS_LINEARIZABLE("linearizable readers on the voters", false, true);

    private final String label;
    private final boolean onObservers;
    private final boolean linearizable;

    Phase(String label, boolean onObservers, boolean linearizable) {
      this.label = label;
      this.onObservers = onObservers;
      this.linearizable = linearizable;
    }
  }

  /** A phase, and the puts alone before and after it. */
  private record Sample(Figures figures, Figures before, Figures after) {

    double percentMore(ToDoubleFunction<Figures> value) {
      double alone = (value.applyAsDouble(before) + value.applyAsDouble(after)) / 2;
      return 100 * (value.applyAsDouble(figures) / alone - 1);
    }
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    out.println(ComparedServer.of(voters).version() + ", " + ComparedServer.machine());
    Map<Phase, List<Sample>> samples = new EnumMap<>(Phase.class);
    try (ScratchDirectory data = disk.fresh();
        ServerGroup cluster =
            new ServerGroup(voters, VOTERS, LOW_PRIORITY + observer, observers, data.path());
        ServerGroup other =
            new ServerGroup(
                LOW_PRIORITY + observer,
                1,
                LOW_PRIORITY + observer,
                observers,
                Files.createDirectory(data.path().resolve("other")))) {
      ReaderLoad load = new ReaderLoad(puts, watchers, seconds, warmup);
      cluster.start();
      load.fill(cluster);
      if (phases().contains(Phase.OTHERS_SERIALIZABLE)) {
        other.start();
        load.fill(other);
      }
      runIn(cluster, other);
      if (observers > 0) {
        reads = fittingRate(load, cluster);
      }
      Figures before = measure(Phase.ALONE, load, cluster, other, 1, out);
      for (int round = 1; round <= rounds; round++) {
        for (Phase phase : phases()) {
          Figures figures = measure(phase, load, cluster, other, round, out);
          Figures after = measure(Phase.ALONE, load, cluster, other, round, out);
          add(samples, phase, new Sample(figures, before, after));
          add(samples, Phase.ALONE, new Sample(after, before, before));
          before = after;
        }
      }
    }
    out.printf(
        Locale.ROOT,
        "%n%,.0f puts/s, %,.0f reads/s, %,d watchers, %d observers, %d rounds%n%n",
        puts,
        reads,
        watchers,
        observers,
        rounds);
    print(samples, out);
    out.flush();
    return 0;
  }

  private static void add(Map<Phase, List<Sample>> samples, Phase phase, Sample sample) {
    samples.computeIfAbsent(phase, any -> new ArrayList<>()).add(sample);
  }

  /** The phases with readers. */
  private List<Phase> phases() {
    List<Phase> phases = new ArrayList<>(List.of(Phase.values()));
    phases.removeIf(
        phase ->
            phase == Phase.ALONE
                || (phase.onObservers && observers == 0)
                || (linearizable && !phase.linearizable));
    return phases;
  }

  private Figures measure(
      Phase phase,
      ReaderLoad load,
      ServerGroup cluster,
      ServerGroup other,
      int round,
      PrintWriter out)
      throws IOException, InterruptedException {
    ServerGroup serving = phase == Phase.OTHERS_SERIALIZABLE ? other : cluster;
    List<String> at = phase.onObservers ? serving.observers() : serving.endpoints();
    Figures figures =
        load.measure(
            cluster,
            phase == Phase.ALONE
                ? Readers.NONE
                : new Readers(serving, at, reads, phase.linearizable));
    out.printf(
        Locale.ROOT,
        "round %d  %-38s voters %.0f µs of CPU time a put, p50 %.2f, p99 %.2f ms"
            + "  observers %.0f ms/s  %,.0f reads/s%n",
        round,
        phase.label,
        figures.voterMicros(),
        figures.putP50(),
        figures.putP99(),
        figures.observerCpu(),
        figures.reads());
    out.flush();
    return figures;
  }

  /** Puts the readers on the voters, then on the observers of each cluster. */
  private void runIn(ServerGroup cluster, ServerGroup other)
      throws IOException, InterruptedException {
    List<Readers> places = new ArrayList<>();
    places.add(new Readers(cluster, cluster.endpoints(), reads, true));
    if (observers > 0) {
      places.add(new Readers(cluster, cluster.observers(), reads, true));
    }
    if (phases().contains(Phase.OTHERS_SERIALIZABLE)) {
      places.add(new Readers(other, other.observers(), reads, false));
    }
    ReaderLoad load = new ReaderLoad(puts, watchers, runIn / places.size(), 0);
    for (Readers readers : places) {
      var unused = load.measure(cluster, readers);
    }
  }

  /** The highest rate up to the wanted one at which the observers answer the reads in time. */
  private double fittingRate(ReaderLoad load, ServerGroup cluster)
      throws IOException, InterruptedException {
    double rate = reads;
    while (true) {
      double answered =
          load.measure(cluster, new Readers(cluster, cluster.observers(), rate, true)).reads();
      if (answered >= ENOUGH * rate || rate <= MIN_READS) {
        return rate;
      }
      rate = Math.max(MIN_READS, MIN_READS * Math.floor(0.9 * answered / MIN_READS));
    }
  }

  private static void print(Map<Phase, List<Sample>> samples, PrintWriter out) {
    out.println(
        "| | voters' CPU time a put, µs | more than alone | put p50 ms | p99 ms"
            + " | more than alone | leader sends, bytes a put | observers' CPU, ms a second"
            + " | reads /s | failed |");
    out.println("|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
    samples.forEach(
        (phase, all) ->
            out.printf(
                Locale.ROOT,
                "| %s | %.0f | %s | %.2f | %.2f | %s | %,.0f | %.0f | %,.0f | %.0f |%n",
                phase.label,
                median(all, Figures::voterMicros),
                more(all, Figures::voterMicros),
                median(all, Figures::putP50),
                median(all, Figures::putP99),
                more(all, Figures::putP99),
                median(all, Figures::sentBytes),
                median(all, Figures::observerCpu),
                median(all, Figures::reads),
                all.stream().mapToDouble(each -> each.figures().failed()).sum()));
  }

  private static double median(List<Sample> samples, ToDoubleFunction<Figures> value) {
    return PairedTurns.median(
        samples.stream().map(each -> value.applyAsDouble(each.figures())).toList());
  }

  private static String more(List<Sample> samples, ToDoubleFunction<Figures> value) {
    List<Double> more = samples.stream().map(each -> each.percentMore(value)).sorted().toList();
    return String.format(
        Locale.ROOT,
        "%+.1f %% (%+.1f to %+.1f)",
        PairedTurns.median(more),
        more.get(0),
        more.get(more.size() - 1));
  }
}
