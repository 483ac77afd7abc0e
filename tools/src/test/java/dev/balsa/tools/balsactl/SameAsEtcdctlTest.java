package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Etcdctl.Output;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The scripts in {@code src/test/resources/etcdctl} have the same output whether etcdctl or
 * balsactl runs them, on etcd or on Balsa.
 *
 * <p>In a script, {@code ''} is an empty argument, {@code ·} a space, and the text after {@code <}
 * the standard input. {@code $lease} is the last lease that was granted, {@code $started} and
 * {@code $unstarted} are members. After {@code ~}, balsactl's output may differ, because it says
 * more or follows etcdctl 3.7.
 */
@Needs({Program.ETCD, Program.ETCDCTL})
class SameAsEtcdctlTest {
  private static final Path SCRIPTS = Path.of("src/test/resources/etcdctl");
  private static final Pattern ID =
      Pattern.compile("(lease) ([0-9a-f]+) granted|([0-9a-f]{13,16}), (started|unstarted)");
  private static final Pattern NUMBERS =
      Pattern.compile(
          "\"(cluster_id|member_id|raft_term|leader|raftIndex|raftTerm|raftAppliedIndex|dbSize"
              + "|dbSizeInUse|ID|id|lease|ttl)\":-?\\d+");
  private static final Pattern FIELDS =
      Pattern.compile(
          "\"(ClusterID|MemberID|RaftTerm|RaftIndex|RaftAppliedIndex|Leader|ID|TTL|DBSize|Lease)\""
              + " : -?\\d+");

  /** The same indexes in the plain status: a new Balsa cluster has an entry for its format. */
  private static final Pattern INDEXES = Pattern.compile("(?<=(true|false), \\d), \\d+, \\d+, ");

  /** Fields that balsactl has from etcdctl 3.7, and that Debian's etcdctl lacks. */
  private static final Pattern SINCE_3_4 =
      Pattern.compile(
          "\"(StorageVersion|DBSizeInUse|DBSizeQuota|Downgrade\\w+|HashRevision)\" : .*\n");

  private static final Pattern IDS = Pattern.compile("\\b[0-9a-f]{13,16}\\b");
  private static final Pattern TIMES_SIZES_VERSIONS =
      Pattern.compile("\\d+(\\.\\d+)?(ns|µs|ms|s| k?B)\\b|remaining\\(\\d+s\\)|\\b3\\.\\d+\\.\\d+");
  private static final Pattern PORTS = Pattern.compile("127\\.0\\.0\\.1:\\d\\d+");
  private static final Pattern SPACE = Pattern.compile("[ -]{2,}");
  private static final Pattern BETWEEN_MEMBERS =
      Pattern.compile("[\\n,{}\\[\\]\"]+|INITIAL_CLUSTER=");

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"keys"})
  void aScriptHasTheSameOutputInBothProgramsOnBothServers(String name) throws Exception {
    assertSameOutput(name);
  }

  @ParameterizedTest
  @ValueSource(strings = {"transactions", "leases", "hashes", "users", "members"})
  @Tag("extended")
  void everyOtherScriptHasTheSameOutputInBothProgramsOnBothServers(String name) throws Exception {
    assertSameOutput(name);
  }

  private void assertSameOutput(String name) throws Exception {
    List<String> script =
        Files.readAllLines(SCRIPTS.resolve(name + ".txt")).stream()
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .toList();
    List<String> expected = outputs(script, CommandedServer.etcd(directory.resolve("1")), false);
    List<String> differences = new ArrayList<>();
    for (String who : List.of("balsactl on etcd", "etcdctl on Balsa", "balsactl on Balsa")) {
      Path data = directory.resolve(who);
      CommandedServer server =
          who.endsWith("etcd") ? CommandedServer.etcd(data) : CommandedServer.balsa(data);
      List<String> actual = outputs(script, server, who.startsWith("balsactl"));
      for (int i = 0; i < actual.size(); i++) {
        if (actual.get(i) != null && !actual.get(i).equals(expected.get(i))) {
          differences.add(
              "%s%netcdctl on etcd:%n%s%n%s:%n%s"
                  .formatted(script.get(i), expected.get(i), who, actual.get(i)));
        }
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  /** The output of each command; null if it may differ from etcdctl's. */
  private static List<String> outputs(
      List<String> script, CommandedServer server, boolean isBalsactl) throws IOException {
    List<String> outputs = new ArrayList<>();
    Map<String, String> ids = new HashMap<>();
    try (server) {
      Ctl ctl = new Ctl(server.endpoint());
      for (String line : script) {
        String[] commandAndInput = line.replaceFirst("^~ ", "").split(" < ", 2);
        String input = commandAndInput.length == 1 ? "" : commandAndInput[1].replace("\\n", "\n");
        String[] words =
            Stream.of(commandAndInput[0].split(" "))
                .map(word -> word.equals("''") ? "" : withId(word.replace('·', ' '), ids))
                .toArray(String[]::new);
        Output output = isBalsactl ? ctl.balsactl(input, words) : ctl.etcdctl(input, words);
        Matcher found = ID.matcher(output.out());
        while (found.find()) {
          boolean isLease = found.group(1) != null;
          ids.put("$" + found.group(isLease ? 1 : 4), found.group(isLease ? 2 : 3));
        }
        outputs.add(isBalsactl && line.startsWith("~") ? null : plain(words[0], output));
      }
    }
    return outputs;
  }

  private static String withId(String word, Map<String, String> ids) {
    int at = word.indexOf('$');
    return at < 0 ? word : word.substring(0, at) + ids.get(word.substring(at));
  }

  /** Replaces what differs between servers; of errors only the last line counts. */
  private static String plain(String command, Output output) {
    String error =
        output.err().lines().filter(each -> !each.startsWith("{")).reduce("", (all, last) -> last);
    String text =
        "%s%nerror: %s%nexit: %d".formatted(inCommonForm(output.out()), error, output.exit());
    text = PORTS.matcher(text).replaceAll("<address>");
    text = NUMBERS.matcher(text).replaceAll("\"$1\":<n>");
    text = FIELDS.matcher(text).replaceAll("\"$1\" : <n>");
    text = INDEXES.matcher(text).replaceAll(", <n>, <n>, ");
    text = IDS.matcher(text).replaceAll("<id>");
    text = TIMES_SIZES_VERSIONS.matcher(text).replaceAll("<n>");
    text = SPACE.matcher(text).replaceAll(" ");
    return command.equals("member") ? inOrder(text) : text;
  }

  /** Removes the differences between etcdctl 3.7, which balsactl follows, and Debian's. */
  private static String inCommonForm(String out) {
    return SINCE_3_4
        .matcher(out)
        .replaceAll("")
        .replace("\"Revision\" : 0\n", "")
        .replace("added as learner to", "added to")
        .replaceAll("(?m)^(\\S+, \\d+), \\d+$", "$1") // the revision of a hash
        .replaceAll("\"(?i)response_?(put|range|delete)\\w*\":", "\"<response>\":")
        .replaceAll("[┌┬┐├┼┤└┴┘]", "+")
        .replace('─', '-')
        .replace('│', '|');
  }

  /** Members are listed by their ids, which depend on the time when they were added. */
  private static String inOrder(String text) {
    return BETWEEN_MEMBERS.splitAsStream(text).sorted().collect(Collectors.joining("\n"));
  }
}
