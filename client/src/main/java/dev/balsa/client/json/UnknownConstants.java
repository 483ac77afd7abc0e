package dev.balsa.client.json;

import com.google.gson.reflect.TypeToken;
import dev.balsa.client.json.JavaFields.Named;
import dev.balsa.client.json.JsonTree.Elements;
import dev.balsa.client.json.JsonTree.Fields;
import dev.balsa.client.json.JsonTree.Literal;
import dev.balsa.client.json.JsonTree.Text;
import dev.balsa.client.json.ReadCheck.Doubt;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds stored constants that an enum neither declares nor writes. A constructor or a library may
 * drop or replace them, so no null shows the loss. One is unknown if nonsense in its place reads
 * alike; otherwise it is an alias.
 */
final class UnknownConstants {

  private static final String NONSENSE = "?";

  private record Constant(Class<?> type, String name) {
    Constant stem() {
      return new Constant(type, FieldPath.stem(name));
    }
  }

  private interface Visitor {
    /** The place is the constant itself, or the map of which it is a key. */
    void visit(Constant constant, JsonTree place, String path);
  }

  private final JavaFields fields;
  private final Map<Constant, Doubt> undeclared = new LinkedHashMap<>();
  private final Set<Constant> written = new HashSet<>();

  UnknownConstants(JavaFields fields) {
    this.fields = fields;
  }

  /** Takes a stored object, what the class writes for it, and the Java object if that is known. */
  void note(Fields stored, Fields known, Object value, String path) {
    if (value != null) {
      object(stored, value.getClass(), value, path, this::noteStored);
      if (!undeclared.isEmpty()) {
        object(known, value.getClass(), value, path, (it, _, _) -> written.add(it.stem()));
      }
    }
  }

  Stream<Doubt> doubts() {
    return undeclared.keySet().stream()
        .filter(it -> !written.contains(it.stem()))
        .map(undeclared::get);
  }

  private void noteStored(Constant constant, JsonTree place, String path) {
    if (!fields.declares(constant.type, constant.name)) {
      undeclared
          .computeIfAbsent(constant, _ -> new Doubt(path, new IdentityHashMap<>(), true))
          .probe()
          .put(
              place,
              place instanceof Fields map
                  ? map.renamed(Map.of(constant.name, NONSENSE))
                  : new Text(NONSENSE));
    }
  }

  private void object(Fields tree, Class<?> type, Object value, String path, Visitor visitor) {
    for (var each : tree.byName().entrySet()) {
      Named named = fields.findIn(type, each.getKey());
      if (named != null) {
        Type declared =
            value != null && named.valueIn(value) instanceof Enum<?> read
                ? read.getDeclaringClass() // also if the field's type is a variable
                : named.field().getGenericType();
        walk(each.getValue(), declared, FieldPath.field(path, each.getKey()), visitor);
      }
    }
  }

  private void walk(JsonTree tree, Type type, String path, Visitor visitor) {
    Class<?> raw = TypeToken.get(type).getRawType();
    Type[] arguments =
        type instanceof ParameterizedType generic ? generic.getActualTypeArguments() : new Type[0];
    if (raw == Optional.class && arguments.length == 1) {
      walk(tree, arguments[0], path, visitor);
      return;
    }
    switch (tree) {
      case Text(String name) when raw.isEnum() ->
          visitor.visit(new Constant(raw, name), tree, path);
      case Elements(var all) when raw.isArray() || arguments.length == 1 -> {
        Type element = raw.isArray() ? raw.getComponentType() : arguments[0];
        all.forEach(it -> walk(it, element, FieldPath.element(path), visitor));
      }
      case Fields(var byName) when Map.class.isAssignableFrom(raw) && arguments.length == 2 -> {
        for (var each : byName.entrySet()) {
          if (arguments[0] instanceof Class<?> key && key.isEnum()) {
            visitor.visit(new Constant(key, each.getKey()), tree, path);
          }
          walk(each.getValue(), arguments[1], FieldPath.field(path, "*"), visitor);
        }
      }
      case Fields object -> object(object, raw, null, path, visitor);
      case Elements _, Literal _, Text _ -> {}
    }
  }
}
