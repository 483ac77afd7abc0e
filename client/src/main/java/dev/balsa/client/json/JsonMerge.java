package dev.balsa.client.json;

import dev.balsa.api.UnusableValueException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A three-way merge that carries the fields which a class does not know through an update.
 *
 * <p>Its inputs are the <i>stored</i> JSON, what the class writes for that value <i>before</i> the
 * update, and what it writes <i>after</i> it. An unknown field stays with the value that had it:
 * the one of the same class under the same name, an equal element, or the element with its key.
 */
final class JsonMerge {

  private static final String UNCLEAR =
      "has values with fields that the class does not know, and it is unclear what has become of"
          + " them. Mark the unique key of a list's elements with @ListKey, remove and add in"
          + " separate updates, or drop those fields with rewriteAll";

  /** A stored value with what the class writes for it. The list is null unless it is an element. */
  private record Source(Json stored, Part before, Json list) {}

  /** Whether a changed object gets all that the class writes, under the class's own names. */
  private final boolean literally;

  /** Whether a mapper reads a stored member, which may have a name that its class does not show. */
  private final Predicate<Json> isRead;

  /** The values with unknown fields that have left their places, by identity. */
  private final Map<String, List<Source>> departed = new LinkedHashMap<>();

  /** The classes and keys of the new values, and the stored lists that have got one. */
  private final Set<Object> arrivals = new HashSet<>();

  /** True in the second pass, which knows all departures, and so can tell what has moved. */
  private boolean findsMoves;

  private JsonMerge(boolean literally, Predicate<Json> isRead) {
    this.literally = literally;
    this.isRead = isRead;
  }

  /** Returns the text to store. The check returns a path at which a text is not the update. */
  static String merge(
      Json stored, Part before, Part after, Predicate<Json> isRead, UnaryOperator<String> check) {
    String merged = new JsonMerge(false, isRead).record(stored, before, after);
    try {
      if (check.apply(merged) == null) {
        return merged;
      }
    } catch (UnusableValueException unreadable) {
      // A setter may refuse a null. If that is not the cause, the next check throws again.
    }
    merged =
        new JsonMerge(true, isRead).record(stored, before, after); // a default may have changed
    String path = check.apply(merged);
    if (path != null) {
      throw UnfitException.at(path, "would not read back as the update has left it");
    }
    return merged;
  }

  private String record(Json stored, Part before, Part after) {
    String merged = value(stored, before, after);
    findsMoves = !departed.isEmpty();
    arrivals.clear();
    merged = findsMoves ? value(stored, before, after) : merged;
    for (Source each : departed.values().stream().flatMap(List::stream).toList()) {
      String key = each.before.key();
      boolean isReplaced = arrivals.contains(each.list) || arrivals.contains(each.before.type);
      if (each.list != null && (key == null ? isReplaced : arrivals.contains(key))) {
        throw UnfitException.at(each.before.parent.path(), UNCLEAR);
      }
    }
    return merged;
  }

  /** The stored value and the one before are null if they are absent. */
  private String value(Json stored, Part before, Part after) {
    if (stored == null || before == null) {
      return added(after);
    } else if (before.json.hasSameText(after.json)) {
      return stored.text();
    } else if (hasMoved(after) && !before.identity().equals(after.identity())) {
      return added(after);
    } else if (stored.isObject() && before.json.isObject() && after.json.isObject()) {
      return object(stored, before, after);
    } else if (after.isPair() && stored.children.size() == 2) {
      String value = value(stored.children.getLast(), before.child(1), after.child(1));
      return "[" + stored.children.getFirst().text() + "," + value + "]";
    } else if (stored.isArray() && before.json.isArray() && after.json.isArray()) {
      return list(stored, before, after);
    }
    depart(new Source(stored, before, null));
    return added(after);
  }

  private boolean hasMoved(Part value) {
    return findsMoves && !departed.getOrDefault(value.identity(), List.of()).isEmpty();
  }

