package dev.balsa.tools.tidy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.RecordComponent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/**
 * Records with a hand-written {@code equals} still compare every component. Most of them have it
 * because the generated method costs tens of milliseconds at its first call.
 */
class RecordEqualityTest {

  private static final Pattern EQUALS =
      Pattern.compile("boolean equals\\(Object \\w+\\) \\{[^}]*?instanceof (\\w+)");

  @TestFactory
  Stream<DynamicTest> everyComponentCountsInAHandWrittenEquals() throws IOException {
    List<Class<?>> records = new ArrayList<>();
    for (SourceFile file : Sources.load(Sources.root())) {
      if (file.isMain()) {
        for (MatchResult found : EQUALS.matcher(file.code()).results().toList()) {
          records.addAll(recordsNamed(found.group(1), file));
        }
      }
    }
    assertNotEquals(List.of(), records, "no record was found");
    return records.stream()
        .map(type -> DynamicTest.dynamicTest(type.getName(), () -> changeEachComponent(type)));
  }

  private static List<Class<?>> recordsNamed(String name, SourceFile file) {
    if (!file.code().contains("record " + name + "(")) {
      return List.of();
    }
    try {
      Class<?> top =
          Class.forName(
              file.packageName() + "." + file.className(),
              false,
              RecordEqualityTest.class.getClassLoader());
      return Stream.concat(Stream.of(top), Arrays.stream(top.getDeclaredClasses()))
          .filter(type -> type.isRecord() && type.getSimpleName().equals(name))
          .<Class<?>>map(type -> type)
          .toList();
    } catch (ClassNotFoundException e) {
      throw new IllegalStateException(file.path() + " is not on the class path of this test", e);
    }
  }

  private static void changeEachComponent(Class<?> type) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    assertEquals(create(type, -1), create(type, -1));
    assertEquals(create(type, -1).hashCode(), create(type, -1).hashCode());
    for (int i = 0; i < components.length; i++) {
      assertNotEquals(create(type, -1), create(type, i), components[i] + " is ignored by equals");
    }
  }

  /** A record of sample values; the one at {@code changed} differs from the others' default. */
  private static Object create(Class<?> type, int changed) throws ReflectiveOperationException {
    RecordComponent[] components = type.getRecordComponents();
    Class<?>[] types =
        Arrays.stream(components).map(RecordComponent::getType).toArray(Class[]::new);
    Object[] values = new Object[types.length];
    for (int i = 0; i < types.length; i++) {
      values[i] = sample(types[i], i == changed ? 1 : 0);
    }
    Constructor<?> constructor = type.getDeclaredConstructor(types);
    constructor.setAccessible(true);
    return constructor.newInstance(values);
  }

  private static Object sample(Class<?> type, int number) {
    if (type == boolean.class) {
      return number == 1;
    } else if (type == int.class) {
      return number + 1;
    } else if (type == long.class) {
      return number + 1L;
    } else if (type == byte[].class) {
      return new byte[] {(byte) number};
    } else if (type == List.class) {
      return List.of(number + 1L);
    } else if (type == SocketAddress.class) {
      return InetSocketAddress.createUnresolved("localhost", number + 1);
    } else if (type.isEnum()) {
      return type.getEnumConstants()[number];
    }
    throw new IllegalArgumentException("add sample values of " + type);
  }
}
