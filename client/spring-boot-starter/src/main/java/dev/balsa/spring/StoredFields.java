package dev.balsa.spring;

import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks that a mapper stores all fields of a type and of the types within it. This is the part
 * that is the same for Jackson 2 and 3, whose classes walk through the type.
 */
final class StoredFields {

  static final ZonedDateTime SAMPLE_TIME =
      ZonedDateTime.parse("2030-01-02T03:04+01:00[Europe/Paris]");

  /** What conventions put before the name of a property: getName, isOpen, mName, _name. */
  private static final Pattern PREFIX = Pattern.compile("^(get|is|m)(?=[^\\p{Ll}])|^_");

  private final Set<Object> visited = new HashSet<>();
  private boolean hasZones;
  private boolean hasTimePatterns;

  /** Returns false for a type that was visited before in the same place. */
  boolean visit(Object type, Member place) {
    return visited.add(Arrays.asList(type, place));
  }

  /** Notes the type of a value, and whether the application has chosen a pattern for it. */
  void found(Class<?> type, boolean hasPattern) {
    boolean zoned = type == ZonedDateTime.class || type == OffsetDateTime.class;
    hasZones |= zoned;
    hasTimePatterns |= hasPattern && (zoned || type == Instant.class);
  }

  /**
   * Whether to write times with their own zones. A format that the application has chosen may have
   * no room for a zone, and then stays.
   *
   * @param readBack writes and reads {@link #SAMPLE_TIME} with the settings for zones
   */
  boolean keepsZones(Callable<ZonedDateTime> readBack) {
    try {
      return hasZones && !hasTimePatterns && SAMPLE_TIME.equals(readBack.call());
    } catch (Exception otherFormat) {
      return false;
    }
  }

  /**
   * Throws unless each field of a class belongs to one of the members that are written and read.
   *
   * @param hasAnyGetter whether a map may hold further properties
   */
  static void require(Class<?> type, Collection<Member> stored, boolean hasAnyGetter) {
    Set<String> names = stored.stream().map(it -> stem(it.getName())).collect(Collectors.toSet());
    for (Class<?> each = type; isOwn(each); each = each.getSuperclass()) {
      for (Field field : each.getDeclaredFields()) {
        if (isState(field)
            && !names.contains(stem(field.getName()))
            && !names.contains(field.getName().toLowerCase(Locale.ROOT)) // _id with get_id
            && !(hasAnyGetter && Map.class.isAssignableFrom(field.getType()))) {
          throw new IllegalArgumentException(
              "JsonMaps would lose the field "
                  + each.getName()
                  + "."
                  + field.getName()
                  + ", because the application's mapper does not both write and read it. Store a"
                  + " class in which it is a plain @JsonProperty, without @JsonIgnore, READ_ONLY or"
                  + " WRITE_ONLY; mark it transient if it need not be stored; or pass your own"
                  + " ValueCodec to client.kv().map.");
        }
      }
    }
  }

  private static boolean isOwn(Class<?> type) {
    return type != null && !type.getName().startsWith("java.");
  }

  /** A name with a dollar sign comes from a compiler, as for a lazy property in Kotlin. */
  private static boolean isState(Field field) {
    return (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0
        && !field.getName().contains("$");
  }

  /** Returns what the names of a field, its getter and its property have in common. */
  static String stem(String name) {
    String shorter = PREFIX.matcher(name).replaceFirst("");
    // Twice, for getIsOpen.
    return shorter.replaceFirst("^Is(?=\\p{Lu})", "").toLowerCase(Locale.ROOT);
  }
}
