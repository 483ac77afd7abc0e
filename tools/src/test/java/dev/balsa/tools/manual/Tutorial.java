package dev.balsa.tools.manual;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The code blocks of the tutorial, and the application that they make. */
public final class Tutorial {

  /**
   * A code block.
   *
   * @param file the name at the end of the sentence before it; null if there is none
   */
  record Block(String language, String file, String text) {

    void writeBelow(Path directory) throws IOException {
      Files.createDirectories(directory.resolve(file).getParent());
      Files.writeString(directory.resolve(file), text);
    }
  }

  private static final Pattern BLOCK =
      Pattern.compile("(?s)(?:`([\\w/]+\\.\\w+)`:\n\n)?```(\\w+)\n(.*?)```");

  /** Runs Maven with the checkout's jars in a repository apart from the user's. */
  private static final String WITH_OWN_REPOSITORY =
      """
      here=$1 work=$(mktemp -d)
      trap 'rm -rf "$work"' EXIT
      . "$here/client/bin/outside.sh"
      $2 -B -ntp -Dmaven.repo.local="$maven"
      """;

  private Tutorial() {}

  static List<Block> blocks() {
    String page = Page.read(Page.MANUAL.resolve("tutorial.md")).text();
    return BLOCK.matcher(page).results().map(Tutorial::block).toList();
  }

  private static Block block(MatchResult match) {
    return new Block(match.group(2), match.group(1), match.group(3));
  }

  /** Builds the application in a directory, and returns its jar. */
  public static Path buildApplication(Path directory) throws IOException, InterruptedException {
    for (Block block : blocks()) {
      if (block.file() != null) {
        block.writeBelow(directory);
      }
    }
    maven("mvn -q package", directory);
    return directory.resolve("target/orders-1.jar");
  }

  /** Runs a Maven command as if Balsa had been installed. */
  static void maven(String command, Path directory) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(
                Program.BASH.path().toString(),
                "-ec",
                WITH_OWN_REPOSITORY,
                "-",
                Page.ROOT.toString(),
                command)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  /** Skips the calling test unless this command, which creates namespaces, succeeds. */
  public static void assumeAllowed(List<String> command) throws IOException, InterruptedException {
    Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assumeTrue(process.waitFor() == 0, "needs user namespaces: " + output);
  }
}
