package dev.balsa.client.json;

import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.net.URL;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Compares an object with what has read back, field by field, because a class's own {@code equals}
 * may be missing, or look only at an ID. Times compare by instant, and numbers by value.
 */
final class ObjectDiff {

  /** The pairs that are equal or under way, which ends cycles. */
  private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();

  private ObjectDiff() {}

  /** Returns the path of the first difference; null if there is none. */
  static String between(Object written, Object read) {
    try {
      return new ObjectDiff().compare(written, read);
    } catch (UnfitException inaccessible) {
      throw UnfitException.about("a class of the value", inaccessible);
    }
  }

  /** Returns a hash of all that a value holds, whatever its classes' own {@code hashCode} says. */
  static long fingerprint(Object value) {
    if (value == null || value instanceof String || value instanceof Number) {
      return Objects.hashCode(value);
    }
    long hash = 1;
    if (value instanceof Collection<?> all) {
      for (Object each : all) {
        hash = all instanceof Set ? hash + mixed(0, each) : mixed(hash, each);
      }
    } else if (value instanceof Map<?, ?> all) {
      return fingerprint(all.entrySet());
    } else if (value instanceof Map.Entry<?, ?> entry) {
      return mixed(fingerprint(entry.getKey()), entry.getValue());
    } else if (value instanceof Object[] all) {
      for (Object each : all) {
        hash = mixed(hash, each);
      }
    } else if (value instanceof Enum || ClassNames.of(value.getClass()).isOpaque()) {
      return switch (value) {
        case Optional<?> it -> fingerprint(it.orElse(null));
        default -> Arrays.deepHashCode(new Object[] {value}); // also an array of primitives
      };
    } else {
      for (Field each : ClassNames.of(value.getClass()).fields()) {
        hash = mixed(hash, each.trySetAccessible() ? JavaFields.call(() -> each.get(value)) : null);
      }
    }
    return hash;
  }

  private static long mixed(long hash, Object next) {
    return Long.rotateLeft((31 * hash + fingerprint(next) + 1) * 0x9e3779b97f4a7c15L, 32);
  }

  private String compare(Object written, Object read) {
    boolean isPlain = written instanceof String || written instanceof Number;
    if (written == read || (isPlain && written.equals(read))) {
      return null;
    } else if (isNodeOrNull(written) && isNodeOrNull(read)) {
      return Objects.equals(plain(Json.parse("" + written)), plain(Json.parse("" + read)))
          ? null
          : "";
    }
    Object one = comparable(written);
    Object other = comparable(read);
    boolean isText = one instanceof String || other instanceof String;
    if (one == null || other == null || isText || one instanceof Enum) {
      return Objects.equals(one, other) && written != null && read != null ? null : "";
    }
    String path = visited.put(one, other) == other ? null : contents(one, other);
    if (path != null) {
      visited.remove(one);
    }
    return path;
  }

  /** Jackson reads null as a node, and its nodes of equal numbers differ by their classes. */
  private static boolean isNodeOrNull(Object value) {
    return value == null || value.getClass().getName().contains(".jackson.databind.node.");
  }

  private static Object plain(Json json) {
    if (!json.isContainer()) {
      return json.isNumber() ? new BigDecimal(json.text()).stripTrailingZeros() : json.text();
    }
    var all = json.children.stream().map(it -> List.of(it.label(), plain(it))).toList();
    return json.isObject() ? Set.copyOf(all) : all;
  }

  private static Object comparable(Object value) {
    Object content = Containers.unwrap(value instanceof AtomicReference<?> it ? it.get() : value);
    return switch (content) {
      case Number it when it.toString().matches("[-+.E\\d]+") ->
          new BigDecimal(it.toString()).stripTrailingZeros();
      case OffsetDateTime it -> it.toInstant();
      case ZonedDateTime it -> it.toInstant();
      case Calendar it -> it.toInstant();
      case URL it -> it.toString(); // its equals looks up the host
      case Object it when it.getClass().getName().equals("org.joda.time.DateTime") ->
          OffsetDateTime.parse(it.toString()).toInstant();
      case null, default -> content;
    };
  }

  private String contents(Object one, Object other) {
    String rule = Containers.ruleOf(one);
    if (!rule.equals(Containers.ruleOf(other)) || (one instanceof Set) != (other instanceof Set)) {
      return "";
    } else if (one instanceof Map<?, ?> map && other instanceof Map<?, ?> it) {
      return map.size() == it.size() ? entries(map, new LinkedHashMap<>(it), ".*") : "";
    }
    List<?> elements = Containers.elements(one);
    List<?> others = Containers.elements(other);
    if (elements == null || others == null) {
      return fields(one, other);
    } else if (elements.size() != others.size()) {
      return "";
    } else if (one instanceof Set && rule.isEmpty()) {
      return entries(byThemselves(elements), byThemselves(others), "[]");
    }
    String path = null;
    for (int i = 0; i < elements.size() && path == null; i++) {
      path = compare(elements.get(i), others.get(i));
    }
    return path == null ? null : "[]" + path;
  }

  private static Map<Object, Object> byThemselves(List<?> elements) {
    Map<Object, Object> all = new LinkedHashMap<>();
    elements.forEach(it -> all.put(it, it));
    return all;
  }

  /** Finds each entry by its key, and searches only if that has no usable {@code equals}. */
  private String entries(Map<?, ?> one, Map<?, ?> left, String step) {
    for (Map.Entry<?, ?> each : one.entrySet()) {
      String path = "";
      if (left.containsKey(each.getKey())) {
        path = compare(each.getValue(), left.remove(each.getKey()));
      } else {
        for (var all = left.entrySet().iterator(); path != null && all.hasNext(); ) {
          Map.Entry<?, ?> it = all.next();
          if (compare(each.getKey(), it.getKey()) == null
              && compare(each.getValue(), it.getValue()) == null) {
            all.remove();
            path = null;
          }
        }
      }
      if (path != null) {
        return step + path;
      }
    }
    return null;
  }

  private String fields(Object one, Object other) {
    Class<?> type = one.getClass();
    if (ClassNames.of(type).isOpaque()) {
      // Some lack equals, such as Pattern. The text of a Date lacks its milliseconds.
      boolean isEqual =
          one.equals(other) || (!(one instanceof Date) && one.toString().equals(other.toString()));
      return isEqual ? null : "";
    }
    List<Field> fields = ClassNames.of(type).fields();
    boolean isDetail = type.isAnonymousClass() || type.getSimpleName().contains("$"); // generated
    if (type != other.getClass()
        && !(isDetail && fields.equals(ClassNames.of(other.getClass()).fields()))) {
      return "";
    }
    for (Field each : fields) {
      if (!each.trySetAccessible() && one.equals(other)) {
        return null;
      }
      Field field = JavaFields.opened(each, each.getDeclaringClass());
      String path = JavaFields.call(() -> compare(field.get(one), field.get(other)));
      if (path != null) {
        return "." + field.getName() + path;
      }
    }
    return null;
  }
}
