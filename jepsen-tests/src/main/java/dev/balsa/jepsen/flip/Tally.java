package dev.balsa.jepsen.flip;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Counts results by kind of file, and collects failures. */
final class Tally {

  private static final int MAX_FINDINGS = 50;
  private static final Pattern PLACE = Pattern.compile("(byte|offset|block) ?\\d+");

  private final Map<String, Map<Ending, Integer>> byFile = new TreeMap<>();

  /** The failures; empty if there are none. */
  final List<String> findings = new ArrayList<>();

  private final Map<String, String> examples = new TreeMap<>();
  private int reports;
  private int namedFile;
  private int namedPlace;

  void add(FlippedByte which, WatchedWorker.Answer response) {
    String kind = kind(which.file());
    byFile
        .computeIfAbsent(kind, any -> new EnumMap<>(Ending.class))
        .merge(response.ending(), 1, Integer::sum);
    examples.putIfAbsent(
        kind + ", " + response.ending().description, which + ": " + response.message());
    if (response.ending().isReport()) {
      report(which, response);
    }
    if (!response.ending().isAllowed) {
      find(which + " " + response.ending().description + ": " + response.message());
    }
  }

  /** Checks that a report of damage names the place. */
  private void report(FlippedByte which, WatchedWorker.Answer response) {
    reports++;
    if (!response.message().contains(which.file().getFileName().toString())) {
      find(which + " is reported without its file name: " + response.message());
      return;
    }
    namedFile++;
    namedPlace += PLACE.matcher(response.message()).find() ? 1 : 0;
  }

  private void find(String finding) {
    if (findings.size() < MAX_FINDINGS) {
      findings.add(finding);
    }
  }

  /** The kind of a file: its name without the numbers. */
  private static String kind(Path file) {
    String name = file.getFileName().toString();
    if (name.endsWith(".wal")) {
      return "log (.wal)";
    }
    return name.endsWith(".sst") ? "store (.sst)" : name.replaceAll("[-.]?\\d+", "");
  }

  void print(PrintStream out) {
    byFile.forEach(
        (kind, endings) ->
            endings.forEach(
                (ending, count) ->
                    out.printf(Locale.ROOT, "%-14s %7d  %s%n", kind, count, ending.description)));
    out.printf(
        Locale.ROOT,
        "of %d reports of damage %d name the file that is damaged, %d of them a place in it%n",
        reports,
        namedFile,
        namedPlace);
  }

  void printExamples(PrintStream out) {
    examples.forEach((what, example) -> out.println("  " + what + "\n    " + example));
  }
}
