package dev.balsa.tools.tidy;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Forbids cycles between the packages of the main code, in all modules. */
final class PackageCycles implements Rule {

  /** An imported or fully qualified type; the first group is its package. */
  private static final Pattern REFERENCE =
      Pattern.compile("(dev\\.balsa(?:\\.[a-z]\\w*)+)\\.(?:[A-Z]\\w*|\\*)");

  /**
   * The type that a package may use although that closes a cycle. Released API fixes both
   * directions: {@code Store.open} takes a {@code Backend}, and backends throw {@code
   * MvccException}.
   */
  private static final Map<String, String> EXEMPT =
      Map.of("dev.balsa.mvcc.backend", "dev.balsa.mvcc.MvccException");

  private final Map<String, Set<String>> dependencies = new HashMap<>();

  PackageCycles(List<SourceFile> sources) {
    for (SourceFile file : sources) {
      for (MatchResult reference : references(file)) {
        dependencies
            .computeIfAbsent(file.packageName(), name -> new TreeSet<>())
            .add(reference.group(1));
      }
    }
  }

  @Override
  public List<Violation> check(SourceFile file) {
    List<Violation> violations = new ArrayList<>();
    for (MatchResult reference : references(file)) {
      shortestPath(reference.group(1), file.packageName())
          .map(path -> "package cycle: " + file.packageName() + " -> " + path)
          .ifPresent(message -> violations.add(file.violation(reference.start(), message)));
    }
    return violations;
  }

  /** The references of a main source to other packages. */
  private static List<MatchResult> references(SourceFile file) {
    if (!file.isMain()) {
      return List.of();
    }
    String own = file.packageName();
    return REFERENCE
        .matcher(file.code())
        .results()
        .filter(found -> !found.group(1).equals(own) && !found.group().equals(EXEMPT.get(own)))
        .toList();
  }

  private Optional<String> shortestPath(String from, String to) {
    Map<String, String> paths = new HashMap<>(Map.of(from, from));
    Queue<String> pending = new ArrayDeque<>(List.of(from));
    while (!pending.isEmpty()) {
      String current = pending.remove();
      for (String next : dependencies.getOrDefault(current, Set.of())) {
        if (paths.putIfAbsent(next, paths.get(current) + " -> " + next) == null) {
          pending.add(next);
        }
      }
    }
    return Optional.ofNullable(paths.get(to));
  }
}
