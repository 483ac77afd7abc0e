package dev.balsa.client.json;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import dev.balsa.client.json.RecordFormat.UnfitException;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the adapter for each type of a {@link RecordFormat}, or refuses the type.
 *
 * <p>Gson does not write the containers: it would go by the class of each element, and so write a
 * subclass that does not read back. It reads only arrays, because its versions differ in the
 * collections and maps that they create.
 */
final class Adapters implements TypeAdapterFactory {

  private interface Writing {
    void write(JsonWriter out, Object value) throws IOException;
  }

  private interface Reading {
    Object read(JsonReader in) throws IOException;
  }

  /** For a field of an abstract type, the first that fits. */
  private static final List<Class<?>> IMPLEMENTATIONS =
      List.of(
          ArrayList.class,
          LinkedHashSet.class,
          TreeSet.class,
          ArrayDeque.class,
          LinkedHashMap.class,
          TreeMap.class,
          ConcurrentHashMap.class,
          ConcurrentSkipListMap.class);

  /** Returns the adapter for a type without variables and wildcards. */
  @SuppressWarnings("unchecked")
  static TypeAdapter<Object> of(Gson gson, Type type) {
    Class<?> raw = TypeToken.get(type).getRawType();
    // Gson asks no factory about these, and writes null for a local class.
    if (raw == Object.class || JsonElement.class.isAssignableFrom(raw)) {
      throw refusal(type, "says nothing about the class to read");
    } else if (!isOfJdk(raw)
        && raw.getEnclosingClass() != null
        && !Modifier.isStatic(raw.getModifiers())) {
      throw refusal(type, "is an inner class that is not static");
    }
    return (TypeAdapter<Object>) gson.getAdapter(TypeToken.get(type));
  }

  static UnfitException refusal(Type type, String reason) {
    return new UnfitException(
        "would not read back: %s %s. Use another type, or ValueCodec.ofJson with a mapper of your own"
            .formatted(type.getTypeName(), reason));
  }

  static boolean isOfJdk(Class<?> type) {
    return type.getClassLoader() == null
        || type.getClassLoader().equals(ClassLoader.getPlatformClassLoader());
  }

  @Override
  @SuppressWarnings("unchecked")
  public <T> TypeAdapter<T> create(Gson gson, TypeToken<T> token) {
    return (TypeAdapter<T>) adapter(gson, (TypeToken<Object>) token);
  }

  private TypeAdapter<Object> adapter(Gson gson, TypeToken<Object> token) {
    Class<?> raw = token.getRawType();
    Type type = token.getType();
    if (GsonAnnotations.find(raw, "JsonAdapter").isPresent()) {
      throw refusal(type, "has a @JsonAdapter");
    }
    ScalarAdapter scalar = ScalarAdapter.of(raw);
    if (scalar != null) {
      return scalar;
    } else if (raw.isArray()) {
      Type component =
          type instanceof GenericArrayType array
              ? array.getGenericComponentType()
              : raw.getComponentType();
      TypeAdapter<Object> elements = of(gson, component);
      return container(
          false,
          (out, array) -> write(out, listOf(array), elements),
          gson.getDelegateAdapter(this, token)::read);
    } else if (!isOfJdk(raw)) {
      return new ObjectAdapter(gson, token).nullSafe();
    } else if (raw == Optional.class
        && !raw.equals(TypeToken.get(argument(type, 0)).getRawType())) {
      return optional(of(gson, argument(type, 0)));
    } else if (Collection.class.isAssignableFrom(raw)) {
      TypeAdapter<Object> elements = of(gson, argument(type, 0));
      Supplier<Collection<Object>> empty = creator(type);
      return container(
          sorts(empty.get()),
          (out, all) -> write(out, (Collection<?>) all, elements),
          in -> read(in, empty.get(), elements));
    } else if (Map.class.isAssignableFrom(raw)) {
      TypeAdapter<Object> keys = of(gson, argument(type, 0));
      TypeAdapter<Object> values = of(gson, argument(type, 1));
      Supplier<Map<Object, Object>> empty = creator(type);
      return container(
          sorts(empty.get()),
          (out, map) -> write(out, (Map<?, ?>) map, keys, values),
          in -> read(in, empty.get(), keys, values));
    }
    throw refusal(type, "is not among the supported classes of the JDK");
  }

  private static Type argument(Type type, int index) {
    return type instanceof ParameterizedType generic
        ? generic.getActualTypeArguments()[index]
        : Object.class;
  }

