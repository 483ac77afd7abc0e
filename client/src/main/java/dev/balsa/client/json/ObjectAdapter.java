package dev.balsa.client.json;

import com.google.gson.ExclusionStrategy;
import com.google.gson.FieldAttributes;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.TypeAdapter;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import dev.balsa.api.RedactedException;
import dev.balsa.api.UnusableValueException;
import dev.balsa.client.json.RecordFormat.Input;
import dev.balsa.client.json.RecordFormat.UnfitException;
import java.io.IOException;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Writes a record or a plain class by its fields. Gson's own adapter for that accepts subclasses,
 * skips a field that refers to its owner, and does not tell which names it has ignored.
 */
final class ObjectAdapter extends TypeAdapter<Object> {

  /**
   * A stored field.
   *
   * @param accessor null unless it is the component of a record
   * @param absent its value in a record that lacks it
   */
  private record Slot(
      int index,
      String name,
      Field field,
      Method accessor,
      TypeAdapter<Object> adapter,
      Object absent) {}

  /** With it, Gson only creates an object, even if its class has no constructor for that. */
  private static final class NoFields implements ExclusionStrategy {
    @Override
    public boolean shouldSkipField(FieldAttributes field) {
      return true;
    }

    @Override
    public boolean shouldSkipClass(Class<?> type) {
      return false;
    }
  }

  private final Class<?> type;
  private final boolean isRecord;
  private final List<Slot> slots = new ArrayList<>();
  private final Map<String, Slot> byName = new HashMap<>();
  private final Set<String> stems = new HashSet<>();
  private final JacksonInputs jacksonInputs;

  // One of the two is null.
  private final Constructor<?> constructor;
  private final TypeAdapter<?> allocator;

  ObjectAdapter(Gson gson, TypeToken<?> token) {
    type = token.getRawType();
    isRecord = type.isRecord();
    if (Modifier.isAbstract(type.getModifiers())) {
      throw Adapters.refusal(type, "is abstract, and says nothing about the class to read");
    }
    Map<Type, Type> variables = new HashMap<>();
    bind(token.getType(), variables);
    jacksonInputs = new JacksonInputs(type, JavaFields.of(type));
    RecordComponent[] components = isRecord ? type.getRecordComponents() : new RecordComponent[0];
    try {
      for (RecordComponent each : components) {
        add(gson, type.getDeclaredField(each.getName()), each.getAccessor(), variables);
      }
    } catch (NoSuchFieldException impossible) {
      throw new IllegalStateException(impossible);
    }
    if (!isRecord) {
      JavaFields.of(type).forEach(each -> add(gson, each, null, variables));
    }
    List<?> parameters = Stream.of(components).map(RecordComponent::getType).toList();
    constructor =
        Stream.of(type.getDeclaredConstructors())
            .filter(it -> parameters.equals(List.of(it.getParameterTypes())))
            .findFirst()
            .map(this::opened)
            .orElse(null);
    allocator =
        constructor != null
            ? null
            : new GsonBuilder().setExclusionStrategies(new NoFields()).create().getAdapter(type);
  }

  /** Notes the type arguments of a class and its superclasses. */
  private void bind(Type generic, Map<Type, Type> variables) {
    Class<?> raw = TypeToken.get(generic).getRawType();
    if (raw == Object.class || raw == Record.class) {
      return;
    } else if (Adapters.isOfJdk(raw)) {
      throw Adapters.refusal(type, "extends " + raw.getName());
    } else if (generic instanceof ParameterizedType given) {
      for (int i = 0; i < raw.getTypeParameters().length; i++) {
        Type argument = resolved(given.getActualTypeArguments()[i], variables);
        variables.put(raw.getTypeParameters()[i], argument);
      }
    }
    bind(raw.getGenericSuperclass(), variables);
  }

  private static Type resolved(Type declared, Map<Type, Type> variables) {
    return switch (declared) {
      case TypeVariable<?> variable -> variables.getOrDefault(variable, Object.class);
      case WildcardType wildcard -> resolved(wildcard.getUpperBounds()[0], variables);
      case GenericArrayType array ->
          TypeToken.getArray(resolved(array.getGenericComponentType(), variables)).getType();
      case ParameterizedType generic -> {
        Type[] arguments =
            Stream.of(generic.getActualTypeArguments())
                .map(it -> resolved(it, variables))
                .toArray(Type[]::new);
        yield TypeToken.getParameterized(generic.getRawType(), arguments).getType();
      }
      default -> declared;
    };
  }

