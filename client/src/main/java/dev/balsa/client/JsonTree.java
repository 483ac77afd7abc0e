package dev.balsa.client;

import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * JSON as maps, lists, strings and literals. Gson's own tree compares numbers as doubles, so it
 * would miss a change of a large ID.
 */
final class JsonTree {

  /** A number as it was written, a boolean or null. */
  private record Literal(String text) {}

  static final Object NULL = new Literal("null");

  private JsonTree() {}

  static Object parse(String text) throws IOException {
    JsonReader in = new JsonReader(new StringReader(text));
    Object tree = read(in);
    if (in.peek() != JsonToken.END_DOCUMENT) {
      throw new IOException("there is text after the JSON value");
    }
    return tree;
  }

  private static Object read(JsonReader in) throws IOException {
    return switch (in.peek()) {
      case BEGIN_OBJECT -> {
        Map<String, Object> fields = new LinkedHashMap<>();
        in.beginObject();
        while (in.hasNext()) {
          fields.put(in.nextName(), read(in));
        }
        in.endObject();
        yield fields;
      }
      case BEGIN_ARRAY -> {
        List<Object> elements = new ArrayList<>();
        in.beginArray();
        while (in.hasNext()) {
          elements.add(read(in));
        }
        in.endArray();
        yield elements;
      }
      case NULL -> {
        in.nextNull();
        yield NULL;
      }
      case BOOLEAN -> new Literal(String.valueOf(in.nextBoolean()));
      case NUMBER -> new Literal(in.nextString());
      default -> in.nextString();
    };
  }

  static String format(Object tree) throws IOException {
    StringWriter text = new StringWriter();
    write(tree, new JsonWriter(text));
    return text.toString();
  }

  private static void write(Object tree, JsonWriter out) throws IOException {
    if (tree instanceof Map<?, ?> fields) {
      out.beginObject();
      for (Map.Entry<?, ?> each : fields.entrySet()) {
        write(each.getValue(), out.name((String) each.getKey()));
      }
      out.endObject();
    } else if (tree instanceof List<?> elements) {
      out.beginArray();
      for (Object each : elements) {
        write(each, out);
      }
      out.endArray();
    } else if (tree instanceof Literal literal) {
      out.jsonValue(literal.text());
    } else {
      out.value((String) tree);
    }
  }

  /** Returns a value that is equal for trees that differ only in the order of list elements. */
  static Object unordered(Object tree) {
    if (tree instanceof Map<?, ?> fields) {
      return fields.entrySet().stream()
          .collect(Collectors.toMap(Map.Entry::getKey, each -> unordered(each.getValue())));
    }
    return tree instanceof List<?> elements
        ? elements.stream()
            .map(JsonTree::unordered)
            .collect(Collectors.groupingBy(Function.identity(), Collectors.counting()))
        : tree;
  }

  /** Returns the names of the fields at any depth. */
  static Stream<Object> names(Object tree) {
    if (tree instanceof Map<?, ?> fields) {
      return Stream.concat(
          fields.keySet().stream(), fields.values().stream().flatMap(JsonTree::names));
    }
    return tree instanceof List<?> all ? all.stream().flatMap(JsonTree::names) : Stream.empty();
  }

  /** Returns a tree without the fields that have other names. */
  static Object only(Set<Object> names, Object tree) {
    if (tree instanceof Map<?, ?> fields) {
      return fields.entrySet().stream()
          .filter(each -> names.contains(each.getKey()))
          .collect(Collectors.toMap(Map.Entry::getKey, each -> only(names, each.getValue())));
    }
    return tree instanceof List<?> all ? all.stream().map(it -> only(names, it)).toList() : tree;
  }

  /** Counts the strings and literals that two trees have in the same places. */
  static int shared(Object one, @Nullable Object other) {
    int count = 0;
    if (one instanceof Map<?, ?> fields && other instanceof Map<?, ?> others) {
      for (Map.Entry<?, ?> each : fields.entrySet()) {
        count += shared(each.getValue(), others.get(each.getKey()));
      }
    } else if (one instanceof List<?> elements && other instanceof List<?> others) {
      for (int i = 0; i < Math.min(elements.size(), others.size()); i++) {
        count += shared(elements.get(i), others.get(i));
      }
    } else if (one.equals(other)) {
      count = 1;
    }
    return count;
  }

  /** Whether a tree has a field, at any depth, that another lacks. */
  static boolean hasMoreFields(@Nullable Object tree, Object other) {
    if (tree instanceof Map<?, ?> fields) {
      Map<?, ?> others = other instanceof Map<?, ?> map ? map : Map.of();
      return fields.entrySet().stream()
          .anyMatch(
              each ->
                  others.containsKey(each.getKey())
                      ? hasMoreFields(each.getValue(), others.get(each.getKey()))
                      : !each.getValue().equals(NULL));
    } else if (tree instanceof List<?> elements) {
      List<?> others = other instanceof List<?> list ? list : List.of();
      for (int i = 0; i < elements.size(); i++) {
        if (hasMoreFields(elements.get(i), i < others.size() ? others.get(i) : NULL)) {
          return true;
        }
      }
    }
    return false;
  }
}
