package dev.balsa.tools.balsactl;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import dev.balsa.server.api.console.Console;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.Dump;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.NonPrintableStyle;

/**
 * Decodes the protobuf objects that the Kubernetes API server stores. The names of the fields come
 * from the table in the console's {@code kubernetes.js}, which also describes the format.
 */
final class KubernetesDecoder {

  private static final ByteString MAGIC = ByteString.copyFromUtf8("k8s\0");
  private static final Pattern TYPE = Pattern.compile("(?m)^  (\\w+): '(.*)',$");
  private static final Pattern WITHOUT_ZERO = Pattern.compile("WITHOUT_ZERO = new Set\\(([^)]*)");

  /**
   * A decoded object.
   *
   * @param summary its kind and name, such as {@code Pod shop/web}
   */
  record Decoded(String summary, String yaml) {}

  /** The fields of each type; empty until the first object is found. */
  private final Map<String, String> types = new HashMap<>();

  /** The quoted names of fields that are stored even if they are not set. */
  private String withoutZero = "";

  /** Empty if the value is not a Kubernetes object. */
  Optional<Decoded> decode(ByteString value) {
    if (!value.startsWith(MAGIC)) {
      return Optional.empty();
    }
    if (types.isEmpty()) {
      loadTypes();
    }
    try {
      ByteString envelope = value.substring(MAGIC.size());
      String kind = bytes(bytes(envelope, 1), 2).toStringUtf8();
      return kind.isEmpty() ? Optional.empty() : Optional.of(decode(kind, envelope));
    } catch (InvalidProtocolBufferException | DateTimeException notAnObject) {
      return Optional.empty(); // the caller shows the bytes
    }
  }

  private Decoded decode(String kind, ByteString envelope) throws InvalidProtocolBufferException {
    ByteString content = bytes(envelope, 2);
    Map<String, Object> metadata = object(bytes(content, 1), "Meta");
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("apiVersion", text(bytes(bytes(envelope, 1), 1)));
    all.put("kind", kind);
    all.put("metadata", metadata);
    all.putAll(object(content, kind));
    all.remove("field 1"); // the metadata
    DumpSettings settings =
        DumpSettings.builder()
            .setDefaultFlowStyle(FlowStyle.BLOCK)
            .setNonPrintableStyle(NonPrintableStyle.ESCAPE)
            .setSplitLines(false)
            .build();
    String summary =
        kind
            + " "
            + (metadata.containsKey("namespace") ? metadata.get("namespace") + "/" : "")
            + metadata.getOrDefault("name", "")
            + (metadata.containsKey("deletionTimestamp") ? " (terminating)" : "");
    return new Decoded(summary, new Dump(settings).dumpToString(all).stripTrailing());
  }

  private void loadTypes() {
    try (InputStream in = Console.class.getResourceAsStream("kubernetes.js")) {
      String script = new String(in.readAllBytes(), StandardCharsets.UTF_8);
      TYPE.matcher(script).results().forEach(type -> types.put(type.group(1), type.group(2)));
      Matcher names = WITHOUT_ZERO.matcher(script);
      withoutZero = names.results().findFirst().orElseThrow().group(1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Map<String, Object> object(ByteString message, String type)
      throws InvalidProtocolBufferException {
    Map<String, String[]> known = new HashMap<>();
    for (String field : types.getOrDefault(type, "").split(", ", -1)) {
      String[] words = (field + " ").split(" ", -1);
      known.put(words[0], words);
    }
    Map<String, Object> found = new LinkedHashMap<>();
    for (var field : UnknownFieldSet.parseFrom(message).asMap().entrySet()) {
      List<Object> values = new ArrayList<>(field.getValue().getVarintList());
      values.addAll(field.getValue().getLengthDelimitedList());
      String[] words = known.get(field.getKey().toString());
      if (values.isEmpty()) {
        continue;
      }
      if (words != null) {
        add(found, words[1], words[2], values);
      } else {
        Object last = values.get(values.size() - 1);
        found.put(
            "field " + field.getKey(),
            last instanceof ByteString bytes ? bytes.size() + " bytes" : last);
      }
    }
    return found;
  }

  private void add(Map<String, Object> found, String name, String type, List<Object> values)
      throws InvalidProtocolBufferException {
    Object last = values.get(values.size() - 1);
    if (name.equals("*") && last instanceof ByteString inner) {
      found.putAll(object(inner, type));
    } else if (name.endsWith("[]")) {
      List<Object> list = new ArrayList<>();
      for (Object each : values) {
        list.add(value(each, type));
      }
      found.put(name.replace("[]", ""), list);
    } else if (List.of("map", "quantities", "base64").contains(type)) {
      Map<Object, Object> map = new LinkedHashMap<>();
      for (Object each : values) {
        if (each instanceof ByteString pair) {
          map.put(text(bytes(pair, 1)), value(bytes(pair, 2), type));
        }
      }
      found.put(name, map);
    } else if (!name.equals("-")) {
      Object value = value(last, type);
      if (!value.equals("") && !(last.equals(0L) && withoutZero.contains("'" + name + "'"))) {
        found.put(name, value);
      }
    }
  }

  private Object value(Object stored, String type) throws InvalidProtocolBufferException {
    if (!(stored instanceof ByteString bytes)) {
      return type.equals("bool") ? !stored.equals(0L) : stored;
    }
    return switch (type) {
      case "", "map" -> text(bytes);
      case "base64" -> Base64.getEncoder().encodeToString(bytes.toByteArray());
      case "time" -> bytes.isEmpty() ? "" : Instant.ofEpochSecond(number(bytes, 1)).toString();
      case "quantity", "quantities" -> text(bytes(bytes, 1));
      case "port" -> number(bytes, 1) == 1 ? text(bytes(bytes, 3)) : number(bytes, 2);
      default -> object(bytes, type);
    };
  }

  /** A string, or an array that YAML writes as binary. */
  private static Object text(ByteString bytes) {
    return bytes.isValidUtf8() ? bytes.toStringUtf8() : bytes.toByteArray();
  }

  private static ByteString bytes(ByteString message, int field)
      throws InvalidProtocolBufferException {
    List<ByteString> all =
        UnknownFieldSet.parseFrom(message).getField(field).getLengthDelimitedList();
    return all.isEmpty() ? ByteString.EMPTY : all.get(0);
  }

  private static long number(ByteString message, int field) throws InvalidProtocolBufferException {
    List<Long> all = UnknownFieldSet.parseFrom(message).getField(field).getVarintList();
    return all.isEmpty() ? 0 : all.get(0);
  }
}
