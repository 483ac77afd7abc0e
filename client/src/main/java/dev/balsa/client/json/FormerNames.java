package dev.balsa.client.json;

import static dev.balsa.client.json.JsonTree.isNull;

import dev.balsa.client.json.JsonTree.Fields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Finds the stored names that a class reads as one of its fields, but does not write. An update of
 * such a field goes under the stored name, where instances of either age see it.
 *
 * <p>A library does not tell its aliases. So each likely pair of names is tried, once for the whole
 * record: it is an alias if the class reads both the old and the new value under the other name.
 */
final class FormerNames {

  /** A name that no class reads. */
  private static final String UNREAD = "\0";

  private record Pair(String own, String stored) {
    /** Such a name is read only while the other is absent, so it seems to be ignored. */
    boolean isRespelled() {
      return FieldPath.stem(own).equals(FieldPath.stem(stored));
    }
  }

  /** An object in which a pair has occurred, before and after the update. */
  private record Site(Fields before, Fields after) {}

  private final Version before;
  private final Version after;
  private final Map<Pair, List<Site>> untried = new LinkedHashMap<>();
  private final Map<Pair, Boolean> tried = new HashMap<>();

  /** The stored objects that the class reads as maps. */
  private final Set<Fields> maps;

  FormerNames(Version before, Version after, Set<Fields> maps) {
    this.before = before;
    this.after = after;
    this.maps = maps;
  }

  /** Leaves out a map's null entries, which are unknown only because the library omits them. */
  List<String> candidates(List<String> unknown, Fields stored) {
    return maps.contains(stored)
        ? unknown.stream().filter(name -> !isNull(stored.get(name))).toList()
        : unknown;
  }

  /** Returns those of the unknown names that are known to hold a field. Notes other likely ones. */
  List<String> of(String name, List<String> unknown, Fields stored, Fields old, Fields updated) {
    List<String> found = new ArrayList<>();
    for (String other : unknown) {
      Pair pair = new Pair(name, other);
      boolean likely = mayHold(stored.get(other), stored.get(name), old.get(name));
      if (likely && !tried.containsKey(pair)) {
        untried.computeIfAbsent(pair, _ -> new ArrayList<>()).add(new Site(old, updated));
      } else if (likely && tried.get(pair)) {
        found.add(other);
      }
    }
    return found;
  }

  private static boolean mayHold(JsonTree other, JsonTree own, JsonTree read) {
    return isNull(own)
        ? isNull(other) == isNull(read)
        : other.equals(read) || (other.isContainer() && own.isContainer());
  }

  /** Tries the names that were noted, and returns whether one of them is an alias. */
  boolean foundMore() {
    Map<String, List<Site>> byName = new HashMap<>();
    untried.forEach(
        (pair, sites) -> byName.computeIfAbsent(pair.stored, _ -> new ArrayList<>()).addAll(sites));
    byName.entrySet().removeIf(it -> isIgnored(it.getKey(), it.getValue()));
    untried.forEach(
        (pair, sites) ->
            tried.put(
                pair,
                (byName.containsKey(pair.stored) || pair.isRespelled())
                    && readsUnder(pair.stored, pair, sites)
                    && !readsUnder(UNREAD, pair, sites)));
    boolean found = untried.keySet().stream().anyMatch(tried::get);
    untried.clear();
    return found;
  }

  /** Most names are no alias of any field. A library may take the first name, or the last. */
  private boolean isIgnored(String name, List<Site> sites) {
    return readsAlike(after, sites, Site::after, it -> it.withUnfit(name, false))
        && readsAlike(after, sites, Site::after, it -> it.withUnfit(name, true));
  }

  private boolean readsUnder(String name, Pair pair, List<Site> sites) {
    Map<String, String> names = Map.of(pair.own, name);
    return readsAlike(before, sites, Site::before, it -> it.renamed(names))
        && readsAlike(after, sites, Site::after, it -> it.renamed(names));
  }

  private static boolean readsAlike(
      Version version,
      List<Site> sites,
      Function<Site, Fields> side,
      UnaryOperator<Fields> change) {
    IdentityHashMap<Fields, Fields> changed = new IdentityHashMap<>();
    sites.stream().map(side).forEach(it -> changed.computeIfAbsent(it, change));
    return version.differenceTo(version.tree.text(changed)) == null;
  }
}
