package dev.balsa.programs;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Instant;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Names the report and the log of each test class that has failed in a build, because Maven's own
 * output has neither.
 *
 * @param root the checkout
 * @param start when the build began; older reports are those of earlier builds
 */
record FailedTests(Path root, Instant start) {

  /** As deep as {@code raft/node/target/surefire-reports/TEST-NAME.xml}. */
  private static final int DEPTH = 5;

  private static final Pattern REPORT = Pattern.compile("TEST-(.*)\\.xml");
  private static final Pattern FAILED = Pattern.compile("<testsuite .* (errors|failures)=\"[1-9]");

  /** Empty if no test has failed. */
  String summary() throws IOException {
    StringBuilder summary = new StringBuilder();
    try (Stream<Path> reports = Files.find(root, DEPTH, this::isReport)) {
      for (Path report : reports.sorted().toList()) {
        if (hasFailure(report)) {
          summary.append("Stack traces of a failed test: ").append(report).append('\n');
          Path log = report.resolveSibling(nameOf(report).replaceFirst("$1-output.txt"));
          if (Files.exists(log)) {
            summary.append("  Its log: ").append(log).append('\n');
          }
        }
      }
    }
    return summary.toString();
  }

  private boolean isReport(Path file, BasicFileAttributes attributes) {
    return nameOf(file).matches() && !attributes.lastModifiedTime().toInstant().isBefore(start);
  }

  private static Matcher nameOf(Path report) {
    return REPORT.matcher(String.valueOf(report.getFileName()));
  }

  /** The counts are in the first element, after the XML declaration. */
  private static boolean hasFailure(Path report) throws IOException {
    try (Stream<String> lines = Files.lines(report, StandardCharsets.ISO_8859_1)) {
      return lines.limit(2).anyMatch(FAILED.asPredicate());
    }
  }
}
