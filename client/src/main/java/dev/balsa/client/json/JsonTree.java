package dev.balsa.client.json;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * A JSON value. Gson's own tree compares numbers as doubles, so it would miss a change of a large
 * ID.
 */
sealed interface JsonTree {

  /** A number as it was written, a boolean or null. */
  record Literal(String value) implements JsonTree {
    static final JsonTree NULL = new Literal("null");
  }

  record Text(String value) implements JsonTree {}

  record Fields(SequencedMap<String, JsonTree> byName) implements JsonTree {
    /** Returns null if there is no such field. */
    JsonTree get(String name) {
      return byName.get(name);
    }

    Fields renamed(Map<String, String> names) {
      SequencedMap<String, JsonTree> renamed = new LinkedHashMap<>();
      byName.forEach((name, value) -> renamed.put(names.getOrDefault(name, name), value));
      return new Fields(renamed);
    }

    /** Gives a name a value that hardly a type can read, to see whether a class ignores it. */
    Fields withUnfit(String name, boolean first) {
      SequencedMap<String, JsonTree> copy = new LinkedHashMap<>(byName);
      JsonTree unfit = new Elements(List.of(new Elements(List.of()), new Text("?")));
      (first ? copy.reversed() : copy).putLast(name, unfit);
      return new Fields(copy);
    }
  }

  record Elements(List<JsonTree> all) implements JsonTree {}

  /**
   * Returns the tree of a text.
   *
   * @param lenient whether to accept what only some libraries read, and {@link #text} would change
   */
  @SuppressWarnings("deprecation") // an application may have a Gson without setStrictness
  static JsonTree parse(String text, boolean lenient) throws IOException {
    JsonReader in = new JsonReader(new StringReader(text));
    if (lenient) {
      in.setLenient(true);
    }
    JsonTree tree = read(in);
    if (in.peek() != JsonToken.END_DOCUMENT) {
      throw new IOException("there is text after the JSON value");
    }
    return tree;
  }

  private static JsonTree read(JsonReader in) throws IOException {
    return switch (in.peek()) {
      case BEGIN_OBJECT -> {
        SequencedMap<String, JsonTree> fields = new LinkedHashMap<>();
        in.beginObject();
        while (in.hasNext()) {
          fields.put(in.nextName(), read(in));
        }
        in.endObject();
        yield new Fields(fields);
      }
      case BEGIN_ARRAY -> {
        List<JsonTree> elements = new ArrayList<>();
        in.beginArray();
        while (in.hasNext()) {
          elements.add(read(in));
        }
        in.endArray();
        yield new Elements(elements);
      }
      case NULL -> {
        in.nextNull();
        yield Literal.NULL;
      }
      case BOOLEAN -> new Literal(String.valueOf(in.nextBoolean()));
      case NUMBER -> new Literal(in.nextString());
      default -> new Text(in.nextString());
    };
  }

  /** Whether a field is absent or null. */
  static boolean isNull(JsonTree field) {
    return field == null || field.equals(Literal.NULL);
  }

  /** Whether this is a string, or a literal other than those of a field that was never set. */
  default boolean isSetScalar() {
    return switch (this) {
      case Literal(String value) -> !List.of("null", "false", "0", "0.0").contains(value);
      case Text _ -> true;
      case Fields _, Elements _ -> false;
    };
  }

  default boolean isContainer() {
    return this instanceof Fields || this instanceof Elements;
  }

  default String text() {
    return text(Map.of());
  }

  /**
   * Returns the JSON of this tree.
   *
   * @param replaced values to write in place of others, which it must tell apart by identity
   */
  default String text(Map<? extends JsonTree, ? extends JsonTree> replaced) {
    StringBuilder text = new StringBuilder();
    appendTo(text, replaced);
    return text.toString();
  }

  private void appendTo(StringBuilder text, Map<? extends JsonTree, ? extends JsonTree> replaced) {
    String separator = "";
    JsonTree other = replaced.isEmpty() ? null : replaced.get(this);
    switch (other == null ? this : other) {
      case Literal(String value) -> text.append(value);
      case Text(String value) -> text.append(JsonText.quoted(value));
      case Fields fields -> {
        text.append('{');
        for (var each : fields.byName().entrySet()) {
          text.append(separator).append(JsonText.quoted(each.getKey())).append(':');
          each.getValue().appendTo(text, replaced);
          separator = ",";
        }
        text.append('}');
      }
      case Elements(var all) -> {
        text.append('[');
        for (JsonTree each : all) {
          each.appendTo(text.append(separator), replaced);
          separator = ",";
        }
        text.append(']');
      }
    }
  }

  /** Returns a text that ignores all order, because that of a set can differ with each read. */
  default String unordered() {
    List<String> parts = new ArrayList<>();
    switch (this) {
      case Literal _, Text _ -> {
        return text();
      }
      case Fields(var byName) ->
          byName.forEach((name, it) -> parts.add(JsonText.quoted(name) + ":" + it.unordered()));
      case Elements(var all) -> all.forEach(it -> parts.add(it.unordered()));
    }
    Collections.sort(parts);
    return this instanceof Fields ? "{" + parts + "}" : parts.toString();
  }
}
