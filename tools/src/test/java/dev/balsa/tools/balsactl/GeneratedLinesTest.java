package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Depth;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.tools.balsactl.GeneratedLine.Run;
import dev.balsa.tools.balsautl.BalsaUtl;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Searches for command lines on which our tools differ from etcd 3.7's, which must be on the PATH.
 * Each program has its own equal server. Findings go into the table of {@link CommandTableTest}.
 *
 * <p>{@code -Dlines.seconds} sets the duration, {@code -Dlines.seed} the first round's seed.
 */
@Tag("extended")
@Needs({Program.ETCD, Program.ETCDCTL, Program.ETCDUTL})
@Timeout(value = 1, unit = TimeUnit.DAYS)
class GeneratedLinesTest {

  private static final int LINES_PER_ROUND = 100;
  private static final Duration LIMIT = Duration.ofSeconds(8);

  /** After these, the servers may differ in random IDs, or no longer serve the next lines. */
  private static final String ENDS_ROUND =
      "auth (en|dis)able|member (?!list).*|lock|elect|downgrade enable|user (passwd|delete|revoke-role)";

  @TempDir private Path directory;

  /** They hold ports without listening, so that no other server can appear there. */
  @AutoClose private final Socket down = new Socket();

  @AutoClose private final Socket peer = new Socket();

  private final List<String> found = new ArrayList<>();
  private long seed = Long.getLong("lines.seed", Depth.seed(new Random().nextInt(1 << 30)));
  private int lines;
  private int listed;

