package dev.balsa.tools.balsautl;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import dev.balsa.tools.output.ControlCharacters;
import dev.balsa.tools.output.Table;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The flags for a command's output format. */
final class OutputFlags {

  enum Format {
    simple,
    table,
    json,
    fields
  }

  /** One result: its values in insertion order. */
  static final class Row {
    private final Map<String, Object> json = new LinkedHashMap<>();
    private final Map<String, String> fieldNames = new HashMap<>();
    private final List<String> columns = new ArrayList<>();
    private final List<String> cells = new ArrayList<>();

    /** Adds a value for programs only; the name is etcd's if etcd has it. */
    Row put(String name, Object value) {
      json.put(name, value);
      return this;
    }

    /** Gives a value the name that it has in etcdutl's fields format. */
    Row field(String name, String field) {
      fieldNames.put(name, field);
      return this;
    }

    private void printFields(PrintWriter out) {
      json.forEach(
          (name, value) ->
              out.println(
                  "\""
                      + fieldNames.getOrDefault(name, name)
                      + "\" : "
                      + ControlCharacters.escape(String.valueOf(value))));
    }

    /** Adds a value that people see, too, below a heading. */
    Row put(String column, String name, Object value) {
      return put(column, name, value, value.toString());
    }

    /** Adds a value that people see as another text. */
    Row put(String column, String name, Object value, String text) {
      columns.add(column);
      cells.add(text);
      return put(name, value);
    }
  }

  @Option(
      names = {"-w", "--write-out"},
      paramLabel = "FORMAT",
      defaultValue = "simple",
      description = "${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}).")
  private Format format;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command;

  PrintWriter out() {
    return command.commandLine().getOut();
  }

  /** Standard error, for everything that is not part of the result. */
  PrintWriter err() {
    return command.commandLine().getErr();
  }

  /** An error about contradictory arguments. */
  ParameterException usageError(String message) {
    return new ParameterException(command.commandLine(), message);
  }

  void print(Row row) {
    print(row.columns, List.of(row), json().toJson(row.json));
  }

  /**
   * Prints the result of an action.
   *
   * @param sentence for people who chose no format
   */
  void printDone(Row row, String sentence) {
    if (format == Format.simple) {
      command.commandLine().getOut().println(ControlCharacters.escapeLines(sentence));
      command.commandLine().getOut().flush();
    } else {
      print(row);
    }
  }

  /** Prints a list of results, which may be empty. */
  void print(List<String> columns, List<Row> rows) {
    print(columns, rows, json().toJson(rows.stream().map(row -> row.json).toList()));
  }

  private void print(List<String> columns, List<Row> rows, String json) {
    PrintWriter out = command.commandLine().getOut();
    switch (format) {
      case json -> out.println(json);
      case fields -> rows.forEach(row -> row.printFields(out));
      case table ->
          new Table(columns, rows.stream().map(row -> row.cells).toList())
              .lines()
              .forEach(out::println);
      case simple ->
          rows.forEach(
              row -> out.println(ControlCharacters.escapeLines(String.join(", ", row.cells))));
    }
    out.flush();
  }

  private static Gson json() {
    return new GsonBuilder().disableHtmlEscaping().create();
  }
}
