package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.ReasonScanner.Reason;
import dev.balsa.server.member.damage.Remedy;
import dev.balsa.server.storage.directory.MemberFiles;
import dev.balsa.server.storage.directory.StartFacts;
import dev.balsa.server.storage.directory.StartProblem;
import dev.balsa.wal.disk.MemoryDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** A member's message says what to do, or an operator who searches Troubleshooting finds it. */
class TroubleshootingTest {

  /** These speak for a tool and for the autopilot, not for a member that stops or waits. */
  private static final Set<String> OTHERS = Set.of("EtcdConverter", "Autopilot");

  /** A clause in the imperative, as in "is a file: correct --data-dir", or "To join them: …". */
  private static final Pattern INSTRUCTION =
      Pattern.compile(
          "[:;,] (add|check|correct|delete|give|remove|run|set|specify|start|stop|use) |\\. To ");

  private static String page() throws IOException {
    return Files.readString(Path.of("docs/troubleshooting.md"))
        .replaceAll("(?s)```.*?```", "")
        .replaceAll("\\s+", " ");
  }

  /** The messages that the page quotes; single words, flags and commands match too much. */
  private static List<Pattern> quotations() throws IOException {
    return Pattern.compile("`([^`]+)`")
        .matcher(page())
        .results()
        .map(quoted -> quoted.group(1))
        .filter(text -> text.contains(" ") && !text.matches("(balsa\\w+ |member add).*"))
        .map(
            text ->
                Pattern.compile(
                    Pattern.quote(text).replaceAll(" ?(…|\\b\\d+\\b) ?", "\\\\E.*\\\\Q")))
        .toList();
  }

  private static boolean isExplained(String message, List<Pattern> quotations) {
    return INSTRUCTION.matcher(message).find()
        || quotations.stream().anyMatch(each -> each.matcher(message).find());
  }

  @Test
  void everyReasonForWhichAMemberStopsOrWaitsStatesItsRemedyOrIsQuoted() throws IOException {
    List<Pattern> quotations = quotations();
    List<Reason> reasons = ReasonScanner.reasonsIn(Path.of("src/main/java"));
    assertTrue(reasons.size() > 100, () -> "only " + reasons.size() + " reasons were found");
    assertEquals(
        "",
        reasons.stream()
            .filter(reason -> !OTHERS.contains(reason.className()))
            .filter(reason -> !isExplained(reason.text(), quotations))
            .map(reason -> "\n" + reason.className() + ": " + reason.text())
            .distinct()
            .collect(Collectors.joining()),
        "these messages state no remedy, and docs/troubleshooting.md quotes no part of them");
  }

  @Test
  void everyProblemOfAStartStatesItsRemedyOrIsQuoted() throws IOException {
    List<Pattern> quotations = quotations();
    MemberFiles files = MemberFiles.of(new MemoryDisk(), Path.of("data"));
    for (StartProblem problem : StartProblem.values()) {
      String text = problem.text(files, StartFacts.OF_A_FILE);
      assertTrue(isExplained(text, quotations), text);
    }
  }

  @Test
  void thePageExplainsTheRemediesThatTakeSeveralSteps() throws IOException {
    String page = page();
    for (Remedy remedy :
        List.of(Remedy.BRING_BACK, Remedy.RECOVER, Remedy.SAVE, Remedy.REPLACE_DISK)) {
      assertTrue(page.contains(remedy.words().replace("%s", "…")), remedy::words);
    }
  }
}
