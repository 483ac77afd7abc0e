package dev.balsa.tools.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the links between the project's pages. Links to other sites are not followed. */
class LinksTest {

  @Test
  void everyLinkLeadsToAnExistingFileAndHeading() throws IOException {
    List<Page> pages = Page.below(Page.ROOT);
    assertTrue(pages.size() > 20, "the pages were not found");
    List<String> broken = new ArrayList<>();
    for (Page page : pages) {
      page.brokenLinks()
          .forEach(link -> broken.add(Page.ROOT.relativize(page.file()) + ": " + link));
    }
    assertEquals("", String.join("\n", broken));
  }

  @Test
  void theReadmeLinksToAnIndexOfEveryPageOfTheManual() throws IOException {
    Page index = Page.read(Page.MANUAL.resolve("README.md"));
    assertTrue(targets(Page.read(Page.ROOT.resolve("README.md"))).contains(index.file()));
    List<Path> linked = targets(index);
    assertEquals(
        List.of(index.file()),
        Page.below(Page.MANUAL).stream()
            .map(Page::file)
            .filter(page -> !linked.contains(page))
            .toList());
  }

  @Test
  void theManualLinksOnlyToSourcesThatTheJavadocPublishes() throws IOException {
    List<String> published =
        Pattern.compile("<include>(dev/balsa/.*)/\\*\\.java</include>")
            .matcher(Files.readString(Page.ROOT.resolve("pom.xml")))
            .results()
            .map(include -> "src/main/java/" + include.group(1))
            .toList();
    List<Path> forContributors =
        List.of(Page.MANUAL.resolve("inside.md"), Page.ROOT.resolve("jepsen-tests/README.md"));
    assertEquals(
        List.of(),
        Page.below(Page.ROOT).stream()
            .filter(page -> !forContributors.contains(page.file()))
            .flatMap(page -> targets(page).stream())
            .filter(file -> file.toString().replace('\\', '/').contains("src/main/java/dev/balsa/"))
            .filter(file -> published.stream().noneMatch(file.getParent()::endsWith))
            .toList());
  }

  private static List<Path> targets(Page page) {
    return page.links().stream().map(page::target).toList();
  }

  @Test
  void missingFilesAndHeadingsAreFound(@TempDir Path directory) throws IOException {
    Files.writeString(
        directory.resolve("b.md"), "# Who, `me`?\n## Twice\n## Twice\n```sh\n# comment\n```\n");
    String links =
        """
        # Top
        [a](b.md#who-me) [b](b.md#twice-1) [c](#top) [d](https://example.com/x) `[e](code.md)`
        [f](c.md) ![g](c.png) [h](b.md#comment) [i](#twice)
        """;
    Page page = Page.read(Files.writeString(directory.resolve("a.md"), links));
    assertEquals(List.of("c.md", "c.png", "b.md#comment", "#twice"), page.brokenLinks());
  }

  /** Released servers log "see 'Change the addresses of all members' in operations.md". */
  @Test
  void theSectionThatServersNameInTheirLogExists() {
    String text = Page.read(Page.MANUAL.resolve("operations.md")).text();
    assertTrue(text.contains("\n## Change the addresses of all members\n"));
  }
}
