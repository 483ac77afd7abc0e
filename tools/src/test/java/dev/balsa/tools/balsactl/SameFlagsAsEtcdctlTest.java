package dev.balsa.tools.balsactl;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Scripts for etcdctl find the same commands and flags in balsactl. */
@Needs(Program.ETCDCTL)
class SameFlagsAsEtcdctlTest {

  /** What the manual names as missing, and what etcd itself has removed. */
  private static final Set<String> MISSING =
      Set.of(
          "check datascale", "snapshot restore", "snapshot status", "migrate", "defrag --data-dir");

  /** Completion is one command with the shell as its argument. */
  private static final String COMPLETION = "completion ";

  private static final Pattern FLAG = Pattern.compile("(?m)^ +(?:(-\\w), )?(--[a-z][a-z-]+)");
  private static final Pattern LIST =
      Pattern.compile("(?mi)^(?:.* )?commands:?\\R((?:[ \\t]+\\S.*(?:\\R|$))+)");
  private static final Pattern COMMAND =
      Pattern.compile("(?m)^[ \\t]+([a-z][a-z-]*(?: [a-z][a-z-]*)?)(?:\\t| {2,}| [A-Z])");

  private final CommandLine balsactl = BalsaCtlRun.described();
  private final Set<String> seen = new TreeSet<>();
  private final List<String> missing = new ArrayList<>();

  @Test
  void balsactlHasEveryCommandAndFlagOfTheInstalledEtcdctl() {
    compare("");
    assertTrue(seen.containsAll(Set.of("get", "make-mirror", "member add")), seen.toString());
    missing.removeAll(MISSING);
    assertEquals(List.of(), missing);
  }

  private void compare(String path) {
    if (!seen.add(path) || path.startsWith(COMPLETION)) {
      return;
    }
    CommandLine own = balsactl;
    List<String> words = new ArrayList<>(path.isEmpty() ? List.of() : List.of(path.split(" ")));
    for (String word : words) {
      own = own == null ? null : own.getSubcommands().get(word);
    }
    if (own == null) {
      missing.add(path);
      return;
    }
    words.add("--help");
    String help = new Etcdctl("").runWithInput("", words.toArray(String[]::new)).out();
    for (Matcher flag = FLAG.matcher(help); flag.find(); ) {
      for (int i = 1; i <= 2; i++) {
        if (flag.group(i) != null && own.getCommandSpec().findOption(flag.group(i)) == null) {
          missing.add(path + " " + flag.group(i));
        }
      }
    }
    for (Matcher list = LIST.matcher(help); list.find(); ) {
      for (Matcher each = COMMAND.matcher(list.group(1)); each.find(); ) {
        compare((path + " " + each.group(1)).strip());
      }
    }
  }
}
