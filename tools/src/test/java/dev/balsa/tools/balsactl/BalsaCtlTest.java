package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Ports;
import dev.balsa.tools.balsactl.Ctl.Running;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Commands that run until they are stopped, and output that has no counterpart in etcdctl. */
class BalsaCtlTest {

  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir private static Path directory;
  @AutoClose private static CommandedServer server;
  private static Ctl ctl;

  @BeforeAll
  static void start() throws IOException {
    server = CommandedServer.balsa(directory.resolve("server"));
    ctl = new Ctl(server.endpoint());
  }

  private static String ok(String... words) {
    Output output = ctl.balsactl("", words);
    assertEquals(0, output.exit(), output.toString());
    return output.out();
  }

  private static void awaitPrinted(Running running, String text) {
    Eventually.until(text, () -> running.printed().contains(text) || running.exit().isDone());
    assertTrue(running.printed().contains(text), running.toString() + running.printed());
  }

  /** Docker Compose creates such names. */
  @Test
  void aMemberMayHaveAHostNameWithAnUnderscore() {
    String url = "https://shop_etcd_2:2380";
    String added = ok("member", "add", "shop_etcd_2", "--learner", "--peer-urls=" + url);
    assertTrue(added.contains("ETCD_INITIAL_ADVERTISE_PEER_URLS=\"" + url + "\""), added);
    String listed =
        ok("member", "list").lines().filter(line -> line.contains(url)).findFirst().orElseThrow();
    ok("member", "remove", listed.substring(0, listed.indexOf(',')));
  }

  @Test
  void authenticationIsEnabledWhetherOrNotTheRoleRootExists() {
    ok("user", "add", "root:r");
    ok("role", "add", "root");
    ok("auth", "enable");
    ok("--user=root:r", "auth", "disable");
    ok("user", "delete", "root");
    ok("role", "delete", "root");
  }

  @Test
  void observersAreAddedBeyondTheLimitOfLearners() {
    for (int i = 1; i <= 3; i++) {
      String url = "https://observer" + i + ":2380";
      String added = ok("member", "add", "o" + i, "--observer", "--peer-urls=" + url);
      assertTrue(added.contains("ETCD_BALSA_OBSERVER=\"true\""), added);
    }
    ok("member", "list")
        .lines()
        .filter(line -> line.contains("https://observer"))
        .forEach(line -> ok("member", "remove", line.substring(0, line.indexOf(','))));
  }

  @Test
  void aWatchPrintsEveryChangeUntilItIsStopped() {
    ok("put", "watched", "1");
    ok("put", "watched", "2");
    ok("del", "watched");
    Running watch = ctl.start(Map.of(), "", "watch", "watched", "--rev=1", "--prev-kv");
    awaitPrinted(watch, "DELETE");
    Output output = watch.interrupt();
    assertEquals(0, output.exit());
    assertEquals(
        "PUT\nwatched\n1\nPUT\nwatched\n1\nwatched\n2\nDELETE\nwatched\n2\nwatched\n\n",
        output.out());
  }

