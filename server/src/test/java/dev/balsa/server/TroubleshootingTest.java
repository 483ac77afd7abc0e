package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.damage.Remedy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An operator who searches Troubleshooting for a member's remedy finds it. */
class TroubleshootingTest {

  private static String page() throws IOException {
    return Files.readString(Path.of("docs/troubleshooting.md"))
        .replaceAll("(?s)```.*?```", "")
        .replaceAll("\\s+", " ");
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
