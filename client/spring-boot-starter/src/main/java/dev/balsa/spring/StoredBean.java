package dev.balsa.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.balsa.api.UnusableValueException;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Collects the properties of a class that a mapper reads and writes, and finds a field without. */
final class StoredBean {

  /** What conventions put before the name of a property: getName, isOpen, mName, _name. */
  private static final Pattern PREFIX = Pattern.compile("^(get|is|m)(?=[^\\p{Ll}])|^_");

  private final Set<String> read;
  private final Set<String> stored = new HashSet<>();

  StoredBean(boolean ignoresCase) {
    read = ignoresCase ? new TreeSet<>(String.CASE_INSENSITIVE_ORDER) : new HashSet<>();
  }

  /** An unwrapped property has no name in JSON, and Jackson 3 invents one for its parameter. */
  static String nameOf(String name, JsonUnwrapped unwrapped) {
    return unwrapped != null && unwrapped.enabled() ? "@JsonUnwrapped" : name;
  }

  /**
   * @param aliases null if the property has none
   */
  void reads(String name, JsonAlias aliases) {
    read.add(name);
    if (aliases != null) {
      read.addAll(List.of(aliases.value()));
    }
  }

  /** Notes a property that is written, and returns whether it is one of those that are read. */
  boolean writes(String name, Member member) {
    boolean both = member != null && read.contains(name);
    if (both) {
      restores(member.getName());
    }
    return both;
  }

  /** Notes a field that reads back, whether it is written or not. */
  void restores(String member) {
    stored.add(stem(member));
    stored.add(member.toLowerCase(Locale.ROOT));
  }

  /**
   * Throws unless each field of the class reads back.
   *
   * @param hasAnySetter whether a map may hold further properties
   */
  void requireAllFields(Class<?> type, boolean hasAnySetter) {
    for (Field field : stateOf(type)) {
      if (!stored.contains(stem(field.getName()))
          && !stored.contains("get" + field.getName().toLowerCase(Locale.ROOT)) // get_id, geteTag
          && !(hasAnySetter && Map.class.isAssignableFrom(field.getType()))) {
        throw new UnusableValueException(
            "JsonMaps would lose the field "
                + field.getDeclaringClass().getName()
                + "."
                + field.getName()
                + ", because the application's mapper does not both write and read it. Store a"
                + " class in which it is a plain @JsonProperty, without @JsonIgnore, READ_ONLY or"
                + " WRITE_ONLY, and named like its getter; mark it transient if it need not be"
                + " stored; or pass your own"
                + " ValueCodec to client.kv().map.");
      }
    }
  }

  static List<Field> stateOf(Class<?> type) {
    List<Field> state = new ArrayList<>();
    for (; type != null && !type.getName().startsWith("java."); type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        // A name with a dollar sign comes from a compiler, as for a lazy property in Kotlin.
        if ((field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
            && !field.getName().contains("$")) {
          state.add(field);
        }
      }
    }
    return state;
  }

  /** Returns what the names of a field, its getter and its property have in common. */
  private static String stem(String name) {
    String shorter = PREFIX.matcher(name).replaceFirst("");
    // Twice, for getIsOpen.
    return shorter.replaceFirst("^Is(?=\\p{Lu})", "").toLowerCase(Locale.ROOT);
  }
}
