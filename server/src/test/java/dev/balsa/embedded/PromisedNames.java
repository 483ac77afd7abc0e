package dev.balsa.embedded;

import dev.balsa.client.BalsaClient;
import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.mvcc.backend.RocksBackend;
import dev.balsa.names.PublicNames;
import dev.balsa.raft.Ready;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.CommandLine;
import dev.balsa.server.config.ConfigException;
import dev.balsa.server.config.Settings;
import dev.balsa.server.member.MemberApi;
import dev.balsa.wal.Wal;
import dev.balsa.wal.disk.FileDisk;
import dev.balsa.wal.disk.MemoryDisk;
import dev.balsa.watch.WatchHub;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Finds the names that a release promises to programs, for {@link PublicNamesTest}. */
final class PromisedNames {

  /** Types that programs need to call the promised ones, although no signature has them. */
  private static final List<Class<?>> NEEDED =
      List.of(
          CommandLine.class,
          ConfigException.class,
          FileDisk.class,
          MemoryDisk.class,
          RocksBackend.class,
          MemoryBackend.class);

  /**
   * {@link BalsaServer} exposes these. Their own signatures are promised, but not the members of
   * the types in those, which are most of the server's internals.
   */
  private static final List<String> BOUNDARY = List.of("dev.balsa.server.ServerPlatform");

  private final SortedSet<String> classes = new TreeSet<>();

  private PromisedNames() {}

  /** Prints the names of the release that is first on the class path. */
  public static void main(String[] args) {
    PromisedNames names = new PromisedNames();
    List<String> whole = List.of("dev.balsa.client", "dev.balsa.embedded", "dev.balsa.testkit");
    PublicNames.classNames(whole, BalsaClient.class, EmbeddedBalsa.class).forEach(names::add);
    for (Class<?> library : List.of(Ready.class, Wal.class, Store.class, WatchHub.class)) {
      names.addFromPackageOf(library, "[^.]+");
    }
    names.addFromPackageOf(BalsaConfig.class, "\\w*Settings");
    names.add(BalsaServer.class, BalsaConfig.class);
    NEEDED.forEach(names::add);
    PublicNames.of(names.classes).stream()
        .filter(name -> !name.contains(MemberApi.class.getName()))
        .filter(name -> !name.matches("dev\\.balsa\\.client\\.(env|engine)\\..*")) // internal
        .forEach(System.out::println);
    flags().forEach(System.out::println);
  }

  /** The flags of the server. */
  static List<String> flags() {
    return Settings.groups().stream()
        .flatMap(group -> group.settings().stream())
        .map(setting -> "balsa --" + setting.name())
        .toList();
  }

  private void addFromPackageOf(Class<?> type, String simpleNames) {
    String prefix = type.getPackageName() + ".";
    PublicNames.classNames(List.of(type.getPackageName()), type).stream()
        .filter(name -> name.substring(prefix.length()).matches(simpleNames))
        .forEach(this::add);
  }

  private void add(Type... types) {
    for (Type type : types) {
      if (type instanceof Class<?> plain && plain.isArray()) {
        add(plain.getComponentType());
      } else if (type instanceof Class<?> plain) {
        add(plain.getName());
      } else if (type instanceof ParameterizedType generic) {
        add(generic.getRawType());
        add(generic.getActualTypeArguments());
      } else if (type instanceof WildcardType wildcard) {
        add(wildcard.getUpperBounds());
        add(wildcard.getLowerBounds());
      } else if (type instanceof GenericArrayType array) {
        add(array.getGenericComponentType());
      }
    }
  }

  /** Adds a class and all that it exposes, except for generated messages, which follow etcd. */
  private void add(String className) {
    if (className.startsWith("dev.balsa.")
        && !className.equals(MemberApi.class.getName())
        && !className.startsWith("dev.balsa.api.")
        && classes.add(className)
        && !BOUNDARY.contains(className)) {
      PublicNames.find(className).ifPresent(this::addExposedBy);
    }
  }

  private void addExposedBy(Class<?> type) {
    add(type.getGenericSuperclass());
    add(type.getGenericInterfaces());
    add(type.getClasses());
    for (Field field : type.getFields()) {
      add(field.getGenericType());
    }
    for (Executable constructor : type.getConstructors()) {
      addParametersOf(constructor);
    }
    for (Method method : type.getMethods()) {
      addParametersOf(method);
      add(method.getGenericReturnType());
    }
  }

  private void addParametersOf(Executable member) {
    add(member.getGenericParameterTypes());
    add(member.getGenericExceptionTypes());
  }
}
