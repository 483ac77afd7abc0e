package dev.balsa.client.json;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The collections, maps and optionals of the JDK. */
final class Containers {

  /** A field gets the first that fits its type. */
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

  private Containers() {}

  /** Returns a source of empty, mutable collections or maps of a type. */
  @SuppressWarnings({"unchecked", "rawtypes"})
  static <C> Supplier<C> creator(JavaType type) {
    Class key = type.argument(0).raw();
    if (type.raw() == EnumSet.class || type.raw() == EnumMap.class) {
      return () -> (C) (type.raw() == EnumSet.class ? EnumSet.noneOf(key) : new EnumMap<>(key));
    }
    Constructor<?> constructor =
        Stream.concat(IMPLEMENTATIONS.stream(), Stream.of(type.raw()))
            .filter(type.raw()::isAssignableFrom)
            .flatMap(it -> Stream.of(it.getConstructors()))
            .filter(it -> it.getParameterCount() == 0)
            .findFirst()
            .orElseThrow(() -> UnfitException.ofType(type.raw(), "cannot be created"));
    return () -> (C) JavaFields.call(constructor::newInstance);
  }

  /** Returns an unmodifiable view of a value, if it is a container and the type can hold that. */
  static Object unmodifiable(Object value, Class<?> type) {
    Object view =
        switch (value) {
          case List<?> it -> Collections.unmodifiableList(it);
          case NavigableSet<?> it -> Collections.unmodifiableNavigableSet(it);
          case SequencedSet<?> it -> Collections.unmodifiableSequencedSet(it);
          case Set<?> it -> Collections.unmodifiableSet(it);
          case NavigableMap<?, ?> it -> Collections.unmodifiableNavigableMap(it);
          case SequencedMap<?, ?> it -> Collections.unmodifiableSequencedMap(it);
          case Map<?, ?> it -> Collections.unmodifiableMap(it);
          case null, default -> value;
        };
    return type.isInstance(view) ? view : value;
  }

  /** Names the order or equality of a container that JSON does not hold; empty if it has none. */
  static String ruleOf(Object container) {
    return switch (container) {
      case SortedSet<?> it when it.comparator() != null -> "sorted";
      case SortedMap<?, ?> it when it.comparator() != null -> "sorted";
      case PriorityQueue<?> it -> it.comparator() == null ? "heap" : "sorted heap";
      case PriorityBlockingQueue<?> it -> it.comparator() == null ? "heap" : "sorted heap";
      default -> container instanceof IdentityHashMap ? "identity" : "";
    };
  }

  /** Returns the elements of a collection or array; null for any other value. */
  static List<?> elements(Object value) {
    if (value == null || !value.getClass().isArray()) {
      return value instanceof Collection<?> all ? new ArrayList<>(all) : null;
    }
    return IntStream.range(0, Array.getLength(value)).mapToObj(i -> Array.get(value, i)).toList();
  }

  /** Returns the content of an optional value, or any other value itself. */
  static Object unwrap(Object value) {
    return switch (value) {
      case Optional<?> it -> it.orElse(null);
      case OptionalInt it -> it.isPresent() ? it.getAsInt() : null;
      case OptionalLong it -> it.isPresent() ? it.getAsLong() : null;
      case OptionalDouble it -> it.isPresent() ? it.getAsDouble() : null;
      case null, default -> value;
    };
  }
}
