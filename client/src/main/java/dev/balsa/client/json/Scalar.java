package dev.balsa.client.json;

import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Instant;
import java.time.YearMonth;
import java.time.format.DateTimeFormatter;
import java.util.Currency;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/**
 * A type that is stored as one number, boolean or string, and can be the name in a map's object.
 *
 * @param parse returns null or throws if the text is not in the form of the type
 */
record Scalar(Class<?> type, Function<Object, String> format, Function<String, ?> parse)
    implements Schema {

  /** Unlike {@code toString}, it writes the sign that a year of five digits needs. */
  private static final DateTimeFormatter YEAR_MONTH =
      DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT);

  /** Returns null if the type is not a scalar. */
  static Scalar of(Class<?> declared) {
    Class<?> type = MethodType.methodType(declared).wrap().returnType();
    Function<String, ?> parse = type.isEnum() ? null : parserOf(type);
    if (parse == null) {
      return type.isEnum() ? ofEnum(type) : null;
    } else if (List.of(Locale.class, Path.class, Date.class, InetAddress.class).contains(type)) {
      return new Scalar(type, it -> checked(it, parse), parse);
    }
    return new Scalar(type, type == YearMonth.class ? Scalar::textOf : Object::toString, parse);
  }

  private static Function<String, ?> parserOf(Class<?> type) {
    return switch (JavaFields.isOfJdk(type)
        ? type.getName().replaceFirst("^java.(lang.)?", "")
        : "") {
      case "String" -> text -> text;
      case "Character" -> text -> text.length() == 1 ? text.charAt(0) : null;
      case "Boolean" -> Map.of("true", true, "false", false)::get;
      case "Byte" -> text -> new BigDecimal(text).byteValueExact();
      case "Short" -> text -> new BigDecimal(text).shortValueExact();
      case "Integer" -> text -> new BigDecimal(text).intValueExact();
      case "Long" -> text -> new BigDecimal(text).longValueExact();
      case "Float" -> text -> inRange(Float.valueOf(text), text);
      case "Double" -> text -> inRange(Double.valueOf(text), text);
      case "math.BigInteger" -> BigInteger::new;
      case "math.BigDecimal" -> BigDecimal::new;
      case "net.InetAddress" -> Scalar::address;
      case "net.URI" -> URI::create;
      case "nio.file.Path" -> Path::of;
      case "util.Currency" -> Currency::getInstance;
      case "util.Date" -> Scalar::date;
      case "util.Locale" -> Scalar::locale;
      case "util.UUID" -> text -> text.length() == 36 ? UUID.fromString(text) : null;
      default -> Times.parserOf(type);
    };
  }

  @SuppressWarnings("JavaUtilDate")
  private static String textOf(Object value) {
    return switch (value) {
      case YearMonth it -> YEAR_MONTH.format(it);
      case Date it -> Instant.ofEpochMilli(it.getTime()).toString();
      case InetAddress it -> it.getHostAddress();
      default -> value.toString();
    };
  }

  /** For a type with values that their text does not hold, such as a path in a ZIP file. */
  private static String checked(Object value, Function<String, ?> parse) {
    Object back = parse.apply(textOf(value));
    if (!value.equals(back) || value.getClass() != back.getClass()) {
      String reason = "holds a %s that would not read back equal; store it as a string";
      throw new UnfitException(reason, value.getClass().getName());
    }
    return textOf(value);
  }

  /** The JDK also reads "5d", and rounds what is too large or small to infinity or zero. */
  private static Number inRange(Number value, String text) {
    if (!Double.isFinite(value.doubleValue())) {
      return text.equals(value.toString()) ? value : null;
    }
    boolean isRounded = value.doubleValue() == 0 && new BigDecimal(text).signum() != 0;
    return isRounded || !Character.isDigit(text.charAt(text.length() - 1)) ? null : value;
  }

  /** {@code Locale.of} takes any text, such as a language tag, as a language. */
  private static Locale locale(String text) {
    String[] parts = (text + "__").split("_", 4);
    Locale locale = Locale.of(parts[0], parts[1], parts[2]);
    boolean fits = text.equals(locale.toString()) || text.matches("(?i)[a-z]{2,3}(_[a-z]{2})?");
    return fits && !parts[2].startsWith("#") ? locale : null;
  }

  private static Date date(String text) {
    Instant instant = Instant.parse(text);
    return Date.from(instant).toInstant().equals(instant) ? Date.from(instant) : null;
  }

  /** It never looks up a name. The JDK would also read "10.1" as an address. */
  private static InetAddress address(String text) {
    InetAddress address = InetAddress.ofLiteral(text);
    return text.contains(":") || text.equals(address.getHostAddress()) ? address : null;
  }

  private static Scalar ofEnum(Class<?> type) {
    Map<String, Object> constants = new HashMap<>();
    Map<Object, String> names = new HashMap<>();
    Map<String, Object> stored = new HashMap<>();
    for (Object each : type.getEnumConstants()) {
      // Gson writes toString as the key of a map. If two constants have the same, it names none.
      constants.put(each.toString(), constants.containsKey(each.toString()) ? null : each);
      Field field = JavaFields.call(() -> type.getField(((Enum<?>) each).name()));
      List<String> all = JavaFields.namesOf(field);
      names.put(each, all.getFirst());
      if (all.stream().anyMatch(name -> stored.put(name, each) != null)) {
        throw UnfitException.ofType(type, "has two constants of the same name");
      }
    }
    constants.putAll(stored);
    return new Scalar(type, names::get, constants::get);
  }

  String write(Object value) {
    if (!type.isInstance(value)) { // past an unchecked cast
      throw new UnfitException("holds a %s for %s", value.getClass().getName(), type.getName());
    }
    return format.apply(value);
  }

  Object read(String text) {
    Object value = parse.apply(text);
    if (value == null) {
      throw new UnfitException("has a stored value that %s does not have", type.getName());
    }
    return value;
  }
}
