package dev.balsa.tools.tidy;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Bounds the cycles of classes in a package of the client, which {@link PackageCycles} cannot see.
 * A file counts as one class.
 */
final class ClassCycles implements Rule {

  private static final String API = "dev.balsa.client";

  /**
   * The API ties these together: a put names a lease, a lease can put, and the class that puts also
   * returns maps, which consist of puts.
   */
  private static final int MAX_IN_THE_API = 35;

  /** The calls of the engine and their effects are sealed types, which name each other. */
  private static final int MAX_ELSEWHERE = 13;

  private static final Pattern TYPE = Pattern.compile("(?<![\\w.])[A-Z]\\w*");

  /** For each package, the names that each of its classes mentions. */
  private final Map<String, Map<String, Set<String>>> packages = new HashMap<>();

  ClassCycles(List<SourceFile> sources) {
    for (SourceFile file : sources) {
      if (applies(file)) {
        Set<String> names =
            TYPE.matcher(file.code()).results().map(MatchResult::group).collect(Collectors.toSet());
        packages
            .computeIfAbsent(file.packageName(), name -> new HashMap<>())
            .put(file.className(), names);
      }
    }
    packages
        .values()
        .forEach(classes -> classes.values().forEach(names -> names.retainAll(classes.keySet())));
  }

  private static boolean applies(SourceFile file) {
    return file.isMain() && file.module().equals("client");
  }

  @Override
  public List<Violation> check(SourceFile file) {
    if (!applies(file)) {
      return List.of();
    }
    Map<String, Set<String>> classes = packages.get(file.packageName());
    String own = file.className();
    List<String> cycle =
        reachable(classes, own).stream()
            .filter(other -> reachable(classes, other).contains(own))
            .toList();
    int limit = file.packageName().equals(API) ? MAX_IN_THE_API : MAX_ELSEWHERE;
    return cycle.size() > limit && cycle.get(0).equals(own)
        ? List.of(file.violation(0, "a cycle of more than " + limit + " classes: " + cycle))
        : List.of();
  }

  private static Set<String> reachable(Map<String, Set<String>> classes, String from) {
    Set<String> found = new TreeSet<>(Set.of(from));
    for (Queue<String> pending = new ArrayDeque<>(found); !pending.isEmpty(); ) {
      classes.get(pending.remove()).stream().filter(found::add).forEach(pending::add);
    }
    return found;
  }
}
