package dev.balsa.raft;

import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Replays the golden traces: every command must cause exactly the events that the file lists below
 * it. With {@code -Dbalsa.raft.traces=rewrite} the test writes the events into the files instead;
 * review the difference before you commit it.
 *
 * <p>The files are in {@code src/test/resources/traces}. Read them in order to learn the protocol;
 * each one explains itself. To add one, write comments and commands, and let the test add the
 * events.
 *
 * <table>
 *   <caption>The traces</caption>
 *   <tr><th>files <th>subject
 *   <tr><td>{@code 01} to {@code 03} <td>election, replication, a cluster of one
 *   <tr><td>{@code 04} to {@code 07} <td>split vote, members and leaders that return after a
 *       partition
 *   <tr><td>{@code 08} to {@code 11} <td>different logs, an unreliable network, snapshots, restarts
 *   <tr><td>{@code 12} to {@code 14} <td>changes of the membership
 *   <tr><td>{@code 15} to {@code 17} <td>leadership transfer, linearizable reads
 *   <tr><td>{@code 18}, {@code 19} <td>learners that get entries in batches
 *   <tr><td>{@code 20} <td>leadership transfer during a change of the membership
 * </table>
 *
 * <h2>Format</h2>
 *
 * <pre>{@code
 * # A comment.
 * > propose 1 x
 *   1 writes [2/3:x]
 *   1 -> 2 APPEND term 2 after 2/2 [2/3:x] commit 2
 *   1 -> 3 APPEND term 2 after 2/2 [2/3:x] commit 2 (lost)
 * }</pre>
 *
 * <p>A line with {@code >} is a command, the indented lines below it are its events. {@code 2/3:x}
 * is the entry of term 2 at index 3 with the value {@code x}; {@code after 2/2} names the entry
 * before those in the message. The first entry of a cluster is {@code 1/1}, its configuration.
 *
 * <table>
 *   <caption>Commands</caption>
 *   <tr><th>command <th>effect
 *   <tr><td>{@code disable pre-vote check-quorum}, {@code learners 4}, {@code batched 4}, {@code
 *       entries-per-message 1} <td>settings; before {@code members}
 *   <tr><td>{@code members 1 2 3} <td>starts a new cluster with these voters
 *   <tr><td>{@code join 4} <td>starts a member without data, which waits for a leader
 *   <tr><td>{@code elect 1}, {@code write 1 a b} <td>runs an election, or writes values, to
 *       completion; shows only the outcome
 *   <tr><td>{@code campaign 1} <td>starts an election without waiting for the timeout
 *   <tr><td>{@code tick 1 10} <td>lets ten ticks pass at member 1; {@code (10x)} counts equal
 *       events
 *   <tr><td>{@code propose 1 x}, {@code read 1 7} <td>proposes a value; requests the linearizable
 *       read with the number 7
 *   <tr><td>{@code change 1 add 4 remove 2} <td>changes the membership: {@code add}, {@code
 *       add-learner}, {@code remove}; {@code joint} first: until {@code change 1 leave-joint}
 *   <tr><td>{@code transfer 1 2} <td>asks member 1 to hand leadership over to member 2
 *   <tr><td>{@code deliver}, {@code deliver 1 2} <td>delivers the messages in flight, all or from 1
 *       to 2, but not those that they cause
 *   <tr><td>{@code deliver-newest 1 2}, {@code duplicate 1 2}, {@code drop 1 2} <td>delivers only
 *       the newest; doubles; loses
 *   <tr><td>{@code settle} <td>delivers until no message is in flight
 *   <tr><td>{@code partition 1 2}, {@code heal} <td>separates members 1 and 2 from the others;
 *       reconnects all
 *   <tr><td>{@code slow-disk 1}, {@code persist 1}, {@code fast-disk 1} <td>writes finish only with
 *       {@code persist}; one finishes; all finish at once again
 *   <tr><td>{@code crash 1}, {@code restart 1} <td>loses the memory of member 1; starts it from its
 *       disk
 *   <tr><td>{@code send-batches 1} <td>member 1 sends the entries that wait for the next batch, if
 *       it has any
 *   <tr><td>{@code compact 1} <td>discards the applied entries of member 1 from its memory
 *   <tr><td>{@code status} <td>shows the state of every member, and a leader's view of its
 *       followers
 * </table>
 */
class GoldenTraceTest {

  private static final Path TRACES = Path.of("src/test/resources/traces");
  private static final boolean REWRITE = "rewrite".equals(System.getProperty("balsa.raft.traces"));
  private static final String COMMAND = "> ";
  private static final String EVENT = "  ";

  @TestFactory
  Stream<DynamicTest> everyCommandCausesTheEventsOfItsTrace() throws IOException {
    try (Stream<Path> files = Files.list(TRACES)) {
      return files.filter(file -> file.toString().endsWith(".txt")).sorted().toList().stream()
          .map(file -> DynamicTest.dynamicTest(file.getFileName().toString(), () -> replay(file)));
    }
  }

  private static void replay(Path file) throws IOException {
    List<String> expected = Files.readAllLines(file);
    ScriptedCluster cluster = new ScriptedCluster();
    List<String> actual = new ArrayList<>();
    for (int i = 0; i < expected.size(); i++) {
      String line = expected.get(i);
      if (line.startsWith(EVENT)) {
        continue;
      }
      actual.add(line);
      if (!line.startsWith(COMMAND)) {
        continue;
      }
      List<String> events = execute(cluster, line, file, i + 1);
      actual.addAll(events);
      int end = i + 1;
      while (end < expected.size() && expected.get(end).startsWith(EVENT)) {
        end++;
      }
      List<String> listed = expected.subList(i + 1, end);
      if (!REWRITE && !listed.equals(events)) {
        fail(
            "%s:%d: other events than listed (- listed, + happened)%n%s%n%s"
                .formatted(file, i + 1, line, String.join("\n", LineDiff.of(listed, events))));
      }
    }
    if (REWRITE) {
      Files.write(file, actual);
    }
  }

  private static List<String> execute(ScriptedCluster cluster, String line, Path file, int number) {
    try {
      return cluster.execute(line.substring(COMMAND.length())).stream()
          .map(event -> EVENT + event)
          .toList();
    } catch (RuntimeException e) {
      throw new IllegalStateException(file + ":" + number + ": " + line, e);
    }
  }
}
