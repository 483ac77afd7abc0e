package dev.balsa.spring;

import static com.fasterxml.jackson.annotation.JsonFormat.Shape.STRING;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.ALWAYS;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.ser.impl.SimpleFilterProvider;
import dev.balsa.client.ValueCodec;
import java.lang.reflect.Type;

/** Makes a codec of a mapper of Jackson 2; see {@link JacksonCodecs}. */
@SuppressWarnings("serial") // its mappers belong to a codec
final class Jackson2Codec {

  private Jackson2Codec() {}

  static <V> ValueCodec<V> of(Object bean, Type type) {
    ObjectMapper mapper = new ObjectMapper((ObjectMapper) bean) {}; // copy() refuses a subclass
    mapper.setConfig(mapper.getSerializationConfig().withInsertedAnnotationIntrospector(new All()));
    mapper.setDefaultPropertyInclusion(JsonInclude.Value.construct(ALWAYS, ALWAYS));
    for (var each : JacksonCodecs.ZONED.stream().map(mapper::configOverride).toList()) {
      each.setFormat(JsonFormat.Value.forShape(STRING).withOverrides(each.getFormat()));
    }
    ObjectWriter writer =
        mapper
            .writer(new SimpleFilterProvider().setFailOnUnknownId(false))
            .forType(type instanceof Class ? null : mapper.constructType(type))
            .with(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .without(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE);
    ObjectReader reader =
        mapper
            .readerFor(mapper.constructType(type))
            .withoutFeatures(
                DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            .withHandler(new OtherSpelling());
    String format = mapper.getFactory().getFormatName();
    return JacksonCodecs.of(
        format, writer::writeValueAsBytes, reader::readValue, reader::readValue);
  }

  /** What is left out of an HTTP response is still stored. */
  private static final class All extends NopAnnotationIntrospector {
    @Override
    public JsonInclude.Value findPropertyInclusion(Annotated it) {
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
