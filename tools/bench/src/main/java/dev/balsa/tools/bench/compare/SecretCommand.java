package dev.balsa.tools.bench.compare;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Reply;
import dev.balsa.client.Tls;
import dev.balsa.tools.bench.load.ProcessUsage;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The command {@code bench secret}. */
@Command(
    name = "secret",
    description =
        "Measures what a join secret adds to the start of three members, and to the Java client's puts. An insecure cluster and one with a secret take turns.")
public final class SecretCommand implements Callable<Integer> {
  private static final int MEMBERS = 3;
  private static final int IN_FLIGHT = 1_024;
  private static final int KEYS = 100_000;
  private static final Bytes VALUE = Bytes.wrap(new byte[100]);

  @FunctionalInterface
  private interface Measurement {
    double take() throws IOException, InterruptedException;
  }

  @Spec private CommandSpec spec;
  @Mixin private DataPlace disk;

  @Option(
      names = "--server",
      paramLabel = "CMD",
      defaultValue = "${env:BALSA_SERVER:-balsa}",
      description = "The server to start (default: Balsa).")
  private String server;

  @Option(
      names = "--pairs",
      paramLabel = "N",
      description = "Pairs of turns for each row (default: ${DEFAULT-VALUE}).")
  private int pairs = 5;

  @Option(
      names = "--seconds",
      paramLabel = "S",
      description = "Duration of a turn of puts (default: ${DEFAULT-VALUE}).")
  private int seconds = 4;

  @Option(
      names = "--warmup",
      paramLabel = "S",
      description = "Duration of each cluster's puts before the turns (default: ${DEFAULT-VALUE}).")
  private int warmup = 45;

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (pairs < 1 || seconds < 1 || warmup < 0) {
      throw new ParameterException(
          spec.commandLine(), "--pairs and --seconds must be at least 1, and --warmup at least 0");
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println(ComparedServer.machine());
    out.printf("%n| | insecure | with a secret | ratio |%n|---|--:|--:|--:|%n");
    try (ScratchDirectory files = disk.fresh()) {
      Path secret = Files.writeString(files.path().resolve("secret"), UUID.randomUUID().toString());
      // History would otherwise fill the quota.
      String common = server + " --quota-backend-bytes=-1";
      String open = common + " --balsa-insecure";
      String secured = common + " --balsa-join-secret-file=" + secret;
      compare("CPU time of the start, s", () -> startSeconds(open), () -> startSeconds(secured));
      comparePuts(open, secured, Tls.secretFile(secret));
    }
    return 0;
  }

  private double startSeconds(String command) throws IOException, InterruptedException {
    try (ScratchDirectory data = disk.fresh();
        ServerGroup group = new ServerGroup(command, MEMBERS, data.path())) {
      group.selfManaging().start();
      return ProcessUsage.now(group.pids()).serverCpuSeconds();
    }
  }

  private void comparePuts(String open, String secured, Tls tls)
      throws IOException, InterruptedException {
    try (ScratchDirectory dataOfA = disk.fresh();
        ServerGroup a = new ServerGroup(open, MEMBERS, dataOfA.path())) {
      a.selfManaging().start(); // first, so that B cannot choose the same free ports
      try (ScratchDirectory dataOfB = disk.fresh();
          ServerGroup b = new ServerGroup(secured, MEMBERS, dataOfB.path())) {
        b.selfManaging().start();
        try (BalsaClient ofA = BalsaClient.connect(a.endpoints().getFirst());
            BalsaClient ofB =
                BalsaClient.builder().endpoints(b.endpoints().getFirst()).tls(tls).build()) {
          double unused = putsPerSecond(ofA, warmup) + putsPerSecond(ofB, warmup);
          compare(
              "puts a second",
              () -> putsPerSecond(ofA, seconds),
              () -> putsPerSecond(ofB, seconds));
        }
      }
    }
  }

  private static double putsPerSecond(BalsaClient client, int duration) {
    Queue<Reply<?>> inFlight = new ArrayDeque<>();
    long began = System.nanoTime();
    long puts = 0;
    do {
      inFlight.add(client.kv().put(Bytes.of("bench/" + puts++ % KEYS), VALUE));
      if (inFlight.size() == IN_FLIGHT) {
        var unused = inFlight.remove().await();
      }
    } while (System.nanoTime() - began < duration * 1e9);
    inFlight.forEach(Reply::await);
    return puts * 1e9 / (System.nanoTime() - began);
  }

  /** Prints the medians of measurements that take turns. */
  private void compare(String row, Measurement open, Measurement secured)
      throws IOException, InterruptedException {
    List<Double> ofA = new ArrayList<>();
    List<Double> ofB = new ArrayList<>();
    for (int pair = 0; pair < pairs; pair++) {
      ofA.add(open.take());
      ofB.add(secured.take());
    }
    double a = PairedTurns.median(ofA);
    double b = PairedTurns.median(ofB);
    PrintWriter out = spec.commandLine().getOut();
    out.printf(Locale.ROOT, "| %s | %,.1f | %,.1f | %.2f |%n", row, a, b, b / a).flush();
  }
}
