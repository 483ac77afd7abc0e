package dev.balsa.names;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Lists everything that user programs may refer to, one name per line, in the compiler's notation.
 */
public final class PublicNames {

  private static final Pattern OWN_TYPE = Pattern.compile("dev\\.balsa\\.(?!api\\.)[\\w.$]+");

  private final SortedSet<String> lines = new TreeSet<>();

  private PublicNames() {}

  /**
   * Lists the public names of some types, except for members that need another type of Balsa.
   * Generated messages follow etcd, so members may use them.
   *
   * @param types matches the types' binary names
   * @param places a class from each module or jar to search
   */
  public static SortedSet<String> of(Pattern types, Class<?>... places) {
    PublicNames names = new PublicNames();
    classNames(List.of("dev.balsa"), places).stream()
        .filter(types.asMatchPredicate())
        .forEach(name -> find(name).ifPresent(names::add));
    names.lines.removeIf(
        line ->
            OWN_TYPE
                .matcher(line)
                .results()
                .skip(1)
                .map(MatchResult::group)
                .anyMatch(types.asMatchPredicate().negate()));
    return names.lines;
  }

  /**
   * Lists the classes of packages and of all packages below them.
   *
   * @param places a class from each module or jar to search
   */
  public static SortedSet<String> classNames(List<String> packages, Class<?>... places) {
    SortedSet<String> names = new TreeSet<>();
    for (Class<?> place : places) {
      addFrom(place, packages, names);
    }
    return names;
  }

  /** Loads a class if programs can refer to it. */
  private static Optional<Class<?>> find(String className) {
    try {
      Class<?> type = Class.forName(className, false, PublicNames.class.getClassLoader());
      return isVisible(type) ? Optional.of(type) : Optional.empty();
    } catch (ClassNotFoundException missing) {
      throw new IllegalStateException(missing);
    }
  }

  /**
   * Returns the names in a list of released ones that programs would no longer find.
   *
   * @param list a resource next to the class
   */
  public static List<String> missing(Class<?> test, String list, SortedSet<String> now)
      throws IOException {
    try (InputStream released = test.getResourceAsStream(list)) {
      return new String(released.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(name -> !now.contains(name))
          .toList();
    }
  }

  private static void addFrom(Class<?> one, List<String> packages, Set<String> names) {
    try {
      Path place = Path.of(one.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(place)) {
        addClasses(place, packages, names);
      } else {
        try (FileSystem jar =
            FileSystems.newFileSystem(URI.create("jar:" + place.toUri()), Map.of())) {
          addClasses(jar.getPath("/"), packages, names);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (URISyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void addClasses(Path root, List<String> packages, Set<String> names)
      throws IOException {
    for (String each : packages) {
      Path directory = root.resolve(each.replace('.', '/'));
      if (Files.isDirectory(directory)) {
        try (Stream<Path> files = Files.walk(directory)) {
          files
              .map(file -> root.relativize(file).toString().replace('\\', '/'))
              .filter(name -> name.endsWith(".class") && !name.endsWith("-info.class"))
              .map(name -> name.substring(0, name.length() - 6).replace('/', '.'))
              .forEach(names::add);
        }
      }
    }
  }

  private void add(Class<?> type) {
    String className = type.getName();
    lines.add(className);
    for (Executable each : type.getDeclaredConstructors()) {
      add(type, each, "new", "");
    }
    // Programs also find inherited methods, so a method may move to a superclass.
    for (Class<?> each = type; isOurs(each); each = each.getSuperclass()) {
      for (Method method : each.getDeclaredMethods()) {
        add(type, method, method.getName(), " -> " + method.getReturnType().getTypeName());
      }
    }
    for (Field each : type.getDeclaredFields()) {
      if (isOpen(each.getModifiers()) && !each.isSynthetic()) {
        lines.add(className + "." + each.getName() + " -> " + each.getType().getTypeName());
      }
    }
  }

  private void add(Class<?> type, Executable member, String name, String result) {
    if (isOpen(member.getModifiers()) && !member.isSynthetic()) {
      String parameters =
          Arrays.stream(member.getParameterTypes())
              .map(Class::getTypeName)
              .collect(Collectors.joining(", ", "(", ")"));
      lines.add(type.getName() + "." + name + parameters + result);
    }
  }

  private static boolean isOurs(Class<?> type) {
    return type != null && type.getName().startsWith("dev.balsa.");
  }

  private static boolean isVisible(Class<?> type) {
    return isOpen(type.getModifiers())
        && (type.getDeclaringClass() == null || isVisible(type.getDeclaringClass()))
        && !type.isAnonymousClass();
  }

  private static boolean isOpen(int modifiers) {
    return (modifiers & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0;
  }
}
