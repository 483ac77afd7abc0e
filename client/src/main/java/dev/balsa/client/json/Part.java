package dev.balsa.client.json;

import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A value in the JSON that was written for a record, together with its Java object. */
final class Part {

  /** Null for the record itself. */
  final Part parent;

  final Json json;

  /** Null if the JSON does not show which object it stands for. */
  final Object value;

  /** The class of an object with fields; null for any other value. */
  final Class<?> type;

  private final List<?> elements;
  private final Map<String, Object> entries;

  Part(Part parent, Json json, Object object) {
    this.parent = parent;
    this.json = json;
    value = Containers.unwrap(object);
    entries = value instanceof Map ? new HashMap<>() : Map.of();
    if (value instanceof Map<?, ?> map) { // a mapper may sort the entries, or omit some
      map.forEach((key, it) -> entries.put(String.valueOf(key), it));
      elements = List.copyOf(map.entrySet());
    } else if (value instanceof Map.Entry<?, ?> pair) {
      elements = Stream.of(pair.getKey(), pair.getValue()).toList();
    } else {
      elements = json.isArray() ? Containers.elements(value) : null;
    }
    type = json.isObject() && value != null && !(value instanceof Map) ? value.getClass() : null;
  }

  Part child(int index) {
    Json child = json.children.get(index);
    Object object =
        elements != null && elements.size() == json.children.size() ? elements.get(index) : null;
    if (json.isObject()) {
      Object inOrder = object instanceof Map.Entry<?, ?> entry ? entry.getValue() : null;
      object =
          type != null ? valueOf(field(child.name())) : entries.getOrDefault(child.name(), inOrder);
    }
    return new Part(this, child, object);
  }

  List<Part> children() {
    return IntStream.range(0, json.children.size()).mapToObj(this::child).toList();
  }

  Map<String, Part> members() {
    Map<String, Part> members = new LinkedHashMap<>();
    children().forEach(it -> members.put(it.json.name(), it));
    return members;
  }

  /** Returns the Java field behind a name; null if there is none. */
  Field field(String name) {
    ClassNames names = type == null ? null : ClassNames.of(type);
    return names == null
        ? null
        : json.get(name) == null ? names.find(name) : names.findWritten(name);
  }

  Object valueOf(Field field) {
    return field == null ? null : JavaFields.call(() -> field.get(value));
  }

  /** Returns the name under which a stored member is written here; null if it is not. */
  String ownName(String name) {
    if (json.get(name) != null) {
      return name;
    }
    Field field = field(name);
    for (int i = 0; (field != null || isEnumMap()) && i < json.children.size(); i++) {
      String own = json.children.get(i).name();
      Object key = field == null ? ((Map.Entry<?, ?>) elements.get(i)).getKey() : null;
      if (key instanceof Enum<?> it
          ? ClassNames.constant(it, name) == it
          : field != null && field.equals(field(own))) {
        return own;
      }
    }
    return null;
  }

  private boolean isEnumMap() {
    return value instanceof Map<?, ?> map
        && map.size() == json.children.size()
        && map.keySet().stream().limit(1).anyMatch(Enum.class::isInstance);
  }

  /** Whether it is an entry of a map whose keys are not scalars. */
  boolean isPair() {
    return json.isArray() && json.children.size() == 2 && value instanceof Map.Entry;
  }

  /** Returns a text for what identifies this element in its list; null if nothing does. */
  String key() {
    Field key = type == null ? null : ClassNames.of(type).key();
    Stream<Part> keys = key == null ? Stream.empty() : children().stream();
    return isPair()
        ? child(0).identity()
        : keys.filter(it -> key.equals(field(it.json.name())) && !it.json.isNull())
            .map(it -> type.getName() + ":" + it.identity())
            .findAny()
            .orElse(null);
  }

  /** Returns a text that equal values share, whatever the order of their sets and maps. */
  String identity() {
    if (!json.isContainer()) {
      return json.text();
    }
    Stream<String> parts = children().stream().map(it -> it.json.label() + it.identity());
    boolean isOrdered = json.isArray() && !(value instanceof Set || value instanceof Map);
    var all = json.joiner();
    (isOrdered ? parts : parts.sorted()).forEach(all::add);
    return (type == null ? "" : type.getName()) + all;
  }

  /** Returns the way to this value. It hides the keys of maps, which may be tokens or addresses. */
  String path() {
    return parent == null
        ? ""
        : parent.path()
            + (parent.json.isArray() ? "[]" : parent.type == null ? ".*" : "." + json.name());
  }
}
