package dev.balsa.tools.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Ports;
import dev.balsa.tools.balsactl.BalsaCtlRun;
import dev.balsa.tools.balsautl.BalsaUtl;
import dev.balsa.tools.bench.Bench;
import dev.balsa.tools.waldump.WalDump;
import dev.balsa.wal.disk.FileDisk;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** For any input, a command answers its user in words, without a Java class name or stack trace. */
class PlainMessagesTest {

  private static final Pattern JAVA =
      Pattern.compile(
          "\\b(?:javax?|sun|picocli|dev\\.balsa|io\\.(?:grpc|netty)|com\\.google)\\.\\w|(?:Exception|Error)\\b(?!:)|\\bnull\\b|\\bPT[0-9]|\\n"
              + "\\s+at |is not an? (?:int|long)|NaN|Infinity");

  /** Enough for each run; run more of them after changes to the tools. */
  private static final int SEEDS = Integer.getInteger("messages.seeds", 40);

  /** Commands of balsactl that end by themselves, with the number of random arguments. */
  private static final List<String> CTL =
      List.of(
          "put get del txn tree history diff undo compaction",
          "lease:grant lease:revoke lease:timetolive lease:list",
          "member:list member:add member:remove member:update member:promote endpoint:status",
          "endpoint:health endpoint:hashkv move-leader alarm:list alarm:disarm snapshot:save",
          "user:add user:get user:delete user:list user:passwd user:grant-role user:revoke-role",
          "role:add role:get role:delete role:list role:grant-permission role:revoke-permission",
          "auth:status downgrade:validate completion version nonsense");

  private static final List<String> UTL =
      List.of(
          "snapshot:restore snapshot:status snapshot:verify snapshot:list hashkv check defrag",
          "migrate nonsense");

  private static final List<String> BENCH =
      List.of("put fill range txn mixed watch lease-grant lease-keepalive scale:--draw nonsense");

  private static final List<String> FLAGS =
      List.of(
          "--prefix --from-key --rev --at --to --from --limit --order --sort-by --consistency",
          "--lease --prev-kv --ttl --yes --dry-run --max-txn-ops --before --keys --hex -w",
          "--revision --identity --wal-dir --name --initial-cluster --bump-revision --type --json",
          "--in-flight --connections --rate --value-size --key-size --watchers --cert --cacert",
          "--dial-timeout --write-out --user --peer-urls --learner --physical --only --data --x");

  private static final List<String> VALUES =
      List.of(
          "",
          "0",
          "-1",
          "12.5",
          "1e9",
          "99999999999999999999",
          "0x1f",
          "ten",
          "k",
          "app/",
          "ä",
          "10m",
          "12/21/2026, 10:57:00 PM",
          "03/04/2026",
          "25:99",
          "2d",
          "5s",
          "1,5",
          "::1",
          "http://",
          "a=b",
          "{}",
          "\"",
          "\\",
          "--",
          "-",
          "%s%n",
          "'; rm",
          "root:p");

  private static List<String> words(List<String> lines) {
    return lines.stream().flatMap(line -> List.of(line.split(" ")).stream()).toList();
  }

  private static String any(Random random, List<String> words) {
    return words.get(random.nextInt(words.size()));
  }

  /** A command with unusual flags and arguments. */
  private static List<String> line(Random random, List<String> commands, Path directory) {
    List<String> line = new ArrayList<>(List.of(any(random, words(commands)).split(":")));
    for (int i = random.nextInt(5); i > 0; i--) {
      switch (random.nextInt(5)) {
        case 0 -> line.add(any(random, words(FLAGS)));
        case 1 -> line.add(any(random, words(FLAGS)) + "=" + any(random, VALUES));
        case 2 -> line.add(directory.resolve(any(random, List.of("file", "none/file"))).toString());
        default -> line.add(any(random, VALUES));
      }
    }
    return line;
  }

  private static void assertPlain(String printed, String what) {
    assertFalse(JAVA.matcher(printed).find(), () -> what + " printed:\n" + printed);
  }

  private static Output run(CommandLine tool, List<String> line) {
    StringWriter printed = new StringWriter();
    PrintWriter both = new PrintWriter(printed);
    int exit = tool.setOut(both).setErr(both).execute(line.toArray(String[]::new));
    both.flush();
    return new Output(exit, printed.toString(), "");
  }

