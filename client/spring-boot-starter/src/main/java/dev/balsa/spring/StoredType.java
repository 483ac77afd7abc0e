package dev.balsa.spring;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import dev.balsa.api.UnusableValueException;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.ValueCodec.Converter;
import java.lang.reflect.Member;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.NestedExceptionUtils;

/**
 * What a walk through a type has found, and the rules by which its values read back whole. This is
 * the part that is the same for Jackson 2 and 3, whose classes do the walking. A <i>place</i> is
 * the member that holds a value; null for the record itself.
 */
final class StoredType {

  private static final ZonedDateTime SAMPLE_TIME =
      ZonedDateTime.parse("2030-01-02T03:04+01:00[Europe/Paris]");

  private final Set<Object> visited = ConcurrentHashMap.newKeySet();
  private final Set<Optional<Member>> places = ConcurrentHashMap.newKeySet();
  private final Set<Object> admitted = ConcurrentHashMap.newKeySet();
  private boolean hasZones;
  private boolean hasTimePatterns;
  private boolean canKeepZones;

  /** Whether the codec writes anything that the mapper would omit. */
  private volatile boolean writesMore;

  /** Returns false for a type that was visited before in the same place. */
  boolean visit(Object type, Member place) {
    places.add(Optional.ofNullable(place));
    return visited.add(Arrays.asList(type, place));
  }

  /** Notes the type of a value, and whether the application has chosen a pattern for it. */
  void note(Class<?> type, boolean hasPattern) {
    boolean zoned = type == ZonedDateTime.class || type == OffsetDateTime.class;
    hasZones |= zoned;
    hasTimePatterns |= hasPattern && (zoned || type == Instant.class);
  }

  /**
   * Whether to write times with their own zones. A format that the application has chosen may have
   * no room for a zone, and then stays.
   *
   * @param readBack writes and reads a time with the settings for zones
   */
  boolean keepsZones(Converter<ZonedDateTime, ZonedDateTime> readBack) {
    try {
      canKeepZones = !hasTimePatterns && SAMPLE_TIME.equals(readBack.convert(SAMPLE_TIME));
    } catch (Exception otherFormat) {
      canKeepZones = false;
    }
    return hasZones && canKeepZones;
  }

  /**
   * Checks a subclass when it is first written in a place, because no walk can find them all.
   *
   * @param walk walks through the subclass, and returns the class that it would read back as
   */
  void admit(
      Class<?> actual, Class<?> declared, Member place, Converter<StoredType, Class<?>> walk) {
    if (actual == declared
        || !declared.isAssignableFrom(actual)
        || !places.contains(Optional.ofNullable(place)) // such as a computed property
        || admitted.contains(Arrays.asList(actual, declared, place))) {
      return;
    }
    StoredType subclass = new StoredType();
    Class<?> read;
    try {
      read = walk.convert(subclass);
    } catch (Exception e) {
      throw e instanceof RuntimeException unchecked ? unchecked : new IllegalArgumentException(e);
    }
    if (!readsBack(actual, read)) {
      throw new UnusableValueException(
          "a %s would not read back as that class. Annotate %s with @JsonTypeInfo, whose defaultImpl reads the records without a type, or store a copy of that type."
              .formatted(actual.getName(), declared.getName()));
    }
    boolean zones = (hasZones || subclass.hasZones) && !subclass.hasTimePatterns;
    if (canKeepZones && zones != hasZones && declared != Object.class) {
      throw new UnusableValueException(
          "the times of a %s need other settings than those of the map. List it in the @JsonSubTypes of %s."
              .formatted(actual.getName(), declared.getName()));
    }
    places.addAll(subclass.places);
    admitted.add(Arrays.asList(actual, declared, place));
  }

  /** A factory may return any subclass, and one without a name or state is only a detail. */
  private static boolean readsBack(Class<?> actual, Class<?> read) {
    boolean generated = actual.isAnonymousClass() || actual.getSimpleName().contains("$");
    return read == actual
        || Arrays.stream(read.getDeclaredMethods())
            .anyMatch(it -> it.isAnnotationPresent(JsonCreator.class))
        || (generated && StoredBean.stateOf(read).equals(StoredBean.stateOf(actual)));
  }

  /**
   * Returns the only constant of an enum with this name or {@code toString}. Jackson 2 writes the
   * first by default and Jackson 3 the second, and neither reads the other.
   */
  static Optional<Object> constant(Class<?> type, String text) {
    Object[] all = type.isEnum() ? type.getEnumConstants() : new Object[0];
    List<Object> found =
        Arrays.stream(all)
            .filter(it -> ((Enum<?>) it).name().equals(text) || text.equals(it.toString()))
            .toList();
    return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
  }

  /** Limits what a mapper omits to null properties. An empty list would read back as null. */
  JsonInclude.Value omittingOnlyNulls(JsonInclude.Value asked) {
    Include value = asked.getValueInclusion();
    boolean omits = value != Include.ALWAYS && value != Include.USE_DEFAULTS;
    if (omits && value != Include.NON_NULL) {
      writesMore = true;
    }
    return JsonInclude.Value.construct(omits ? Include.NON_NULL : value, Include.ALWAYS);
  }

  /**
   * Whether a property may read back as something else if its null is omitted. Other nulls stay
   * omitted, because a setter may refuse them.
   *
   * @param blank returns a new object, or null if the class has no constructor without parameters
   */
  boolean writesNull(Class<?> type, Callable<Object> blank, Converter<Object, Object> getter) {
    boolean mayHaveDefault;
    try {
      mayHaveDefault =
          !type.isRecord() && getter.convert(Objects.requireNonNull(blank.call())) != null;
    } catch (Exception unknown) {
      mayHaveDefault = true;
    }
    if (mayHaveDefault) {
      writesMore = true;
    }
    return mayHaveDefault;
  }

  /**
   * @param write omits only nulls
   * @param writeSparse omits what the application's mapper omits
   */
  <V> ValueCodec<V> codec(
      String format,
      Converter<V, byte[]> write,
      Converter<V, byte[]> writeSparse,
      Converter<byte[], V> readBytes,
      Converter<String, V> readText) {
    Converter<V, byte[]> unwrapping =
        value -> {
          try {
            byte[] whole = write.convert(value);
            return writesMore ? readable(value, whole, write, writeSparse, readBytes) : whole;
          } catch (Exception e) { // the client would hide the message of Jackson's wrapper
            throw NestedExceptionUtils.getRootCause(e) instanceof UnusableValueException own
                ? own
                : e;
          }
        };
    // Only as bytes does Jackson escape half of a surrogate pair.
    return "JSON".equals(format)
        ? ValueCodec.ofJson(
            value -> new String(unwrapping.convert(value), StandardCharsets.UTF_8), readText)
        : ValueCodec.ofBytes(unwrapping, readBytes);
  }

  /** A setter or a builder may refuse a null or a zero that it never gets from the mapper. */
  private static <V> byte[] readable(
      V value,
      byte[] whole,
      Converter<V, byte[]> write,
      Converter<V, byte[]> writeSparse,
      Converter<byte[], V> read)
      throws Exception {
    try {
      V unused = read.convert(whole);
      return whole;
    } catch (Exception refused) {
      byte[] sparse = writeSparse.convert(value);
      if (Arrays.equals(whole, write.convert(read.convert(sparse)))) {
        return sparse;
      }
      throw new UnusableValueException(
          "a %s would not read back the same: it refuses one value that @JsonInclude omits, and needs another. Let its setters take null and empty values."
              .formatted(value.getClass().getName()));
    }
  }
}
