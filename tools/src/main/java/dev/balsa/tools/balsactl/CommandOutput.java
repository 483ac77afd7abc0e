package dev.balsa.tools.balsactl;

import com.google.gson.JsonElement;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.balsa.api.ResponseHeader;
import dev.balsa.tools.output.Table;
import java.util.List;
import java.util.function.Supplier;

/**
 * The output of a command in every format it supports. Immutable: each method returns a new
 * instance. A format whose method was not called is unsupported.
 */
record CommandOutput(
    Message message,
    Supplier<List<String>> simple,
    Supplier<FieldsOutput> fields,
    Supplier<String> json,
    Supplier<Table> table) {

  /** A server's message; its JSON form is derived from it. */
  static CommandOutput of(Message message) {
    return new CommandOutput(message, null, null, null, null);
  }

  /** Output that is not a single protobuf message. */
  static CommandOutput of(Supplier<JsonElement> json) {
    return new CommandOutput(null, null, null, () -> GoJson.text(json.get()), null);
  }

  /** The simple format: lines of octets. */
  CommandOutput simple(Supplier<List<String>> lines) {
    return new CommandOutput(message, lines, fields, json, table);
  }

  /** The simple format: one line of octets. */
  CommandOutput simple(String octets) {
    return simple(() -> List.of(octets));
  }

  /** The fields format, with only the fields of the response header, if there is one. */
  CommandOutput headerFields() {
    FieldDescriptor header = message.getDescriptorForType().findFieldByName("header");
    return header == null
        ? this
        : fields(FieldsOutput.of((ResponseHeader) message.getField(header)));
  }

  CommandOutput fields(FieldsOutput lines) {
    return fields(() -> lines);
  }

  /** For output with values, which take long to quote. */
  CommandOutput fields(Supplier<FieldsOutput> lines) {
    return new CommandOutput(message, simple, lines, json, table);
  }

  CommandOutput json(Supplier<JsonElement> other) {
    return jsonText(() -> GoJson.text(other.get()));
  }

  /** For output with values, which is too large to build a tree first. */
  CommandOutput jsonText(Supplier<String> other) {
    return new CommandOutput(message, simple, fields, other, table);
  }

  CommandOutput table(Supplier<Table> rows) {
    return new CommandOutput(message, simple, fields, json, rows);
  }

  void print(Terminal terminal, Format format, boolean hex) {
    switch (format) {
      case simple -> supported(simple, format).get().forEach(terminal::println);
      case fields -> supported(fields, format).get().lines(hex).forEach(terminal::println);
      case json -> {
        String rest =
            json != null
                ? json.get()
                : GoJson.write(message, part -> terminal.printPart(RawBytes.of(part)));
        terminal.println(RawBytes.of(rest));
      }
      case table ->
          supported(table, format)
              .get()
              .lines()
              .forEach(each -> terminal.println(RawBytes.of(each)));
      case protobuf -> {
        if (message == null) {
          throw unsupported(format);
        }
        terminal.print(message.toByteArray());
      }
    }
  }

  private static <T> Supplier<T> supported(Supplier<T> form, Format format) {
    if (form == null) {
      throw unsupported(format);
    }
    return form;
  }

  private static UserError unsupported(Format format) {
    return new UserError(UserError.BAD_FEATURE, format + " not supported as output format");
  }

  /** The output formats; the names are what users type. */
  enum Format {
    fields,
    json,
    protobuf,
    simple,
    table
  }
}
