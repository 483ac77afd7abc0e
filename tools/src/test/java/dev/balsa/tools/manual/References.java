package dev.balsa.tools.manual;

import dev.balsa.server.storage.directory.DirectoryEntry;
import dev.balsa.tools.balsactl.BalsaCtlRun;
import dev.balsa.tools.balsautl.BalsaUtl;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Renders the reference from the code. */
final class References {

  private static final String GENERATED =
      "<!-- Generated from the code by ReferencesTest; see .github/CONTRIBUTING.md. -->\n";
  private static final String FILES =
      """

      ## Files

      These are the entries of a data directory.

      | entry | meaning |
      |---|---|
      """;
  private static final String WITHOUT_EFFECT = "\nAccepted without effect";
  private static final Pattern FLAG =
      Pattern.compile(
          "(?<name>--[\\w-]+)(?:\\[=(?<opposite>true|false)]| (?<value>\\S+))"
              + "(?: \\(default (?<default>[^)]*)\\))? (?<help>.*)");

  private References() {}

  /**
   * Converts the text of {@code balsa --help}, so that the two cannot disagree. Of etcd's flags, it
   * keeps only those whose default differs.
   */
  static String flags(String help) {
    String[] parts =
        help.substring(help.indexOf("Flags are written"), help.indexOf(WITHOUT_EFFECT))
            .split("\n\n", -1);
    StringBuilder page = new StringBuilder(GENERATED + "# Flags and files\n\n");
    page.append(FlagDefaults.EXPLANATION);
    for (String group : List.of(parts).subList(1, parts.length)) {
      String[] flags = group.split("\n  (?=--)", -1);
      String rows =
          Stream.of(flags)
              .skip(1)
              .map(flag -> flag.strip().replaceAll("\\s+", " "))
              .filter(flag -> FlagDefaults.isListed(flag.split("[ \\[]", 2)[0]))
              .map(References::flagRow)
              .collect(Collectors.joining());
      if (!rows.isEmpty()) {
        page.append("\n## ").append(flags[0].replace(":", "")).append("\n\n");
        page.append("| flag | default | meaning |\n|---|---|---|\n").append(rows);
      }
    }
    String ignored = help.substring(help.indexOf(":\n", help.indexOf(WITHOUT_EFFECT)) + 2).strip();
    return page
        + "\n## Accepted without effect\n\n"
        + "So that etcd's start scripts work, these flags are accepted, as are the old"
        + " `--experimental-…` names:\n`--"
        + ignored.replaceAll("\\s+", "`, `--")
        + "`.\n"
        + files();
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

  private static String files() {
    return Stream.of(DirectoryEntry.values())
        .filter(entry -> entry.place() == DirectoryEntry.Place.DATA)
        .map(entry -> row(code(entry.label()), entry.meaning()))
        .collect(Collectors.joining("", FILES, ""));
  }

  /** The commands of balsactl and balsautl, one on each line. */
  static String commands() {
    return Stream.of(BalsaCtlRun.described(), BalsaUtl.commandLine())
        .flatMap(References::leaves)
        .map(command -> command.qualifiedName() + "\n")
        .sorted()
        .collect(Collectors.joining());
  }

  private static Stream<CommandLine.Model.CommandSpec> leaves(CommandLine command) {
    if (command.getSubcommands().isEmpty()) {
      return Stream.of(command.getCommandSpec()).filter(spec -> !spec.usageMessage().hidden());
    }
    return command.getSubcommands().values().stream().distinct().flatMap(References::leaves);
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