  /** Returns a new value, with the stored forms of the elements that have moved into it. */
  private String added(Part after) {
    if (!findsMoves || !after.json.isContainer()) {
      return after.json.text();
    } else if (hasMoved(after)) {
      List<Source> equal = departed.get(after.identity());
      if (differ(equal) || equal.stream().anyMatch(it -> it.list == null)) {
        throw UnfitException.at(after.path(), UNCLEAR); // it may be another one, under its own name
      }
      Source moved = equal.removeLast();
      return value(moved.stored, moved.before, after);
    }
    Stream.of(after.type, after.key()).filter(Objects::nonNull).forEach(arrivals::add);
    var all = after.json.joiner();
    after.children().forEach(it -> all.add(it.json.label() + added(it)));
    return all.toString();
  }

  private void depart(Source source) {
    if (findsMoves || source.stored == null || !hasUnknown(source.stored, source.before)) {
      return;
    } else if (source.list == null && source.stored.isArray()) {
      sources(source.stored, source.before).forEach(this::depart);
    } else {
      departed.computeIfAbsent(source.before.identity(), _ -> new ArrayList<>()).add(source);
    }
  }

  /** Whether equal values cannot stand in for each other. */
  private static boolean differ(List<Source> equal) {
    return equal.stream().anyMatch(it -> !it.stored.hasSameText(equal.getFirst().stored))
        && equal.stream().anyMatch(it -> hasUnknown(it.stored, it.before));
  }

  /** A former name counts, too, because old instances need it. What a mapper omits does not. */
  private static boolean hasUnknown(Json stored, Part known) {
    if (stored.hasSameText(known.json)) {
      return false;
    } else if (stored.isArray() && known.json.isArray()) {
      return sources(stored, known).stream().anyMatch(it -> hasUnknown(it.stored, it.before));
    }
    for (Json each :
        known.json.isObject() && stored.isObject() ? stored.children : List.<Json>of()) {
      int index = known.json.indexOf(known.type == null ? known.ownName(each.name()) : each.name());
      boolean isOmitted = !each.isSet() && (known.type == null || known.field(each.name()) != null);
      if (index < 0 ? !isOmitted : hasUnknown(each, known.child(index))) {
        return true;
      }
    }
    return false;
  }

  /** If the class has changed, only the values that keep their names have a stored form. */
  private String object(Json stored, Part before, Part after) {
    boolean sameClass = before.type == after.type;
    Map<String, List<Json>> places = new LinkedHashMap<>();
    Map<Object, String> merged = new LinkedHashMap<>(); // by stored member, or by a new name
    List<Json> unknown = new ArrayList<>();
    for (Json each : stored.children) {
      String name = before.ownName(each.name());
      name = name == null && sameClass ? after.ownName(each.name()) : name;
      name = name == null && before.type != null ? hiddenAlias(each, stored, before, after) : name;
      boolean isUnknown = name == null || (literally && !name.equals(each.name()));
      (isUnknown ? unknown : places.computeIfAbsent(name, _ -> new ArrayList<>())).add(each);
      merged.put(each, each.label() + each.text());
    }
    merged.keySet().removeIf(_ -> !sameClass);
    boolean hasContainers = unknown.stream().anyMatch(Json::isContainer);
    Map<String, Part> olds = before.members();
    Map<String, Part> news = after.members();
    Set<String> names = new LinkedHashSet<>(news.keySet());
    names.addAll(olds.keySet());
    for (String name : names) {
      Part old = olds.get(name);
      Part next = news.get(name);
      List<Json> at = places.getOrDefault(name, List.of());
      Json last = at.isEmpty() ? null : at.getLast();
      boolean same = old != null && next != null && old.json.hasSameText(next.json);
      String value = next == null ? "null" : value(last, old, next);
      if (next == null) {
        depart(new Source(last, old, null));
      } else if (!sameClass || (last == null && (!same || (literally && !next.json.isNull())))) {
        merged.put(name, next.json.label() + value);
      }
      for (Json each : sameClass ? at : List.<Json>of()) {
        // The field may have another name that only a newer class knows. Then a cleared value or a
        // container counts only as the last, and an omitted one not at all.
        boolean isWeak =
            next == null || !next.json.isSet() || (each.isContainer() && hasContainers);
        boolean isPlain = unknown.isEmpty() && at.size() == 1 && each.name().equals(name);
        if (isPlain || before.type == null || (isWeak && !same)) {
          merged.remove(each); // a map also gets its order this way
        }
        Stream<Json> earlier = stored.children.stream().takeWhile(it -> it != each);
        boolean hasTwoNames =
            next == null
                && before.type != null
                && (!each.name().equals(name)
                    || earlier.filter(unknown::contains).anyMatch(each::hasSameText));
        // A record with only unknown fields would be unreadable.
        boolean isLast = before.parent == null && news.isEmpty() && !unknown.isEmpty();
        if (next != null || isLast || (hasTwoNames && !literally)) {
          merged.put(each, each.label() + (same ? each.text() : value));
        }
      }
    }
    return "{" + String.join(",", merged.values()) + "}";
  }

