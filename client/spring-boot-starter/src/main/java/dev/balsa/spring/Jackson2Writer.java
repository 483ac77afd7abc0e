package dev.balsa.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.ser.BasicSerializerFactory;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.SerializerFactory;
import com.fasterxml.jackson.databind.ser.impl.SimpleFilterProvider;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.ser.std.ToEmptyObjectSerializer;
import com.fasterxml.jackson.databind.util.Converter;
import com.fasterxml.jackson.databind.util.StdConverter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.BiConsumer;

/** Makes a copy of a mapper of Jackson 2 omit nothing that a value needs to read back. */
@SuppressWarnings("serial") // it belongs to a codec
final class Jackson2Writer extends BeanSerializerModifier {

  private static final Converter<Object, Object> IDENTITY =
      new StdConverter<>() {
        @Override
        public Object convert(Object value) {
          return value;
        }
      };

  private final StoredType stored;
  private final BiConsumer<Class<?>, BeanProperty> admit;

  private Jackson2Writer(StoredType stored, BiConsumer<Class<?>, BeanProperty> admit) {
    this.stored = stored;
    this.admit = admit;
  }

  /**
   * @param admit gets each class of bean with its place, before one is first written there
   */
  static ObjectWriter of(
      ObjectMapper mapper, StoredType stored, BiConsumer<Class<?>, BeanProperty> admit) {
    SerializationConfig own = mapper.getSerializationConfig();
    var inclusions =
        new NopAnnotationIntrospector() {
          @Override
          public JsonInclude.Value findPropertyInclusion(Annotated it) {
            return stored.omittingOnlyNulls(
                own.getDefaultInclusion(it.getRawType(), it.getRawType(), JsonInclude.Value.empty())
                    .withOverrides(own.getAnnotationIntrospector().findPropertyInclusion(it)));
          }
        };
    // The modifier that is added last runs first. The application's expect Jackson's serializers.
    SerializerFactory factory =
        mapper.getSerializerFactory().withSerializerModifier(new Jackson2Writer(stored, admit));
    if (mapper.getSerializerFactory() instanceof BasicSerializerFactory original) {
      Deque<BeanSerializerModifier> modifiers = new ArrayDeque<>();
      original.getFactoryConfig().serializerModifiers().forEach(modifiers::push);
      for (BeanSerializerModifier each : modifiers) {
        factory = factory.withSerializerModifier(each);
      }
    }
    ObjectMapper copy = new ObjectMapper(mapper) {}; // copy() refuses the application's subclass
    return copy.setConfig(
            copy.getSerializationConfig().withInsertedAnnotationIntrospector(inclusions))
        .setDefaultPropertyInclusion(stored.omittingOnlyNulls(own.getDefaultPropertyInclusion()))
        .setSerializerFactory(factory)
        .writer(new SimpleFilterProvider().setFailOnUnknownId(false));
  }

  static boolean isForBean(JsonSerializer<?> serializer) {
    return serializer instanceof BeanSerializerBase
        || serializer instanceof ToEmptyObjectSerializer;
  }

  @Override
  public List<BeanPropertyWriter> changeProperties(
      SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> properties) {
    for (BeanPropertyWriter each : properties) {
      if (each.willSuppressNulls() && !each.hasNullSerializer()) {
        each.fixAccess(config);
        if (stored.writesNull(bean.getBeanClass(), () -> bean.instantiateBean(true), each::get)) {
          each.assignNullSerializer(NullSerializer.instance);
        }
      }
    }
    return properties;
  }

  @Override
  public JsonSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
    if (!isForBean(serializer)) {
      return serializer;
    }
    // It gives way to the real serializer once it has seen the place, so later writes cost nothing.
    return new StdDelegatingSerializer(IDENTITY, bean.getType(), serializer) {
      @Override
      public JsonSerializer<?> createContextual(SerializerProvider context, BeanProperty place)
          throws JsonMappingException {
        admit.accept(bean.getBeanClass(), place);
        return context.handleSecondaryContextualization(serializer, place);
      }
    };
  }
}
