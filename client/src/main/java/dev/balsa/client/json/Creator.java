package dev.balsa.client.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A constructor that takes only stored fields.
 *
 * @param withDefaults what Kotlin has generated for its default values; null if there are none
 * @param takes the index of the field for each parameter
 * @param isCertain false if a parameter may be meant for another field of its type
 */
record Creator(
    Constructor<?> constructor,
    Constructor<?> withDefaults,
    List<Integer> takes,
    boolean isCertain) {

  static boolean isKotlin(Class<?> type) {
    return JavaFields.has(type, "kotlin\\.Metadata");
  }

  /** Returns those of a class, the one with Kotlin's defaults or the most parameters first. */
  static List<Creator> allOf(Class<?> type, List<Field> fields) {
    Comparator<Creator> order = Comparator.comparing(it -> it.withDefaults == null);
    return Stream.of(type.getDeclaredConstructors())
        .filter(it -> !it.isSynthetic() && !JavaFields.isOfJdk(type) && it.trySetAccessible())
        .flatMap(it -> Stream.ofNullable(of(it, fields)))
        .sorted(order.thenComparingInt(it -> -it.takes.size()).thenComparing(Creator::toString))
        .toList();
  }

  /** Matches by name if the class file has the names, and otherwise by type and order. */
  private static Creator of(Constructor<?> constructor, List<Field> fields) {
    Class<?> type = constructor.getDeclaringClass();
    List<Integer> free = new ArrayList<>(IntStream.range(0, fields.size()).boxed().toList());
    // A constructor of Kotlin declares the first fields of its own class.
    free.sort(
        Comparator.comparing(i -> isKotlin(type) && fields.get(i).getDeclaringClass() != type));
    List<Integer> takes = new ArrayList<>();
    List<Class<?>> unnamed = new ArrayList<>();
    for (Parameter each : constructor.getParameters()) {
      var fitting = free.stream().filter(i -> fields.get(i).getType() == each.getType()).toList();
      var named =
          fitting.stream().filter(i -> fields.get(i).getName().equals(each.getName())).toList();
      if (fitting.isEmpty()) {
        return null;
      }
      takes.add((named.isEmpty() ? fitting : named).getFirst());
      free.removeAll(takes);
      unnamed.add(named.isEmpty() ? each.getType() : null);
    }
    boolean isCertain = free.stream().noneMatch(i -> unnamed.contains(fields.get(i).getType()));
    return new Creator(constructor, withDefaults(constructor), takes, isCertain || isKotlin(type));
  }

  /** Kotlin adds a bit for each parameter, which asks for its default, and then a marker. */
  private static Constructor<?> withDefaults(Constructor<?> plain) {
    List<String> wanted = new ArrayList<>(typesOf(plain));
    wanted.addAll(Collections.nCopies(Math.ceilDiv(wanted.size(), Integer.SIZE), "int"));
    wanted.add("kotlin.jvm.internal.DefaultConstructorMarker");
    return Stream.of(plain.getDeclaringClass().getDeclaredConstructors())
        .filter(it -> wanted.size() > 1 && wanted.equals(typesOf(it)) && it.trySetAccessible())
        .findAny()
        .orElse(null);
  }

  private static List<String> typesOf(Constructor<?> constructor) {
    return Stream.of(constructor.getParameterTypes()).map(Class::getName).toList();
  }

  Stream<Parameter> parameterOf(int field) {
    boolean isKnown = isCertain && takes.contains(field);
    return Stream.ofNullable(isKnown ? constructor.getParameters()[takes.indexOf(field)] : null);
  }

  Object call(Object[] values, Set<Integer> missing) throws ReflectiveOperationException {
    Constructor<?> chosen = withDefaults == null || missing.isEmpty() ? constructor : withDefaults;
    Object[] arguments = new Object[chosen.getParameterCount()];
    Arrays.fill(arguments, takes.size(), Math.max(takes.size(), arguments.length - 1), 0);
    for (int i = 0; i < takes.size(); i++) {
      arguments[i] = values[takes.get(i)];
      if (arguments.length > takes.size() && missing.contains(takes.get(i))) {
        int mask = takes.size() + i / Integer.SIZE;
        arguments[mask] = (int) arguments[mask] | (1 << (i % Integer.SIZE));
      }
    }
    return chosen.newInstance(arguments);
  }
}