  private void add(Gson gson, Field field, Method accessor, Map<Type, Type> variables) {
    try {
      if (GsonAnnotations.find(field, "JsonAdapter").isPresent()) {
        throw Adapters.refusal(field.getType(), "has a @JsonAdapter there");
      }
      Type declared = resolved(field.getGenericType(), variables);
      Object absent =
          TypeToken.get(declared).getRawType() == Optional.class
              ? Optional.empty()
              : Array.get(Array.newInstance(field.getType(), 1), 0);
      JavaFields.requireClearName(type, field);
      List<String> names = JavaFields.namesOf(field);
      opened(accessor == null ? field : accessor);
      Slot slot =
          new Slot(
              slots.size(), names.getFirst(), field, accessor, Adapters.of(gson, declared), absent);
      slots.add(slot);
      for (String name : names) {
        stems.add(FieldPath.stem(name));
        if (byName.put(name, slot) != null) {
          throw Adapters.refusal(type, "has two fields of the name " + name);
        }
      }
    } catch (RuntimeException e) {
      throw failure(field, e);
    }
  }

  private <T extends AccessibleObject> T opened(T member) {
    if (!member.trySetAccessible()) {
      throw new UnfitException(
          "is not accessible: add \"opens %s to balsa.client;\" to %s"
              .formatted(type.getPackageName(), type.getModule()));
    }
    return member;
  }

  /** Names the innermost field. */
  private static RuntimeException failure(Field field, Exception e) {
    String subject = "the field " + field.getDeclaringClass().getName() + "." + field.getName();
    return switch (e) {
      case UnusableValueException named -> named;
      case UnfitException unfit -> unfit.of(subject);
      default -> {
        RedactedException cause = new RedactedException(thrown(e));
        String text = subject + " cannot be converted: " + cause.getMessage();
        yield (RuntimeException) new UnusableValueException(text).initCause(cause);
      }
    };
  }

  static Throwable thrown(Exception e) {
    if (e.getCause() instanceof Error error) { // a full heap says nothing about the record
      throw error;
    }
    return e instanceof InvocationTargetException ? e.getCause() : e;
  }

  @Override
  public void write(JsonWriter out, Object value) throws IOException {
    if (value.getClass() != type) {
      throw new UnfitException(
          "holds a %s, which would read back as a %s"
              .formatted(value.getClass().getName(), type.getName()));
    }
    out.beginObject();
    for (Slot each : slots) {
      try {
        Object content = isRecord ? each.accessor.invoke(value) : each.field.get(value);
        each.adapter.write(out.name(each.name), content);
      } catch (ReflectiveOperationException | RuntimeException e) {
        throw failure(each.field, e);
      }
    }
    out.endObject();
  }

  @Override
  public Object read(JsonReader in) throws IOException {
    Object[] values = new Object[slots.size()];
    boolean[] found = new boolean[values.length];
    List<String> unknown = new ArrayList<>(0);
    in.beginObject();
    while (in.hasNext()) {
      String name = in.nextName();
      Slot slot = byName.get(name);
      if (slot == null ? stems.contains(FieldPath.stem(name)) : found[slot.index]) {
        ((Input) in).needsCheck = true;
      }
      if (slot == null) {
        if (in.peek() != JsonToken.NULL || stems.contains(FieldPath.stem(name))) {
          unknown.add(name);
        }
        in.skipValue();
        continue;
      }
      try {
        values[slot.index] = slot.adapter.read(in);
      } catch (RuntimeException e) {
        throw failure(slot.field, e);
      }
      found[slot.index] = true;
    }
    in.endObject();
    if (!unknown.isEmpty()) {
      slots.stream()
          .filter(each -> !found[each.index])
          .forEach(each -> requireAbsent(each, unknown));
    }
    try {
      return create(values, found);
    } catch (ReflectiveOperationException e) {
      throw thrown(e) instanceof RuntimeException own ? own : new IllegalStateException(e);
    }
  }

  /** A field that is missing may be what Jackson has stored under another name. */
  private void requireAbsent(Slot missing, List<String> unknown) {
    String stem = FieldPath.stem(missing.name);
    boolean respelled = unknown.stream().map(FieldPath::stem).anyMatch(stem::equals);
    if (!respelled
        && unknown.stream()
            .anyMatch(
                it ->
                    !stems.contains(FieldPath.stem(it))
                        && jacksonInputs.mayFill(it, missing.field))) {
      throw failure(
          missing.field,
          new UnfitException(
              "is missing, and may be stored under a name that only Jackson reads: use a Jackson"
                  + " codec, or give Gson's @SerializedName that name"));
    }
  }

  /** A plain class keeps the initial value of a field that is not stored. */
  private Object create(Object[] values, boolean[] found)
      throws IOException, ReflectiveOperationException {
    for (Slot each : slots) {
      values[each.index] = values[each.index] == null ? each.absent : values[each.index];
    }
    if (isRecord) {
      return constructor.newInstance(values);
    }
    Object object = constructor == null ? allocator.fromJson("{}") : constructor.newInstance();
    for (Slot each : slots) {
      if (found[each.index] || each.field.get(object) == null) {
        each.field.set(object, values[each.index]);
      }
    }
    return object;
  }
}