  /** Returns the changed field that a mapper reads from this member, as by a mix-in; or null. */
  private String hiddenAlias(Json member, Json stored, Part before, Part after) {
    for (Json old : before.json.children) {
      Json next = after.json.get(old.name());
      if ((next == null || !next.hasSameText(old))
          && stored.get(old.name()) == null
          && (old.isContainer() ? member.isContainer() : old.hasSameText(member))) {
        return isRead.test(member) ? old.name() : null;
      }
    }
    return null;
  }

  private static List<Source> sources(Json stored, Part before) {
    int[] places = Alignment.of(stored.children, before.json.children);
    return IntStream.range(0, places.length)
        .mapToObj(i -> new Source(stored.children.get(i), before.child(places[i]), stored))
        .toList();
  }

  private String list(Json stored, Part before, Part after) {
    List<Source> sources = sources(stored, before);
    List<Part> olds = sources.stream().map(Source::before).toList();
    List<Part> news = after.children();
    Source[] origins = new Source[news.size()];
    Map<String, List<Integer>> oldKeys = indexes(olds, Part::key);
    Map<String, List<Integer>> newKeys = indexes(news, Part::key);
    Map<String, List<Integer>> wanted = indexes(news, Part::identity);
    for (var equal : indexes(olds, Part::identity).entrySet()) {
      List<Integer> from = equal.getValue();
      List<Integer> to = wanted.getOrDefault(equal.getKey(), List.of());
      List<Source> twins = from.stream().map(sources::get).toList();
      String key = twins.getFirst().before.key();
      if (to.isEmpty() && key != null && oldKeys.get(key).size() == 1) {
        to = newKeys.getOrDefault(key, to).size() == 1 ? newKeys.get(key) : to;
      } else if (!to.isEmpty() && to.size() < from.size() && differ(twins)) {
        throw UnfitException.at(before.path(), UNCLEAR);
      } else if (new HashSet<>(to).containsAll(from)) { // a copy does not take the original's form
        to = from;
      }
      for (int i = 0; i < twins.size(); i++) {
        if (i < to.size()) {
          origins[to.get(i)] = twins.get(i);
        } else {
          depart(twins.get(i));
        }
      }
    }
    var merged = stored.joiner();
    for (int i = 0; i < origins.length; i++) {
      Source origin = origins[i];
      if (origin == null && !hasMoved(news.get(i))) {
        arrivals.add(stored);
      }
      merged.add(
          origin == null ? added(news.get(i)) : value(origin.stored, origin.before, news.get(i)));
    }
    return merged.toString();
  }

  private static Map<String, List<Integer>> indexes(List<Part> all, Function<Part, String> key) {
    Map<String, List<Integer>> indexes = new LinkedHashMap<>();
    for (int i = 0; i < all.size(); i++) {
      indexes.computeIfAbsent(key.apply(all.get(i)), _ -> new ArrayList<>()).add(i);
    }
    return indexes;
  }
}
