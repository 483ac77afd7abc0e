package dev.balsa.tools.tidy;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds tests that look for an installed program themselves, and so skip too late or not at all,
 * and those that locate the JDK's programs themselves.
 */
final class ProgramLookups implements Rule {

  private static final List<Pattern> LOOKUPS =
      Stream.of(
              "getenv\\(\"PATH\"\\)\\s*\\.split",
              "Program(\\.\\w+\\s*\\.find\\(|::find)",
              "assume\\w+\\([^;]*Files\\.isExecutable",
              "Path\\.of\\(\"/(usr/)?(local/)?s?bin/(?!balsa)\\w",
              "ProcessBuilder\\(\\s*\"(?!(sh|true)\")",
              "\"which\"",
              "\"command -v ")
          .map(Pattern::compile)
          .toList();

  private static final Pattern JDK_PROGRAM = Pattern.compile("java\\.home\"\\)\\s*[,+]\\s*\"/?bin");

  @Override
  public List<Violation> check(SourceFile file) {
    if (!file.isJava()
        || file.isMain()
        || file.packageName().equals("dev.balsa.programs")
        || file.packageName().equals(getClass().getPackageName())) {
      return List.of();
    }
    return Stream.of(
            file.violations(file.text(), LOOKUPS, "declare the program with @Needs"),
            file.violations(file.text(), JDK_PROGRAM, "start the JDK's programs with ChildJvm"))
        .flatMap(List::stream)
        .toList();
  }
}
