package dev.balsa.spring;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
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
 * <p>The checks and updates are those of {@link ValueCodec#ofJson}. So a write fails and names the
 * field if the mapper would hide, mask or round it, or would read a subclass back as another class.
 *
 * <p>{@code JsonFilter} and {@code JsonInclude} leave nothing out of the store, so setters must
 * take the nulls that their getters return. A {@code ZonedDateTime} or {@code OffsetDateTime} keeps
 * its zone.
 *
 * <p>An application needs Jackson only if it calls a method of this bean.
 */
public final class JsonMaps {

  private final ApplicationContext context;

  /** One for each type, so that maps of the same type may lie inside each other. */
  private final Map<Type, ValueCodec<?>> codecs = new ConcurrentHashMap<>();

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
    return codecOf(type);
  }

  /** Like {@link #codec(Class)}, for a generic type. */
  public <V> ValueCodec<V> codec(ParameterizedTypeReference<V> type) {
    return codecOf(type.getType());
  }

  @SuppressWarnings("unchecked") // the key is the type of the values
  private <V> ValueCodec<V> codecOf(Type type) {
    if (!codecs.containsKey(
        type)) { // not inside the map's lock, because it may create the mapper's bean
      codecs.putIfAbsent(type, JacksonCodecs.of(context, type));
    }
    return (ValueCodec<V>) codecs.get(type);
  }

  private <V> SharedMap<V> map(String prefix, ValueCodec<V> codec) {
    return context.getBean(BalsaClient.class).kv().map(prefix, codec);
  }
}
