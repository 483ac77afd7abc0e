package dev.balsa.server.api.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The pages' scripts, without a browser. */
class ConsoleScriptsTest {

  private static final Path SCRIPTS =
      Path.of("src", "main", "resources", "dev", "balsa", "server", "api", "console");

  /** Types are declared in comments; unused code is an error. */
  private static final List<String> RULES =
      List.of(
          "--noEmit",
          "--skipLibCheck", // the declarations that come with tsc
          "--allowJs",
          "--checkJs",
          "--strict",
          "--noImplicitReturns",
          "--noUnusedLocals",
          "--noUnusedParameters",
          "--target",
          "es2022",
          "--module",
          "es2022",
          "--moduleResolution",
          "node",
          "--lib",
          "es2022,dom,dom.iterable");

  @Test
  @Needs(Program.TSC)
  void scriptsPassTheTypeCheck() throws Exception {
    List<String> command = new ArrayList<>(List.of("tsc"));
    command.addAll(RULES);
    scripts().forEach(script -> command.add(script.toString()));
    Process check = new ProcessBuilder(command).redirectErrorStream(true).start();
    String found = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals("", found);
    assertEquals(0, check.waitFor());
  }

  @Test
  void noScriptTurnsTextIntoMarkupOrCallsAnotherHost() throws IOException {
    List<String> bad = new ArrayList<>();
    for (Path script : scripts()) {
      String text = Files.readString(script);
      for (String word :
          List.of("innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(")) {
        if (text.contains(word)) {
          bad.add(script.getFileName() + ": " + word);
        }
      }
      if (text.matches("(?s).*(fetch|import)\\(\\s*['\"`]https?:.*")) {
        bad.add(script.getFileName() + ": another host");
      }
    }
    assertEquals(List.of(), bad);
  }

  private static List<Path> scripts() throws IOException {
    try (Stream<Path> files = Files.list(SCRIPTS)) {
      return files.filter(file -> file.toString().endsWith(".js")).sorted().toList();
    }
  }
}
