package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The commands in the {@code sh} blocks of one section of the manual, and the settings in its
 * {@code yaml} blocks. The comments are written for operators, and these forms also direct the
 * test:
 *
 * <pre>
 *   # on 10.0.0.1, then 10.0.0.2     what follows runs on each of these machines in turn; it is written
 *                                    for the first, whose name and address are replaced for the others
 *   # /etc/FILE on 10.0.0.1          begins a block of settings for these machines
 *   COMMAND   # ... repeat ...       is repeated until it succeeds; all other commands must succeed at once
 *   COMMAND   # the ID of m3         the member ID in the command stands for that of m3
 *   COMMAND   # ... prints "TEXT"    its output must contain that text
 *   for m in ADDRESSES; do scp FILES $m:/etc/balsa/; done      copies the files to these machines
 * </pre>
 *
 * <p>A page's {@code export ETCDCTL_ENDPOINTS=…} is no step, but holds for all its sections.
 *
 * <p>A step "Repeat steps 2 to 3 on 10.0.0.2" runs the commands of those steps on that machine.
 */
record Runbook(List<Step> steps) {

  /** One step on the machine whose address ends with this number. */
  sealed interface Step {
    int machine();
  }

  record Command(int machine, String line, String comment) implements Step {}

  record Setting(int machine, String key, String value) implements Step {}

  /** Stands for "any machine". */
  static final int WORKSTATION = 9;

  private static final Pattern BLOCK =
      Pattern.compile("(?s)```(?:sh\n(.*?)|yaml\n *# /etc/\\S+( on [^\n]*)\n(.*?))```");
  private static final Pattern ADDRESS = Pattern.compile("10\\.0\\.[01]\\.\\d");
  private static final Pattern REPEAT =
      Pattern.compile("(?m)^\\d+\\. Repeat steps (\\d) to \\d on (.*)$");
  private static final String EXPORT = "export ETCDCTL_ENDPOINTS=";
  private static final Pattern WORD = Pattern.compile("'([^']*)'|\\S+");

  /**
   * Reads a section for a cluster without a secret. Its commands get the page's endpoints as a
   * flag.
   */
  static Runbook of(String page, String heading) {
    String endpoints = variablesOf(page).get("ETCDCTL_ENDPOINTS");
    return new Runbook(
        asTyped(page, heading).steps().stream()
            .map(step -> step instanceof Command command ? with(endpoints, command) : step)
            .toList());
  }

  private static Command with(String endpoints, Command command) {
    String line = command.line();
    if (endpoints != null) {
      line = line.replaceFirst("^balsactl (?!--endpoints)", "$0--endpoints " + endpoints + " ");
    }
    return new Command(command.machine(), line, command.comment());
  }

  /** Returns the variables that a page sets for balsactl. */
  static Map<String, String> variablesOf(String page) {
    return Page.read(Page.MANUAL.resolve(page))
        .text()
        .lines()
        .filter(line -> line.strip().startsWith(EXPORT))
        .limit(1)
        .flatMap(line -> words(line.split("#", 2)[0]).stream().skip(1))
        .map(word -> word.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  /**
   * Reads a section of a page, up to the next heading of the same or a higher level.
   *
   * @param heading empty for the text before the first section
   */
  static Runbook asTyped(String page, String heading) {
    List<Step> steps = new ArrayList<>();
    for (MatchResult block :
        BLOCK.matcher(withRepeats(section(page, heading))).results().toList()) {
      if (block.group(1) == null) {
        addSettings(block.group(2), block.group(3), steps);
        continue;
      }
      for (String stanza :
          block.group(1).stripIndent().replace("\\\n", "").split("(?m)^(?=# on )", -1)) {
        addStanza(stanza, steps);
      }
    }
    assertFalse(steps.isEmpty(), heading + " has no commands");
    return new Runbook(List.copyOf(steps));
  }

  private static String section(String page, String heading) {
    String text = Page.read(Page.MANUAL.resolve(page)).text();
    if (heading.isEmpty()) {
      return text.split("\n## ", 2)[0];
    }
    Matcher begin = Pattern.compile("(?m)^(##+) " + Pattern.quote(heading) + "$").matcher(text);
    assertTrue(begin.find(), page + " has no section " + heading);
    return text.substring(begin.end()).split("\n#{2," + begin.group(1).length() + "} ", 2)[0];
  }

  private static void addSettings(String header, String body, List<Step> steps) {
    List<String> addresses = addressesIn(header);
    assertFalse(addresses.isEmpty(), "these settings name no machine: " + body);
    for (String address : addresses) {
      for (String line : moved(body, addresses.getFirst(), address).strip().lines().toList()) {
        String[] setting = line.strip().split(": ", 2);
        steps.add(new Setting(number(address), setting[0], setting[1]));
      }
    }
  }

  private static List<String> addressesIn(String header) {
    return ADDRESS.matcher(header).results().map(MatchResult::group).toList();
  }

  /** Writes the repeated steps out for each machine. They end just before the one that says so. */
  private static String withRepeats(String section) {
    Matcher repeat = REPEAT.matcher(section);
    if (!repeat.find()) {
      return section;
    }
    String steps =
        section.substring(section.indexOf("\n" + repeat.group(1) + ". "), repeat.start());
    String first = ADDRESS.matcher(steps).results().findFirst().orElseThrow().group();
    StringBuilder all = new StringBuilder(section.substring(0, repeat.start()));
    for (MatchResult address : ADDRESS.matcher(repeat.group(2)).results().toList()) {
      all.append(moved(steps, first, address.group()));
    }
    return all + section.substring(repeat.end());
  }

  /**
   * Commands for one machine as they read on another. The entries of --initial-cluster, which
   * follow an equals sign, and of a join list are the same everywhere.
   */
  private static String moved(String commands, String from, String to) {
    return commands
        .replace("--name m" + number(from), "--name m" + number(to))
        .replaceAll("(?<!=http://|join: )" + Pattern.quote(from), to);
  }

  private static void addStanza(String stanza, List<Step> steps) {
    String header = stanza.startsWith("# on ") ? stanza.substring(0, stanza.indexOf('\n')) : "";
    String body = stanza.substring(header.length());
    List<String> addresses = addressesIn(header);
    if (addresses.isEmpty()) {
      addSteps(WORKSTATION, body, steps);
    }
    for (String address : addresses) {
      addSteps(number(address), moved(body, addresses.get(0), address), steps);
    }
  }

  private static void addSteps(int machine, String body, List<Step> steps) {
    for (Iterator<String> lines = body.lines().iterator(); lines.hasNext(); ) {
      String line = lines.next();
      if (line.endsWith("<<'END'")) {
        steps.add(new Command(machine, line + "\n" + hereDocument(lines), ""));
      } else if (!line.isBlank() && !line.startsWith(EXPORT)) {
        assertFalse(line.startsWith("#"), "the test does not understand this step: " + line);
        String[] parts = line.split("\\s+# ", 2);
        steps.add(new Command(machine, parts[0], parts.length > 1 ? parts[1] : ""));
      }
    }
  }

  private static String hereDocument(Iterator<String> lines) {
    StringBuilder text = new StringBuilder();
    String line;
    do {
      line = lines.next();
      text.append(line).append('\n');
    } while (!line.equals("END"));
    return text.toString();
  }

  static int number(String address) {
    return Integer.parseInt(address.substring(address.lastIndexOf('.') + 1));
  }

  /** Splits a simple command as a shell does. */
  static List<String> words(String line) {
    return WORD.matcher(line)
        .results()
        .map(word -> word.group(1) != null ? word.group(1) : word.group())
        .toList();
  }
}
