package dev.balsa.client.json;

import com.google.gson.JsonParser;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import com.google.gson.stream.JsonWriter;
import dev.balsa.client.json.RecordFormat.UnfitException;
import java.io.IOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Currency;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;

/** Writes a value as one number, boolean or string, which also serves as the key of a map. */
final class ScalarAdapter extends TypeAdapter<Object> {

  /** Parsers limit the length of a number, so a longer one is a string. */
  private static final int MAX_DIGITS = 1_000;

  /** Unlike {@code toString}, it writes the sign that a year of five digits needs. */
  private static final DateTimeFormatter YEAR_MONTH =
      DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT);

  private final Class<?> type;
  private final Function<Object, String> format;
  private final Function<String, ?> parse;
  private final boolean quoted;

  private ScalarAdapter(Class<?> type, Function<Object, String> format, Function<String, ?> parse) {
    this.type = type;
    this.format = format;
    this.parse = parse;
    quoted = !Number.class.isAssignableFrom(type) && type != Boolean.class;
  }

  /** Returns null if the type is not a scalar. */
  static ScalarAdapter of(Class<?> declared) {
    Class<?> type = MethodType.methodType(declared).wrap().returnType();
    if (type.isEnum()) {
      return ofEnum(type);
    } else if (type == YearMonth.class) {
      return new ScalarAdapter(type, it -> YEAR_MONTH.format((YearMonth) it), YearMonth::parse);
    } else if (type == Locale.class) {
      return new ScalarAdapter(type, ScalarAdapter::formatLocale, ScalarAdapter::parseLocale);
    }
    Function<String, ?> parse = Adapters.isOfJdk(type) ? parserOf(type) : null;
    return parse == null ? null : new ScalarAdapter(type, Object::toString, parse);
  }

  private static Function<String, ?> parserOf(Class<?> type) {
    Map<Class<?>, Function<String, ?>> parsers = new HashMap<>();
    parsers.put(String.class, text -> text);
    parsers.put(Character.class, text -> text.length() == 1 ? text.charAt(0) : null);
    parsers.put(Boolean.class, Map.of("true", true, "false", false)::get);
    parsers.put(Byte.class, text -> new BigDecimal(text).byteValueExact());
    parsers.put(Short.class, text -> new BigDecimal(text).shortValueExact());
    parsers.put(Integer.class, text -> new BigDecimal(text).intValueExact());
    parsers.put(Long.class, text -> new BigDecimal(text).longValueExact());
    parsers.put(Float.class, Float::valueOf);
    parsers.put(Double.class, Double::valueOf);
    parsers.put(BigInteger.class, BigInteger::new);
    parsers.put(BigDecimal.class, BigDecimal::new);
    parsers.put(UUID.class, UUID::fromString);
    parsers.put(URI.class, URI::create);
    parsers.put(Currency.class, Currency::getInstance);
    parsers.put(Duration.class, Duration::parse);
    parsers.put(Instant.class, Instant::parse);
    parsers.put(LocalDate.class, LocalDate::parse);
    parsers.put(LocalDateTime.class, LocalDateTime::parse);
    parsers.put(LocalTime.class, LocalTime::parse);
    parsers.put(MonthDay.class, MonthDay::parse);
    parsers.put(OffsetDateTime.class, OffsetDateTime::parse);
    parsers.put(OffsetTime.class, OffsetTime::parse);
    parsers.put(Period.class, Period::parse);
    parsers.put(Year.class, text -> Year.of(Integer.parseInt(text)));
    parsers.put(ZonedDateTime.class, ZonedDateTime::parse);
    parsers.put(ZoneId.class, ZoneId::of);
    parsers.put(ZoneOffset.class, ZoneOffset::of);
    return parsers.get(type);
  }

  private static String formatLocale(Object locale) {
    if (!locale.equals(parseLocale(locale.toString()))) {
      throw new UnfitException("has a locale with a script or extension; store its language tag");
    }
    return locale.toString();
  }

  private static Locale parseLocale(String text) {
    String[] parts = (text + "__").split("_", 4);
    return Locale.of(parts[0], parts[1], parts[2]);
  }

  private static ScalarAdapter ofEnum(Class<?> type) {
    Map<String, Object> byJavaName = new HashMap<>();
    Map<String, Object> constants = new HashMap<>();
    for (Object each : type.getEnumConstants()) {
      byJavaName.put(((Enum<?>) each).name(), each);
      // Gson writes toString as the key of a map. If two constants have the same, it names none.
      constants.put(each.toString(), constants.containsKey(each.toString()) ? null : each);
    }
    Map<Object, String> names = new HashMap<>();
    Map<String, Object> stored = new HashMap<>();
    for (Field field : type.getFields()) {
      if (field.isEnumConstant()) {
        List<String> all = JavaFields.namesOf(field);
        Object constant = byJavaName.get(field.getName());
        names.put(constant, all.getFirst());
        if (all.stream().anyMatch(name -> stored.put(name, constant) != null)) {
          throw Adapters.refusal(type, "has two constants of the same name");
        }
      }
    }
    constants.putAll(stored);
    return new ScalarAdapter(type, names::get, constants::get);
  }

  String format(Object value) {
    if (!type.isInstance(value)) { // past an unchecked cast
      throw new UnfitException("holds a " + value.getClass().getName() + " for " + type.getName());
    }
    return format.apply(value);
  }

  @Override
  public void write(JsonWriter out, Object value) throws IOException {
    String text = value == null ? null : format(value);
    // JSON has no literals for NaN and the infinities.
    if (text == null
        || quoted
        || text.length() > MAX_DIGITS
        || text.equals("NaN")
        || text.endsWith("Infinity")) {
      out.value(text);
    } else {
      out.jsonValue(text);
    }
  }

  @Override
  public Object read(JsonReader in) throws IOException {
    JsonToken next = in.peek();
    if (next == JsonToken.NULL) {
      in.nextNull();
      return null;
    } else if (next == JsonToken.BEGIN_OBJECT && type.getPackageName().equals("java.time")) {
      return GsonTimes.read(type, JsonParser.parseReader(in));
    }
    return parse(next == JsonToken.BOOLEAN ? String.valueOf(in.nextBoolean()) : in.nextString());
  }

  Object parse(String text) {
    Object value = parse.apply(text);
    if (value == null) {
      throw new UnfitException("has a stored value that " + type.getName() + " does not have");
    }
    return value;
  }
}
