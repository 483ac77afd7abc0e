package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ParameterizedTypeReference;

/**
 * Creates maps whose values are JSON, written and read by the application's own Jackson mapper.
 * Every application has this bean. Thread-safe.
 *
 * <pre>{@code
 * @Bean
 * SharedMap<Item> items(JsonMaps maps) {
 *   return maps.of("items/", Item.class);
 * }
 * }</pre>
 *
 * <p>The mapper is the application's only or primary one. If there are mappers of both Jackson 2
 * and 3, Spring Boot 3 takes Jackson 2. Spring Boot 4 takes Jackson 3, unless {@code
 * spring.http.converters.preferred-json-mapper} is {@code jackson2}. If that leaves no mapper or
 * several, each method throws an {@link IllegalStateException} that says so.
 *
 * <p>Whatever the mapper's settings, an enum is read by its name and by its {@code toString}, and
 * an unknown constant makes a record unreadable. So the records of Spring Boot 3 and 4 read alike.
 *
 * <p>Updates keep the fields that the class does not know; see {@link ValueCodec#ofJson}. If the
 * mapper would lose a field of the class that is not {@code transient}, each method throws an
 * {@link IllegalArgumentException} that names it. So does the write of a subclass that would not
 * read back whole.
 *
 * <p>A field must be named like its getter, and be read under the name that is written. A subclass
 * needs {@code JsonTypeInfo} to read back as that class. A field of the type {@code Object} reads
 * back as plain maps, lists, strings and numbers, and a collection class of your own keeps only its
 * elements.
 *
 * <p>Settings that leave values out of your HTTP responses do not leave them out of the store.
 * {@code JsonFilter} is ignored. {@code JsonInclude} leaves out only a null that would read back as
 * null; but if your setters refuse the values that it would leave out, it applies in full.
 *
 * <p>A primitive field that an older record lacks reads as 0 or false. A {@code ZonedDateTime} or
 * {@code OffsetDateTime} keeps its zone, unless you have chosen a pattern for the times of that
 * class.
 *
 * <p>An application needs Jackson only if it calls a method of this bean.
 */
public final class JsonMaps {

  private final ApplicationContext context;

  /** Creates an instance that looks up the mapper and the client only when it is used. */
  public JsonMaps(ApplicationContext context) {
    this.context = context;
  }

  /** Returns the map of the keys with a prefix, on the application's only or primary client. */
  public <V> SharedMap<V> of(String prefix, Class<V> type) {
    return map(prefix, codec(type));
  }

  /** Like {@link #of(String, Class)}, for a generic type such as {@code List<Item>}. */
  public <V> SharedMap<V> of(String prefix, ParameterizedTypeReference<V> type) {
    return map(prefix, codec(type));
  }

  /** Returns the codec alone, for a map on another client. */
  public <V> ValueCodec<V> codec(Class<V> type) {
    return JacksonCodecs.of(context, type);
  }

  /** Like {@link #codec(Class)}, for a generic type. */
  public <V> ValueCodec<V> codec(ParameterizedTypeReference<V> type) {
    return JacksonCodecs.of(context, type.getType());
  }

  private <V> SharedMap<V> map(String prefix, ValueCodec<V> codec) {
    return context.getBean(BalsaClient.class).kv().map(prefix, codec);
  }
}
