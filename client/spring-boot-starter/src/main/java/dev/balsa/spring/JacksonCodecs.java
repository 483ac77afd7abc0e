package dev.balsa.spring;

import dev.balsa.client.ValueCodec;
import dev.balsa.client.ValueCodec.Converter;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.boot.SpringBootVersion;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Finds the application's Jackson mapper, and makes a codec of it. Only {@link Jackson2Codec} and
 * {@link Jackson3Codec} refer to Jackson's types, because an application may lack either version.
 *
 * <p>A generic type is passed to the writer, because erasure would drop the type IDs of its
 * elements. A plain class is not, because the writer would then drop the fields of a subclass.
 */
final class JacksonCodecs {

  private static final String JACKSON_2 = "com.fasterxml.jackson.databind.ObjectMapper";
  private static final String JACKSON_3 = "tools.jackson.databind.ObjectMapper";

  /** Tried first, because Spring Boot 4's mappers for XML and CBOR are ObjectMappers, too. */
  private static final String JACKSON_3_JSON = "tools.jackson.databind.json.JsonMapper";

  /** These are stored as text, because a number has no zone. */
  static final List<Class<?>> ZONED = List.of(ZonedDateTime.class, OffsetDateTime.class);

  private JacksonCodecs() {}

  static <V> ValueCodec<V> of(ApplicationContext context, Type type) {
    List<String> mapperClasses =
        prefersJackson2(context)
            ? List.of(JACKSON_2, JACKSON_3_JSON, JACKSON_3)
            : List.of(JACKSON_3_JSON, JACKSON_3, JACKSON_2);
    for (String name : mapperClasses) {
      Optional<?> mapper = mapper(context, name);
      if (mapper.isPresent()) {
        return name.equals(JACKSON_2)
            ? Jackson2Codec.of(mapper.get(), type)
            : Jackson3Codec.of(mapper.get(), type);
      }
    }
    throw new IllegalStateException(
        "JsonMaps needs a Jackson mapper, but the application has no ObjectMapper bean. Add"
            + " spring-boot-starter-json (Spring Boot 3) or spring-boot-starter-jackson (Spring"
            + " Boot 4), or define such a bean. In a test slice, add @AutoConfigureJson.");
  }

  /** Only as bytes does Jackson escape half of a surrogate pair. */
  static <V> ValueCodec<V> of(
      String format,
      Converter<V, byte[]> write,
      Converter<byte[], V> read,
      Converter<String, V> parse) {
    return "JSON".equals(format)
        ? ValueCodec.ofJson(it -> new String(write.convert(it), StandardCharsets.UTF_8), parse)
        : ValueCodec.ofBytes(write, read);
  }

  /**
   * Returns the only constant of an enum with this name or {@code toString}. Jackson 2 writes the
   * first by default and Jackson 3 the second, and neither reads the other.
   */
  static Optional<Object> constant(Class<?> type, String text) {
    List<Object> found =
        Arrays.stream(type.isEnum() ? type.getEnumConstants() : new Object[0])
            .filter(it -> ((Enum<?>) it).name().equals(text) || text.equals(it.toString()))
            .toList();
    return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
  }

  private static boolean prefersJackson2(ApplicationContext context) {
    String preferred =
        context.getEnvironment().getProperty("spring.http.converters.preferred-json-mapper");
    return SpringBootVersion.getVersion().startsWith("3.")
        || "jackson2".equalsIgnoreCase(preferred);
  }

  private static Optional<?> mapper(ApplicationContext context, String className) {
    ClassLoader loader = context.getClassLoader();
    if (!ClassUtils.isPresent(className, loader)) {
      return Optional.empty();
    }
    try {
      Class<?> mapperClass = ClassUtils.resolveClassName(className, loader);
      return Optional.ofNullable(context.getBeanProvider(mapperClass).getIfAvailable());
    } catch (NoUniqueBeanDefinitionException several) {
      throw new IllegalStateException(
          "JsonMaps cannot choose among the Jackson mappers "
              + several.getBeanNamesFound()
              + ". Mark one as @Primary, or pass your own ValueCodec to client.kv().map.",
          several);
    }
  }
}