  @Test
  void anInteractiveWatchReadsCommandsLineByLine() {
    ok("put", "lines", "v");
    Output output =
        ctl.balsactl("watch lines --rev=1\nwatch \"no such\"\nprogress\nnonsense\n", "watch", "-i");
    assertEquals(0, output.exit());
    assertTrue(output.out().contains("progress notify: "), output.out());
    assertEquals("Invalid command nonsense (only support 'watch' and 'progress')\n", output.err());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void aWatchRunsACommandForEachChange() throws IOException {
    ok("put", "run", "a b");
    Path file = directory.resolve("changes");
    String script = "echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE > " + file;
    Running watch = ctl.start(Map.of(), "", "watch", "run", "--rev=1", "--", "sh", "-c", script);
    Eventually.until("the command", () -> Files.exists(file) && length(file) > 0);
    assertEquals(0, watch.interrupt().exit());
    assertEquals("\"PUT\" \"run\" \"a b\"\n", Files.readString(file));
  }

  @Test
  void aWatchEndsIfItsCommandCannotBeRun() {
    ok("put", "run/no", "v");
    Output output =
        ctl.start(Map.of(), "", "watch", "run/no", "--rev=1", "--", "./no-such-command").end();
    assertEquals(1, output.exit());
    assertTrue(output.err().contains("./no-such-command"), output.err());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void aWatchEndsIfItsCommandFails() {
    ok("put", "run/fails", "v");
    Output output = ctl.balsactl("", "watch", "run/fails", "--rev=1", "--", "sh", "-c", "exit 7");
    String error = "command [\"sh\" \"-c\" \"exit 7\"] error (exit status 7)\n";
    assertEquals(new Output(1, "PUT\nrun/fails\nv\n", error), output);
  }

  /** Closes the pipe after some lines, as {@code head} does. */
  private static final class Left extends OutputStream {
    @Override
    public void write(int octet) throws IOException {
      throw new IOException("Broken pipe");
    }
  }

  private static int unread(String... words) {
    Terminal terminal =
        new Terminal(
            InputStream.nullInputStream(),
            new Left(),
            OutputStream.nullOutputStream(),
            Map.of("ETCDCTL_ENDPOINTS", ctl.endpoint()),
            false,
            null,
            () -> ZonedDateTime.now(ctl.clock()));
    return assertTimeoutPreemptively(TIMEOUT, () -> BalsaCtl.run(terminal, words));
  }

  @Test
  void longRunningCommandsExitWhenTheirOutputIsClosed() {
    ok("put", "unread/1", "v");
    assertEquals(UserError.OUTPUT_CLOSED, unread("watch", "unread/1", "--rev=1"));
    Running leader = ctl.start(Map.of(), "", "elect", "unread", "me");
    awaitPrinted(leader, "unread/");
    assertEquals(UserError.OUTPUT_CLOSED, unread("elect", "unread", "--listen"));
    assertEquals(0, leader.interrupt().exit());
  }

  private static long length(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      return 0;
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void aLockIsHeldWhileACommandRunsAndItsExitCodeIsPropagated() {
    Running holder = ctl.start(Map.of(), "", "lock", "door");
    awaitPrinted(holder, "door/");
    Running next = ctl.start(Map.of(), "", "lock", "door", "--", "sh", "-c", "exit 7");
    String queue = "get";
    Eventually.until(
        "the second in the queue",
        () -> ok(queue, "door/", "--prefix").split("door/", -1).length > 2);
    assertEquals(0, holder.interrupt().exit());
    assertEquals(7, next.end().exit());
    assertEquals("", ok("get", "door/", "--prefix"));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void aSignalReleasesTheLockOnlyWhenTheCommandHasEnded(@TempDir Path directory) throws Exception {
    Path running = directory.resolve("running");
    String job = "touch \"$0\"; while [ -e \"$0\" ]; do sleep 0.05; done; exit 7";
    Running holder =
        ctl.start(Map.of(), "", "lock", "job", "--", "sh", "-c", job, running.toString());
    Eventually.until("the command runs", () -> Files.exists(running));
    holder.terminal().interrupted().complete(null);
    assertTrue(ok("get", "job/", "--prefix").startsWith("job/"));
    Files.delete(running);
    assertEquals(7, holder.end().exit());
    assertEquals("", ok("get", "job/", "--prefix"));
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void aCommandWhoseLockWasLostDoesNotSucceed(@TempDir Path directory) throws Exception {
    Path running = directory.resolve("running");
    String job = "touch \"$0\"; while [ -e \"$0\" ]; do sleep 0.05; done";
    Running holder =
        ctl.start(Map.of(), "", "lock", "lost", "--", "sh", "-c", job, running.toString());
    Eventually.until("the command runs", () -> Files.exists(running));
    ok("del", "lost/", "--prefix");
    Files.delete(running);
    Output ended = holder.end();
    assertEquals(1, ended.exit());
    assertTrue(ended.err().contains("the lock was lost"), ended.err());
  }

  @Test
  void aWaiterThatIsStoppedLeavesTheQueue() {
    Running holder = ctl.start(Map.of(), "", "lock", "gate");
    awaitPrinted(holder, "gate/");
    Running next = ctl.start(Map.of(), "", "lock", "--ttl=600", "gate");
    Eventually.until(
        "the second in the queue",
        () -> ok("get", "gate/", "--prefix").split("gate/", -1).length > 2);
    Output stopped = next.interrupt();
    assertEquals(1, stopped.exit());
    assertTrue(stopped.err().startsWith("Error: context canceled"), stopped.err());
    Eventually.until(
        "one in the queue", () -> ok("get", "gate/", "--prefix").split("gate/", -1).length == 2);
    assertEquals(0, holder.interrupt().exit());
  }

  @Test
  void anElectionCanBeWonAndObserved() {
    Running leader = ctl.start(Map.of(), "", "elect", "chair", "me");
    awaitPrinted(leader, "me\n");
    Running observer = ctl.start(Map.of(), "", "elect", "-l", "chair");
    awaitPrinted(observer, "me\n");
    assertEquals(0, observer.interrupt().exit());
    assertEquals(0, leader.interrupt().exit());
    assertEquals("", ok("get", "chair/", "--prefix"));
  }

  @Test
  void aLeaseIsKeptAliveUntilItIsGone() {
    String id = ok("lease", "grant", "9").split(" ", -1)[1];
    assertEquals(
        "lease " + id + " keepalived with TTL(9)\n", ok("lease", "keep-alive", "--once", id));
    Running keeper = ctl.start(Map.of(), "", "lease", "keep-alive", id);
    awaitPrinted(keeper, "keepalived with TTL(9)");
    ok("lease", "revoke", id);
    Output end = keeper.end();
    assertEquals(0, end.exit());
    assertTrue(end.out().endsWith("lease " + id + " expired or revoked.\n"), end.out());
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX file permissions")
  void aSnapshotIsSavedCompletelyAndReadableOnlyByItsOwner() throws IOException {
    Path file = directory.resolve("backup.db");
    assertEquals(
        "Snapshot saved at " + file + "\nServer version 3.7.0\n",
        ok("snapshot", "save", file.toString()));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    assertTrue(Files.notExists(Path.of(file + ".part")));
  }

  @Test
  void aLastCopyHasTheMembersData() throws IOException {
    ok("put", "last-copy", "the last order");
    Path file = directory.resolve("last.db");

    String printed = ok("snapshot", "save", "--last-copy", file.toString());

    assertTrue(printed.startsWith("Snapshot saved at " + file), printed);
    assertTrue(Files.readString(file, StandardCharsets.ISO_8859_1).contains("the last order"));
  }

  @Test
  void missingFlagsAreReadFromEnvironmentVariables() {
    ok("put", "from", "variable");
    Map<String, String> variables = Map.of("ETCDCTL_WRITE_OUT", "fields");
    assertTrue(
        ctl.balsactl(variables, "", "get", "from").out().contains("\"Value\" : \"variable\""));
    assertEquals(
        "from\nvariable\n", ctl.balsactl(variables, "", "get", "from", "-w", "simple").out());
    Map<String, String> fromWindows =
        Map.of("ETCDCTL_DIAL_TIMEOUT", "5s\r", "ETCDCTL_HEX", "true\r", "ETCDCTL_KEY", "\r");
    assertEquals(
        "\\x66\\x72\\x6f\\x6d\n",
        ctl.balsactl(fromWindows, "", "get", "from", "--keys-only").out().replace("\n\n", "\n"));
  }

  @Test
  void reportsAnUnreachableServerInOneLine() {
    Output output = new Ctl("127.0.0.1:1").balsactl("", "get", "a", "--command-timeout", "300ms");
    assertEquals(1, output.exit());
    assertTrue(output.err().startsWith("Error: request timed out; "), output.err());
    assertEquals(1, output.err().lines().count());
  }

  @Test
  void binaryKeysAndValuesRoundTrip() {
    ok("put", "octets", "\u00ff");
    assertEquals("octets\n\u00ff\n", ok("get", "octets"));
    assertEquals("\\x6f\\x63\\x74\\x65\\x74\\x73\n\\xc3\\xbf\n", ok("get", "octets", "--hex"));
    ok("put", "typed-\udce4", "1");
    ok("put", "typed-\udcf6", "2");
    assertEquals(
        "\\x74\\x79\\x70\\x65\\x64\\x2d\\xe4\n\\x31\n", ok("get", "typed-\udce4", "--hex"));
  }

  @Test
  void aValueIsNeverExpandedAsAnArgumentFile() throws IOException {
    Path file = Files.writeString(directory.resolve("secret"), "content");
    for (String word : List.of("@" + file, "@@" + file, "@")) {
      ok("put", "at", word, "--lease=0");
      assertEquals("at\n" + word + "\n", ok("get", "at"));
    }
  }

  /** Different names would be decoded to the same one. */
  @Test
  void namesAndPasswordsThatAreNotUtf8AreRefused() {
    for (String user : List.of("j\udcfcrgen", "j\udcfcrgen:secret")) {
      Output output = ctl.balsactl("", "user", "add", user);
      assertEquals(
          "Error: the arguments are not UTF-8; only keys and values may be binary\n", output.err());
      assertEquals(128, output.exit());
    }
    Map<String, String> variables = Map.of("ETCDCTL_PASSWORD", "p\ufffd");
    assertEquals(
        "Error: the value of ETCDCTL_PASSWORD is not UTF-8\n",
        ctl.balsactl(variables, "", "--user=root", "get", "a").err());
    assertEquals(
        "Error: the password is not UTF-8\n", ctl.balsactl("\ufffd\n", "user", "add", "a").err());
    assertEquals(
        "Error: --user and --password must be UTF-8\n",
        ctl.balsactl("", "--user=a:\udcfc", "get", "a").err());
  }

  @Test
  void defragFailsFastOnAnUnreachableServer() {
    String closed = "127.0.0.1:" + Ports.free();
    Output output = ctl.balsactl("", "defrag", "--endpoints=" + closed, "--command-timeout=200ms");
    assertTrue(
        output.err().startsWith("Failed to defragment etcd member[" + closed + "]. took "),
        output.err());
    assertEquals(1, output.exit());
  }

  @Test
  void treePrintsOneLevelWithKeyCounts() {
    ok("put", "tree/a/1", "x");
    ok("put", "tree/a/2", "x");
    ok("put", "tree/b", "x");
    assertEquals("tree/a/  2\ntree/b\n", ok("tree", "tree/"));
  }

  @Test
  void historyPrintsChangesNewestFirst() {
    ok("put", "past", "1\n2");
    ok("put", "past", "3");
    ok("del", "past");
    assertEquals(
        List.of("deleted past", "changed past \"3\"", "created past \"1\\n2\""),
        ok("history", "past")
            .lines()
            .map(line -> line.substring(line.indexOf("ed ") - 5))
            .toList());
  }

  @Test
  void aSteadyLoadIsMeasuredAndItsKeysAreRemoved() {
    Output output = ctl.balsactl("", "check", "perf", "--duration", "200ms");
    assertTrue(output.out().contains("Throughput"), output.toString());
    assertEquals("", ok("get", "/etcdctl-check-perf/", "--prefix", "--keys-only"));
  }

  @Test
  void theCompletionScriptKnowsEveryCommand() {
    String script = ok("completion", "bash");
    for (String command : Commands.names()) {
      assertTrue(script.contains(command), command);
    }
  }

  @Test
  @Tag("extended")
  void everyCommandHasHelp() {
    for (String command : Commands.names()) {
      assertTrue(ok(command, "--help").startsWith("Usage: balsactl " + command), command);
    }
  }

  @Test
  void anUnknownFlagIsAUsageError() {
    Output output = ctl.balsactl("", "get", "--foo", "a");
    assertEquals(128, output.exit());
    assertTrue(output.err().contains("--foo"), output.err());
  }

  @Test
  void theTableOfServersHasTheColumnsOfEtcdctl37() {
    String[] lines = ok("endpoint", "status", "-w", "table").split("\n", -1);
    assertEquals(
        "ENDPOINT|ID|VERSION|STORAGE VERSION|DB SIZE|IN USE|PERCENTAGE NOT IN USE|QUOTA|IS LEADER"
            + "|IS LEARNER|RAFT TERM|RAFT INDEX|RAFT APPLIED INDEX|ERRORS"
            + "|DOWNGRADE TARGET VERSION|DOWNGRADE ENABLED",
        lines[1].replaceAll(" *│ *", "|").replaceAll("^\\||\\|$", ""));
    assertTrue(lines[3].matches(".*\\d+%.* GB .*true.*false.*"), lines[3]);
  }

  @Test
  void aMisspelledCommandGetsASuggestion() {
    for (String[] each : new String[][] {{"gett", "get"}, {"memer", "member"}, {"wach", "watch"}}) {
      Output output = ctl.balsactl("", each[0]);
      assertEquals(128, output.exit());
      assertTrue(output.err().contains("Did you mean this?\n\t" + each[1] + "\n"), output.err());
    }
    assertEquals(-1, ctl.balsactl("", "xyzzy").err().indexOf("Did you mean"));
  }
}
