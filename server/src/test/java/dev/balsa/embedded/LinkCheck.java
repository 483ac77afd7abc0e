package dev.balsa.embedded;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.reflect.Modifier;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Finds what would not link on a class path, for {@code client/bin/linking-versions}. It checks
 * Balsa's classes, and those of gRPC and protobuf that they lead to, because these share Guava and
 * Gson with the application, too.
 */
final class LinkCheck {

  private static final Pattern CHECKED =
      Pattern.compile(
          "(dev/balsa|com/google/(protobuf|rpc))/.*|io/grpc/(?!netty/shaded/io/netty).*");

  /** A field or method, with its descriptor; empty for the class itself. */
  private record Use(String owner, String member) {}

  private record Type(
      int flags, List<String> parents, Map<String, Integer> members, List<Use> uses) {

    static Type of(ClassModel file) {
      Map<String, Integer> members = new HashMap<>(Map.of("", 0));
      file.fields()
          .forEach(
              it -> members.put(it.fieldName() + ":" + it.fieldType(), it.flags().flagsMask()));
      file.methods()
          .forEach(
              it -> members.put(it.methodName() + ":" + it.methodType(), it.flags().flagsMask()));
      List<Use> uses = new ArrayList<>();
      for (var entry : file.constantPool()) {
        if (entry instanceof ClassEntry used) {
          uses.add(new Use(used.asInternalName(), ""));
        } else if (entry instanceof MemberRefEntry used) {
          uses.add(new Use(used.owner().asInternalName(), used.name() + ":" + used.type()));
        }
      }
      uses.removeIf(it -> it.owner.startsWith("[") || it.owner.startsWith("java/"));
      var parents = Stream.concat(file.superclass().stream(), file.interfaces().stream());
      return new Type(
          file.flags().flagsMask(),
          parents.map(ClassEntry::asInternalName).toList(),
          members,
          uses);
    }
  }

  private final URLClassLoader path;
  private final Map<String, Type> byUrl;
  private final Map<String, Optional<Type>> byName = new HashMap<>();
  private final Map<Use, Boolean> linked = new HashMap<>();
  private final Set<String> problems = new TreeSet<>();

  private LinkCheck(URLClassLoader path, Map<String, Type> byUrl) {
    this.path = path;
    this.byUrl = byUrl;
  }

  /** Takes files that each hold a class path, and writes the problems of each beside it. */
  public static void main(String[] files) throws IOException {
    Map<String, Type> common = new HashMap<>(); // the first path's; the others have most of them
    for (String file : files) {
      String jars = Files.readString(Path.of(file)).strip();
      Deque<String> own = new ArrayDeque<>();
      for (String jar : jars.split(File.pathSeparator, -1)) {
        if (Path.of(jar).getFileName().toString().startsWith("balsa-")) {
          try (ZipFile zip = new ZipFile(jar)) {
            zip.stream().map(ZipEntry::getName).forEach(it -> own.add(it.replace(".class", "")));
          }
        }
      }
      try (var path = new LastingLoader(jars)) {
        LinkCheck check = new LinkCheck(path, common.isEmpty() ? common : new HashMap<>(common));
        Files.write(Path.of(file + ".problems"), check.problemsFrom(own));
      }
    }
  }

  private Set<String> problemsFrom(Deque<String> open) {
    Set<String> seen = new HashSet<>();
    while (!open.isEmpty()) {
      String name = open.pop();
      if (seen.add(name) && CHECKED.matcher(name).matches() && find(name).isPresent()) {
        Type type = find(name).orElseThrow();
        for (Use use : type.uses) {
          open.add(use.owner);
          if (!linked.computeIfAbsent(use, this::links)) {
            problems.add(name + " lacks " + use.owner + " " + use.member);
          }
        }
        checkInheritance(name, type);
      }
    }
    return problems;
  }

  private boolean links(Use use) {
    return hierarchy(use.owner)
        .limit(use.member.startsWith("<init>") ? 1 : Long.MAX_VALUE)
        .anyMatch(it -> it.members.containsKey(use.member));
  }

  private void checkInheritance(String name, Type type) {
    List<Type> all = hierarchy(name).toList();
    for (Type parent : all.subList(1, all.size())) {
      parent.members.forEach(
          (member, flags) -> {
            boolean isFinal = (flags & (Modifier.FINAL | Modifier.PRIVATE)) == Modifier.FINAL;
            if (Modifier.isFinal(parent.flags)
                || (isFinal && member.contains("(") && type.members.containsKey(member))) {
              problems.add(name + " overrides the final " + member);
            } else if (Modifier.isAbstract(flags)
                && !Modifier.isAbstract(type.flags)
                && all.stream()
                    .allMatch(it -> Modifier.isAbstract(it.members.getOrDefault(member, flags)))) {
              problems.add(name + " does not implement " + member);
            }
          });
    }
  }

  private Stream<Type> hierarchy(String name) {
    return find(name).stream()
        .flatMap(it -> Stream.concat(Stream.of(it), it.parents.stream().flatMap(this::hierarchy)));
  }

  private Optional<Type> find(String name) {
    return byName.computeIfAbsent(
        name,
        _ ->
            Optional.ofNullable(path.getResource(name + ".class"))
                .map(url -> byUrl.computeIfAbsent(url.toString(), _ -> read(name))));
  }

  private Type read(String name) {
    try (InputStream in = path.getResourceAsStream(name + ".class")) {
      return Type.of(ClassFile.of().parse(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
