package dev.balsa.tools.manual;

import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.tools.balsactl.BalsaCtlRun;
import dev.balsa.tools.balsautl.BalsaUtl;
import io.prometheus.client.Collector;
import io.prometheus.client.CollectorRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Renders the reference pages as Markdown. */
final class References {

  private static final String GENERATED =
      "<!-- Generated from the code by ReferencesTest; see .github/CONTRIBUTING.md. -->\n";
  private static final String ROCKSDB = "balsa_rocksdb_";
  private static final String WITHOUT_EFFECT = "\nAccepted without effect";
  private static final Pattern FLAG =
      Pattern.compile(
          "(?<name>--[\\w-]+)(?:\\[=(?<opposite>true|false)]| (?<value>\\S+))"
              + "(?: \\(default (?<default>[^)]*)\\))? (?<help>.*)");

  private References() {}

  /** Converts the text of {@code balsa --help}, so that the two cannot disagree. */
  static String flags(String help) {
    String[] parts =
        help.substring(help.indexOf("Flags are written"), help.indexOf(WITHOUT_EFFECT))
            .split("\n\n", -1);
    StringBuilder page = new StringBuilder(GENERATED + "# Flags\n\n" + prose(parts[0]) + "\n");
    page.append("\n").append(FlagDefaults.EXPLANATION);
    for (String group : List.of(parts).subList(1, parts.length)) {
      String[] flags = group.split("\n  (?=--)", -1);
      page.append("\n## ").append(flags[0].replace(":", "")).append("\n\n");
      page.append("| flag | default | meaning |\n|---|---|---|\n");
      for (String flag : List.of(flags).subList(1, flags.length)) {
        page.append(flagRow(flag.strip().replaceAll("\\s+", " ")));
      }
    }
    String ignored = help.substring(help.indexOf(":\n", help.indexOf(WITHOUT_EFFECT)) + 2).strip();
    return page
        + "\n## Accepted without effect\n\n"
        + "So that etcd's start scripts work, these flags are accepted, as are the old"
        + " `--experimental-…` names:\n`--"
        + ignored.replaceAll("\\s+", "`, `--")
        + "`.\n";
  }

  private static String flagRow(String text) {
    Matcher flag = FLAG.matcher(text);
    if (!flag.matches()) {
      throw new IllegalArgumentException("not a flag: " + text);
    }
    String opposite = flag.group("opposite");
    String usage = flag.group("name") + (opposite == null ? " " + flag.group("value") : "");
    String byDefault =
        opposite == null ? flag.group("default") : String.valueOf(opposite.equals("false"));
    return row(
        code(usage),
        FlagDefaults.cell(flag.group("name"), byDefault == null ? "" : code(byDefault)),
        prose(flag.group("help")));
  }

  static String files() {
    StringBuilder page = new StringBuilder(GENERATED);
    page.append(
            "# Files\n\nWhat a member keeps in [its directories](running.md#the-data-directory).")
        .append("\n\n| directory | entry | meaning |\n|---|---|---|\n");
    for (DirectoryEntry entry : DirectoryEntry.values()) {
      String place =
          switch (entry.place()) {
            case DATA -> "data";
            case MEMBER -> "`member`";
            case STORE -> "a store";
            case LOG -> "log";
            case BOTH -> "`member` and log";
          };
      page.append(row(place, code(entry.label()), entry.meaning()));
    }
    return page.toString();
  }

  static String metrics(CollectorRegistry registry) {
    StringBuilder page = new StringBuilder(GENERATED);
    page.append("# Metrics\n\nBeside [etcd's metrics](monitoring.md#metrics-and-health),")
        .append(" `/metrics` has these.\n\n| metric | type | meaning |\n|---|---|---|\n");
    List<Collector.MetricFamilySamples> families =
        Collections.list(registry.metricFamilySamples()).stream()
            .filter(family -> family.name.startsWith("balsa_"))
            .sorted(Comparator.comparing(family -> family.name))
            .toList();
    families.stream()
        .filter(family -> !family.name.startsWith(ROCKSDB))
        .forEach(
            family ->
                page.append(
                    row(
                        // The library strips this suffix from the names of counters.
                        code(family.name + (family.type == Collector.Type.COUNTER ? "_total" : "")),
                        family.type.name().toLowerCase(Locale.ROOT),
                        prose(family.help))));
    return page
        + "\nThese gauges show RocksDB's properties of the same names, over all column families:\n"
        + families.stream()
            .filter(family -> family.name.startsWith(ROCKSDB))
            .map(family -> code(family.name))
            .collect(Collectors.joining(",\n"))
        + ".\n";
  }

  static String commands() {
    return GENERATED
        + "# Commands\n\nAdd `--help` to a command for its details and options. You can abbreviate"
        + " the commands of etcd's tools, as in `mem list`,\nbut not Balsa's own.\n"
        + program(BalsaCtlRun.described(), BalsaCtlRun.ownCommands(), "etcdctl")
        + program(BalsaUtl.commandLine(), BalsaUtl.OWN, "etcdutl");
  }

  /** Describes Balsa's own commands, and only names those of its counterpart. */
  private static String program(CommandLine program, Set<String> own, String counterpart) {
    StringBuilder table = new StringBuilder("| command | what it does |\n|---|---|\n");
    List<String> shared = new ArrayList<>();
    for (CommandLine.Model.CommandSpec spec : leaves(program).toList()) {
      if (Stream.of(spec.qualifiedName().split(" ", -1)).anyMatch(own::contains)
          || spec.qualifiedName().equals("balsautl migrate")) { // etcdutl's has another purpose
        String description = String.join(" ", spec.usageMessage().description()).replace("%n", " ");
        table.append(row(code(spec.qualifiedName()), prose(summary(description))));
      } else {
        shared.add(code(spec.qualifiedName()));
      }
    }
    return "\n## %s\n\n%s\nThese commands are [those of %s](differences.md#balsactl-and-balsautl):\n%s.\n"
        .formatted(program.getCommandName(), table, counterpart, String.join(",\n", shared));
  }

  private static Stream<CommandLine.Model.CommandSpec> leaves(CommandLine command) {
    if (command.getSubcommands().isEmpty()) {
      return Stream.of(command.getCommandSpec()).filter(spec -> !spec.usageMessage().hidden());
    }
    return command.getSubcommands().values().stream().distinct().flatMap(References::leaves);
  }

  /** Returns the first sentence, without details that follow a colon. */
  private static String summary(String text) {
    return text.split("(?<=\\.) +(?=[A-Z])", 2)[0].replaceFirst(": .*", ".");
  }

  private static String row(String... cells) {
    return "| "
        + String.join(" | ", List.of(cells).stream().map(References::cell).toList())
        + " |\n";
  }

  private static String cell(String text) {
    return text.strip().replace("|", "\\|");
  }

  private static String code(String text) {
    return "`" + text + "`";
  }

  /** Escapes what Markdown would interpret, and sets the names of flags as code. */
  private static String prose(String text) {
    return text.replaceAll("[*<]|\\b_|_\\b", "\\\\$0")
        .replaceAll("--?name value|--[a-z][\\w-]*(=\\w+)*", "`$0`");
  }
}