  @Test
  void invalidArgumentsAndInputGetPlainMessages(@TempDir Path directory) throws Exception {
    Files.writeString(directory.resolve("file"), "no snapshot, no log\n");
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().flag("bcrypt-cost", "4").start()) {
      for (long seed = 1; seed <= SEEDS; seed++) {
        Random random = new Random(seed);
        List<String> line = new ArrayList<>(line(random, CTL, directory));
        line.add(0, "--endpoints=" + balsa.endpoints().get(0));
        line.add(1, "--command-timeout=2s");
        byte[] input =
            (any(random, VALUES) + "\n\nput k " + any(random, VALUES) + "\n\n\n")
                .getBytes(StandardCharsets.UTF_8);
        Output output = BalsaCtlRun.run(input, line.toArray(String[]::new));
        assertPlain(output.out() + output.err(), "seed " + seed + ": balsactl " + line);
      }
    }
    String nowhere = "--endpoints=127.0.0.1:" + Ports.free();
    for (long seed = 1; seed <= SEEDS / 2; seed++) {
      Random random = new Random(seed);
      List<String> utl = line(random, UTL, directory);
      utl.add("--data-dir=" + directory.resolve("file/data"));
      assertPlain(run(BalsaUtl.commandLine(), utl).out(), "seed " + seed + ": balsautl " + utl);
      List<String> dump = line(random, List.of("none"), directory);
      String dumped = run(WalDump.commandLine(new FileDisk()), dump).out();
      assertPlain(dumped, "seed " + seed + ": wal-dump " + dump);
      List<String> bench = line(random, BENCH, directory);
      bench.add(bench.contains("--draw") ? "--short" : nowhere);
      assertPlain(run(Bench.command(), bench).out(), "seed " + seed + ": bench " + bench);
    }
  }

  @Test
  void reportsUnusableInputWithTheReason(@TempDir Path directory) throws Exception {
    String missing = directory.resolve("none/backup.db").toString();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      String there = "--endpoints=" + balsa.endpoints().get(0);
      for (List<String> each :
          List.of(
              List.of("invalid endpoint", "--endpoints=::1", "put", "k", "v", "--lease=1"),
              List.of("no such file or directory", there, "snapshot", "save", missing),
              List.of("'ten' is not a number", there, "get", "k", "--limit=ten"))) {
        String[] line = each.subList(1, each.size()).toArray(String[]::new);
        Output output = BalsaCtlRun.run(new byte[0], line);
        assertPlain(output.err(), each.toString());
        assertTrue(output.err().contains(each.get(0)), output.toString());
      }
    }
    Output restore =
        run(BalsaUtl.commandLine(), List.of("snapshot", "restore", "--backup-dir=x", "--at=25:99"));
    assertTrue(restore.out().contains("there is no hour 25"), restore.out());
    assertEquals(2, restore.out().lines().count(), "no page of help: " + restore.out());
  }

  @Test
  void aTransactionIsReadFromFilesAsEditorsSaveThem() {
    String text = "ver(\"k\") = \"0\"\n\nput k \"v ä\"\n\nput k other\n\n";
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      String there = "--endpoints=" + balsa.endpoints().get(0);
      for (byte[] file :
          List.of(
              text.getBytes(StandardCharsets.UTF_8),
              ("\ufeff" + text).getBytes(StandardCharsets.UTF_8),
              text.replace("\n", "\r\n").getBytes(StandardCharsets.UTF_8),
              ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_16LE),
              ("\ufeff" + text).getBytes(StandardCharsets.UTF_16BE))) {
        Output done = BalsaCtlRun.run(file, there, "txn");
        assertEquals("SUCCESS\n\nOK\n", done.out(), done.err());
        assertEquals("k\nv ä\n", BalsaCtlRun.run(new byte[0], there, "get", "k").out());
        BalsaCtlRun.run(new byte[0], there, "del", "k");
      }
    }
  }

  @Test
  void aHostThatDoesNotExistIsNamedInOneLine() {
    List<String> logged = new ArrayList<>();
    Handler handler =
        new Handler() {
          @Override
          public void publish(LogRecord entry) {
            logged.add(entry.getMessage());
          }

          @Override
          public void flush() {}

          @Override
          public void close() {}
        };
    Logger root = Logger.getLogger("");
    root.addHandler(handler);
    try {
      Output output =
          BalsaCtlRun.run(
              new byte[0], "--endpoints=nohost.invalid:1", "--command-timeout=1s", "get", "k");
      assertEquals(1, output.err().lines().count(), output.err());
      assertTrue(output.err().contains("unknown host"), output.err());
      assertEquals(List.of(), logged);
    } finally {
      root.removeHandler(handler);
    }
  }
}