  @BeforeEach
  void needsVersion37() throws Exception {
    String version = HelpFlags.printed(Program.ETCDCTL.path(), directory, "version");
    assumeTrue(version.contains("API version: 3.7"), "needs etcdctl 3.7, not " + version);
    down.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()));
    peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free()));
  }

  @FunctionalInterface
  private interface Round {
    void play(LineGenerator generator, ScratchEtcd theirs, ScratchEtcd ours, boolean needsLogin)
        throws Exception;
  }

  private void search(Program helpOf, int share, Round round) throws Exception {
    HelpFlags help = HelpFlags.of(helpOf.path(), directory);
    Path data;
    try (ScratchEtcd first = etcd(directory.resolve("first"), null, false)) {
      data = first.fill();
    }
    long end =
        System.nanoTime()
            + TimeUnit.SECONDS.toNanos(Long.getLong("lines.seconds", Depth.budget(20, 60))) / share;
    System.out.println("first seed " + seed);
    do {
      Random random = new Random(seed);
      boolean needsLogin = helpOf == Program.ETCDCTL && seed % 4 == 0;
      Path scratch = directory.resolve("round");
      try (ScratchEtcd theirs = etcd(scratch.resolve("1"), data, needsLogin);
          ScratchEtcd ours = etcd(scratch.resolve("2"), data, needsLogin)) {
        round.play(new LineGenerator(random, help), theirs, ours, needsLogin);
      }
      Scratch.delete(scratch);
      seed++;
    } while (System.nanoTime() - end < 0);
    System.out.printf("%d lines, %d with a listed difference%n", lines, listed);
    assertEquals("", String.join("\n", found));
  }

  private ScratchEtcd etcd(Path scratch, Path data, boolean needsLogin) throws Exception {
    return new ScratchEtcd(scratch, data, down.getLocalPort(), peer.getLocalPort(), needsLogin);
  }

  private void report(String what, GeneratedLine line, Output theirs, Output ours) {
    found.add(
        "seed %d, %s: %s%n  theirs %s%n  ours   %s".formatted(seed, what, line, theirs, ours));
    System.out.println(found.get(found.size() - 1));
  }

  /** Logs the errors, too, so that a reader can see whether a rule excuses too much. */
  private void listed(GeneratedLine line, Output theirs, Output ours) {
    listed++;
    System.out.printf("listed: %s: %s / %s%n", line.command(), brief(theirs), brief(ours));
  }

  private static String brief(Output output) {
    return output.exit()
        + " "
        + output.err().lines().filter(line -> !line.startsWith("{")).findFirst().orElse("");
  }

  private static Output general(ScratchEtcd etcd, Output output) {
    return new Output(output.exit(), etcd.general(output.out()), etcd.general(output.err()));
  }

  @Test
  void balsactlDiffersFromEtcdctlOnlyAsListed() throws Exception {
    search(
        Program.ETCDCTL,
        1,
        (generator, theirs, ours, needsLogin) -> {
          boolean equal = true;
          for (int i = 0; equal && i < LINES_PER_ROUND; i++) {
            equal = compare(generator.ofEtcdctl(needsLogin), theirs, ours);
          }
        });
  }

  /** Returns whether the servers are still equal. */
  private boolean compare(GeneratedLine line, ScratchEtcd theirs, ScratchEtcd ours)
      throws IOException, InterruptedException {
    lines++;
    Run run = run(Program.ETCDCTL.path(), line, theirs, Duration.ofSeconds(1));
    Output expected = general(theirs, run.output());
    Output actual = balsactl(line, ours, run.stopped() ? expected : null);
    boolean equal = theirs.state(line.command()).equals(ours.state(line.command()));
    String difference = equal ? ListedDifferences.difference(line, expected, actual) : "store";
    if (difference != null && ListedDifferences.endsOtherwise(line, expected, actual)) {
      listed(line, expected, actual);
    } else if (difference != null) {
      report(difference, line, expected, actual);
    }
    return equal && leavesServersEqual(line, expected, actual);
  }

  private static boolean leavesServersEqual(GeneratedLine line, Output expected, Output actual) {
    boolean failsLate =
        (line.command().matches("lock|elect|auth enable") && actual.exit() != 128)
            || (expected.err() + actual.err()).contains("not supported as output format");
    boolean refused = actual.exit() != 0 && expected.exit() != 0 && !failsLate;
    boolean changes = line.command().matches("compaction|lease (grant|revoke)|user .*|role .*");
    return (refused || !line.command().matches(ENDS_ROUND))
        && !(changes && (expected.exit() == 0) != (actual.exit() == 0));
  }

  /**
   * @param untilStopped how long a command runs that ends only with a signal
   */
  private static Run run(Path program, GeneratedLine line, ScratchEtcd etcd, Duration untilStopped)
      throws IOException, InterruptedException {
    boolean lasts = line.command().matches("watch|lock|elect|lease keep-alive");
    return line.with(etcd::filled).run(program, etcd.directory(), lasts ? untilStopped : LIMIT);
  }

  /**
   * @param stopped what the other program had printed when it was stopped; null if it was not
   */
  private static Output balsactl(GeneratedLine line, ScratchEtcd etcd, Output stopped) {
    Ctl.Running running = etcd.startBalsactl(line);
    String awaited = stopped == null ? null : ListedDifferences.comparable(line, stopped.out());
    long end = System.nanoTime() + LIMIT.toNanos();
    Eventually.until(
        "the command ends or is due to be stopped",
        () ->
            running.exit().isDone()
                || System.nanoTime() - end >= 0
                || (running.terminal().interrupted().getNumberOfDependents() > 0
                    && ListedDifferences.comparable(line, etcd.general(running.printed()))
                        .equals(awaited)));
    return general(etcd, running.interrupt());
  }

  @Test
  void balsautlDiffersFromEtcdutlOnlyAsListed() throws Exception {
    search(
        Program.ETCDUTL,
        10,
        (generator, theirs, ours, needsLogin) -> {
          Path snapshot = directory.resolve("round/snapshot.db");
          theirs.require("compaction " + (1 + seed % 8));
          theirs.require("snapshot save " + snapshot);
          for (int i = 0; i < LINES_PER_ROUND; i++, lines++) {
            GeneratedLine line = generator.ofEtcdutl();
            for (ScratchEtcd each : List.of(theirs, ours)) {
              for (String name : List.of("restored", "wal", "empty", "given.db")) {
                Scratch.delete(each.directory().resolve(name));
              }
              Files.createDirectory(each.directory().resolve("empty"));
              Files.writeString(each.directory().resolve("in"), "");
              Files.copy(snapshot, each.directory().resolve("given.db"));
            }
            Output expected =
                general(theirs, run(Program.ETCDUTL.path(), line, theirs, LIMIT).output());
            Output actual = general(ours, balsautl(line.with(ours::filled)));
            String difference = ListedDifferences.difference(line, expected, actual);
            if (difference != null && ListedDifferences.endsOtherwise(line, expected, actual)) {
              listed(line, expected, actual);
            } else if (difference != null) {
              report(difference, line, expected, actual);
            }
          }
        });
  }

  private static Output balsautl(GeneratedLine line) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int exit =
        BalsaUtl.commandLine()
            .setOut(new PrintWriter(out))
            .setErr(new PrintWriter(err))
            .execute(line.words().toArray(String[]::new));
    return new Output(exit, out.toString(), err.toString());
  }
}
