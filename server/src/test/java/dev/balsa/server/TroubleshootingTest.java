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

/** An operator who searches Troubleshooting for a member's message finds it. */
class TroubleshootingTest {

  /** These speak for a tool and for the autopilot, not for a member that stops or waits. */
  private static final Set<String> OTHERS = Set.of("EtcdConverter", "Autopilot");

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

  @Test
  void thePageQuotesEveryReasonForWhichAMemberStopsOrWaits() throws IOException {
    List<Pattern> quotations = quotations();
    List<Reason> reasons = ReasonScanner.reasonsIn(Path.of("src/main/java"));
    assertTrue(reasons.size() > 100, () -> "only " + reasons.size() + " reasons were found");
    assertEquals(
        "",
        reasons.stream()
            .filter(reason -> !OTHERS.contains(reason.className()))
            .filter(
                reason -> quotations.stream().noneMatch(each -> each.matcher(reason.text()).find()))
            .map(reason -> "\n" + reason.className() + ": " + reason.text())
            .distinct()
            .collect(Collectors.joining()),
        "docs/troubleshooting.md quotes no part of these messages");
  }

  @Test
  void thePageQuotesEveryProblemOfAStart() throws IOException {
    List<Pattern> quotations = quotations();
    MemberFiles files = MemberFiles.of(new MemoryDisk(), Path.of("data"));
    for (StartProblem problem : StartProblem.values()) {
      String text = problem.text(files, StartFacts.OF_A_FILE);
      assertTrue(quotations.stream().anyMatch(each -> each.matcher(text).find()), text);
    }
  }

  @Test
  void thePageHasEveryRemedyInTheSameWords() throws IOException {
    String page = page();
    for (Remedy remedy : Remedy.values()) {
      assertTrue(page.contains(remedy.words().replace("%s", "…")), remedy::words);
    }
  }
}
