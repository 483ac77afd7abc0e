package dev.balsa.spring;

import static com.fasterxml.jackson.annotation.JsonFormat.Shape.STRING;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import dev.balsa.client.ValueCodec;
import java.lang.reflect.Type;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.SimpleFilterProvider;

/** Makes a codec of a mapper of Jackson 3; see {@link JacksonCodecs}. */
@SuppressWarnings("serial") // its mappers belong to a codec
final class Jackson3Codec {

  private Jackson3Codec() {}

  static <V> ValueCodec<V> of(Object bean, Type type) {
    var detector = ((ObjectMapper) bean).deserializationConfig().getConstructorDetector();
    MapperBuilder<?, ?> own = ((ObjectMapper) bean).rebuild();
    // As in Jackson 2, which reads a final list with a getter, finds geteTag and get_id, and
    // prefers
    // a plain constructor, whose initializers give new fields their defaults.
    own.enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS);
    own.constructorDetector(detector.withAllowImplicitWithDefaultConstructor(false));
    if (own.baseSettings().getAccessorNaming()
            instanceof DefaultAccessorNamingStrategy.Provider naming
        && naming.getClass() == DefaultAccessorNamingStrategy.Provider.class) {
      own.accessorNaming(naming.withFirstCharAcceptance(true, true));
    }
    own.addModule(
        new SimpleModule(Jackson3Codec.class.getName()) {
          @Override
          public void setupModule(SetupContext context) {
            context.insertAnnotationIntrospector(new All());
          }
        });
    own.changeDefaultPropertyInclusion(_ -> JsonInclude.Value.construct(ALWAYS, ALWAYS));
    JsonFormat.Value text = JsonFormat.Value.forShape(STRING);
    for (Class<?> each : JacksonCodecs.ZONED) {
      own.withConfigOverride(each, it -> it.setFormat(text.withOverrides(it.getFormat())));
    }
    ObjectMapper mapper =
        own.enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL)
            .disable(EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            .addHandler(new OtherSpelling())
            .build();
    ObjectWriter writer =
        mapper
            .writer(new SimpleFilterProvider().setFailOnUnknownId(false))
            .forType(type instanceof Class ? null : mapper.constructType(type));
    ObjectReader reader = mapper.readerFor(mapper.constructType(type));
    String format = mapper.tokenStreamFactory().getFormatName();
    return JacksonCodecs.of(
        format, writer::writeValueAsBytes, reader::readValue, reader::readValue);
  }

  /** What is left out of an HTTP response is still stored. */
  private static final class All extends NopAnnotationIntrospector {
    @Override
    public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated it) {
      return JsonInclude.Value.construct(ALWAYS, ALWAYS);
    }
  }

  /** See {@link JacksonCodecs#constant}. */
  private static final class OtherSpelling extends DeserializationProblemHandler {
    @Override
    public Object handleWeirdStringValue(
        DeserializationContext context, Class<?> type, String text, String problem) {
      return JacksonCodecs.constant(type, text).orElse(NOT_HANDLED);
    }

    @Override
    public Object handleWeirdKey(
        DeserializationContext context, Class<?> type, String text, String problem) {
      return handleWeirdStringValue(context, type, text, problem);
    }
  }
}
