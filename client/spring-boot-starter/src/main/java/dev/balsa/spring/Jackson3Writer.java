package dev.balsa.spring;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import java.util.function.BiConsumer;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.std.NullSerializer;
import tools.jackson.databind.ser.std.SimpleFilterProvider;
import tools.jackson.databind.ser.std.StdSerializer;
import tools.jackson.databind.ser.std.ToEmptyObjectSerializer;

/** Like {@link Jackson2Writer}, for Jackson 3. */
@SuppressWarnings("serial") // it belongs to a codec
final class Jackson3Writer extends ValueSerializerModifier {

  private final StoredType stored;
  private final BiConsumer<Class<?>, BeanProperty> admit;

  private Jackson3Writer(StoredType stored, BiConsumer<Class<?>, BeanProperty> admit) {
    this.stored = stored;
    this.admit = admit;
  }

  static ObjectWriter of(
      ObjectMapper mapper, StoredType stored, BiConsumer<Class<?>, BeanProperty> admit) {
    SerializationConfig own = mapper.serializationConfig();
    var inclusions =
        new NopAnnotationIntrospector() {
          @Override
          public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated it) {
            return stored.omittingOnlyNulls(
                own.getDefaultInclusion(it.getRawType(), it.getRawType(), JsonInclude.Value.empty())
                    .withOverrides(own.getAnnotationIntrospector().findPropertyInclusion(own, it)));
          }
        };
    var module =
        new SimpleModule(Jackson3Writer.class.getName()) {
          @Override
          public void setupModule(SetupContext context) {
            context.insertAnnotationIntrospector(inclusions);
          }
        };
    // The modifier that is added last runs first. The application's expect Jackson's serializers.
    return mapper
        .rebuild()
        .removeAllModules()
        .addModule(
            new SimpleModule(Jackson3Writer.class.getName() + ".modifier")
                .setSerializerModifier(new Jackson3Writer(stored, admit)))
        .addModules(mapper.registeredModules())
        .addModule(module)
        .changeDefaultPropertyInclusion(stored::omittingOnlyNulls)
        .build()
        .writer(new SimpleFilterProvider().setFailOnUnknownId(false));
  }

  static boolean isForBean(ValueSerializer<?> serializer) {
    return serializer instanceof BeanSerializerBase
        || serializer instanceof ToEmptyObjectSerializer;
  }

  @Override
  public List<BeanPropertyWriter> changeProperties(
      SerializationConfig config,
      BeanDescription.Supplier bean,
      List<BeanPropertyWriter> properties) {
    for (BeanPropertyWriter each : properties) {
      if (each.willSuppressNulls() && !each.hasNullSerializer()) {
        each.fixAccess(config);
        if (stored.writesNull(
            bean.getBeanClass(), () -> bean.get().instantiateBean(true), each::get)) {
          each.assignNullSerializer(NullSerializer.instance);
        }
      }
    }
    return properties;
  }

  @Override
  public ValueSerializer<?> modifySerializer(
      SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
    if (!isForBean(serializer)) {
      return serializer;
    }
    return new StdSerializer<Object>(bean.getType()) {
      @Override
      public void resolve(SerializationContext context) {
        serializer.resolve(context);
      }

      @Override
      public ValueSerializer<?> createContextual(SerializationContext context, BeanProperty place) {
        admit.accept(bean.getBeanClass(), place);
        return serializer.createContextual(context, place);
      }

      // For a serializer of the application that has looked this one up without a place.
      @Override
      public void serialize(Object value, JsonGenerator out, SerializationContext context) {
        context.handleSecondaryContextualization(serializer, null).serialize(value, out, context);
      }
    };
  }
}
