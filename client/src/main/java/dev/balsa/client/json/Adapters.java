package dev.balsa.client.json;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.TypeAdapter;
import com.google.gson.TypeAdapterFactory;
import com.google.gson.annotations.JsonAdapter;
import com.google.gson.reflect.TypeToken;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import dev.balsa.client.json.RecordFormat.UnfitException;
import java.io.IOException;
import java.lang.reflect.Array;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.IntStream;

/**
 * Chooses the adapter for each type of a {@link RecordFormat}, or refuses the type.
 *
 * <p>Gson reads the containers, but does not write them: it would go by the class of each element,
 * and so write a subclass that does not read back.
 */
final class Adapters implements TypeAdapterFactory {

  private interface Writing {
    void write(JsonWriter out, Object value) throws IOException;
  }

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
    if (raw.isAnnotationPresent(JsonAdapter.class)) {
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
      return container(gson, token, (out, array) -> write(out, listOf(array), elements));
    } else if (!isOfJdk(raw)) {
      return new ObjectAdapter(gson, token).nullSafe();
    } else if (raw == Optional.class
        && !raw.equals(TypeToken.get(argument(type, 0)).getRawType())) {
      return optional(of(gson, argument(type, 0)));
    } else if (Collection.class.isAssignableFrom(raw)) {
      TypeAdapter<Object> elements = of(gson, argument(type, 0));
      return container(gson, token, (out, all) -> write(out, (Collection<?>) all, elements));
    } else if (Map.class.isAssignableFrom(raw)) {
      TypeAdapter<Object> keys = of(gson, argument(type, 0));
      TypeAdapter<Object> values = of(gson, argument(type, 1));
      return container(gson, token, (out, map) -> write(out, (Map<?, ?>) map, keys, values));
    }
    throw refusal(type, "is not among the supported classes of the JDK");
  }

  private static Type argument(Type type, int index) {
    return type instanceof ParameterizedType generic
        ? generic.getActualTypeArguments()[index]
        : Object.class;
  }

  private TypeAdapter<Object> container(Gson gson, TypeToken<Object> token, Writing writing) {
    TypeAdapter<Object> reader = gson.getDelegateAdapter(this, token);
    Object empty;
    try {
      empty = reader.fromJson("[]");
    } catch (IOException | RuntimeException e) {
      empty = null;
    }
    if (!token.getRawType().isInstance(empty)) {
      throw refusal(token.getType(), "cannot be created");
    }
    boolean sorts =
        empty instanceof SortedSet || empty instanceof SortedMap || empty instanceof PriorityQueue;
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
        return reader.read(in);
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