  /** Returns a source of empty collections or maps of a type. */
  @SuppressWarnings({"unchecked", "rawtypes"})
  private static <C> Supplier<C> creator(Type type) {
    Class<?> raw = TypeToken.get(type).getRawType();
    Class key = TypeToken.get(argument(type, 0)).getRawType();
    if (raw == EnumSet.class) {
      return () -> (C) EnumSet.noneOf(key);
    } else if (raw == EnumMap.class) {
      return () -> (C) new EnumMap<>(key);
    }
    Stream<Class<?>> candidates =
        Modifier.isAbstract(raw.getModifiers())
            ? IMPLEMENTATIONS.stream().filter(raw::isAssignableFrom)
            : Stream.of(raw);
    Constructor<?> constructor =
        candidates
            .flatMap(it -> Stream.of(it.getConstructors()))
            .filter(it -> it.getParameterCount() == 0)
            .findFirst()
            .orElseThrow(() -> refusal(type, "cannot be created"));
    return () -> {
      try {
        return (C) constructor.newInstance();
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException(ObjectAdapter.thrown(e));
      }
    };
  }

  private static boolean sorts(Object empty) {
    return empty instanceof SortedSet
        || empty instanceof SortedMap
        || empty instanceof PriorityQueue;
  }

  private static TypeAdapter<Object> container(boolean sorts, Writing writing, Reading reading) {
    return new TypeAdapter<Object>() {
      @Override
      public void write(JsonWriter out, Object value) throws IOException {
        if (sorts && hasComparator(value)) {
          throw new UnfitException("has a comparator, which would not read back");
        }
        writing.write(out, value);
      }

      @Override
      public Object read(JsonReader in) throws IOException {
        return reading.read(in);
      }
    }.nullSafe();
  }

  private static boolean hasComparator(Object container) {
    return switch (container) {
      case SortedSet<?> set -> set.comparator() != null;
      case SortedMap<?, ?> map -> map.comparator() != null;
      case PriorityQueue<?> queue -> queue.comparator() != null;
      default -> false;
    };
  }

  private static Collection<Object> listOf(Object array) {
    return IntStream.range(0, Array.getLength(array)).mapToObj(i -> Array.get(array, i)).toList();
  }

  private static void write(JsonWriter out, Collection<?> all, TypeAdapter<Object> elements)
      throws IOException {
    out.beginArray();
    for (Object each : all) {
      elements.write(out, each);
    }
    out.endArray();
  }

  /** Writes an object if the keys are scalars, and otherwise an array of pairs. */
  private static void write(
      JsonWriter out, Map<?, ?> map, TypeAdapter<Object> keys, TypeAdapter<Object> values)
      throws IOException {
    if (keys instanceof ScalarAdapter names) {
      out.beginObject();
      for (Map.Entry<?, ?> each : map.entrySet()) {
        if (each.getKey() == null) {
          throw new UnfitException("has null as a key");
        }
        values.write(out.name(names.format(each.getKey())), each.getValue());
      }
      out.endObject();
    } else {
      out.beginArray();
      for (Map.Entry<?, ?> each : map.entrySet()) {
        keys.write(out.beginArray(), each.getKey());
        values.write(out, each.getValue());
        out.endArray();
      }
      out.endArray();
    }
  }

  private static Object read(JsonReader in, Collection<Object> all, TypeAdapter<Object> elements)
      throws IOException {
    in.beginArray();
    while (in.hasNext()) {
      all.add(elements.read(in));
    }
    in.endArray();
    return all;
  }

  private static Object read(
      JsonReader in, Map<Object, Object> map, TypeAdapter<Object> keys, TypeAdapter<Object> values)
      throws IOException {
    if (in.peek() == JsonToken.BEGIN_ARRAY) {
      in.beginArray();
      while (in.hasNext()) {
        in.beginArray();
        putOnce(map, keys.read(in), values.read(in));
        in.endArray();
      }
      in.endArray();
    } else {
      in.beginObject();
      while (in.hasNext()) {
        if (!(keys instanceof ScalarAdapter names)) {
          throw new UnfitException("has a stored key that is only a text");
        }
        putOnce(map, names.parse(in.nextName()), values.read(in));
      }
      in.endObject();
    }
    return map;
  }

  private static void putOnce(Map<Object, Object> map, Object key, Object value) {
    if (map.put(key, value) != null) {
      throw new UnfitException("has a stored key twice");
    }
  }

  private static TypeAdapter<Object> optional(TypeAdapter<Object> content) {
    return new TypeAdapter<>() {
      @Override
      public void write(JsonWriter out, Object value) throws IOException {
        if (value == null) {
          throw new UnfitException("is null, and would read back as Optional.empty()");
        }
        content.write(out, ((Optional<?>) value).orElse(null));
      }

      @Override
      public Object read(JsonReader in) throws IOException {
        return Optional.ofNullable(content.read(in));
      }
    };
  }
}
