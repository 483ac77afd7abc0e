package dev.balsa.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.deser.AbstractDeserializer;
import com.fasterxml.jackson.databind.deser.BeanDeserializer;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.std.ReferenceTypeSerializer;
import dev.balsa.client.ValueCodec;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Makes a codec of a mapper of Jackson 2; see {@link JacksonCodecs}. */
final class Jackson2Codec {

  private final ObjectMapper mapper;
  private final StoredType stored = new StoredType();
  private final JavaType root;

  private Jackson2Codec(ObjectMapper mapper, Type type) {
    this.mapper = mapper;
    root = mapper.constructType(type);
  }

  static <V> ValueCodec<V> of(Object bean, Type type) {
    try {
      return new Jackson2Codec((ObjectMapper) bean, type).codec(type instanceof Class);
    } catch (JsonMappingException e) {
      throw new IllegalArgumentException("the application's mapper cannot write " + type, e);
    }
  }

  private <V> ValueCodec<V> codec(boolean plainClass) throws JsonMappingException {
    check(stored, root, null, null);
    ObjectWriter whole = Jackson2Writer.of(mapper, stored, this::admit);
    ObjectReader zoneReader =
        mapper.reader().without(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    boolean zones =
        stored.keepsZones(
            time ->
                zoneReader
                    .forType(ZonedDateTime.class)
                    .readValue(withZones(whole).writeValueAsBytes(time)));
    JavaType written = plainClass ? null : root;
    ObjectWriter writer = (zones ? withZones(whole) : whole).forType(written);
    ObjectWriter sparse = (zones ? withZones(mapper.writer()) : mapper.writer()).forType(written);
    // A primitive field that an older record lacks counts as null.
    ObjectReader reader =
        (zones ? zoneReader : mapper.reader())
            .forType(root)
            .withoutFeatures(
                DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            .withHandler(new OtherSpelling());
    return stored.codec(
        mapper.getFactory().getFormatName(),
        value -> {
          admit(value.getClass(), null); // a writer for a type may not look at the value's class
          return writer.writeValueAsBytes(value);
        },
        sparse::writeValueAsBytes,
        reader::readValue,
        reader::readValue);
  }

  /** See {@link StoredType#constant}. */
  private static final class OtherSpelling extends DeserializationProblemHandler {
    @Override
    public Object handleWeirdStringValue(
        DeserializationContext context, Class<?> type, String text, String problem) {
      return StoredType.constant(type, text).orElse(NOT_HANDLED);
    }

    @Override
    public Object handleWeirdKey(
        DeserializationContext context, Class<?> type, String text, String problem) {
      return handleWeirdStringValue(context, type, text, problem);
    }
  }

  private static ObjectWriter withZones(ObjectWriter writer) {
    return writer
        .with(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
        .without(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
        .without(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
  }

  private void admit(Class<?> actual, BeanProperty place) {
    JavaType declared = innermost(place == null ? root : place.getType());
    stored.admit(
        actual,
        declared.getRawClass(),
        memberOf(place),
        found -> {
          check(
              found,
              mapper.getTypeFactory().constructSpecializedType(declared, actual),
              place,
              null);
          if (place != null
              && (place.getAnnotation(JsonTypeInfo.class) != null
                  || place.getAnnotation(JsonDeserialize.class) != null)) {
            return actual;
          }
          var reader =
              ((DefaultDeserializationContext) mapper.getDeserializationContext())
                  .createDummyInstance(mapper.getDeserializationConfig())
                  .findRootValueDeserializer(declared);
          return reader instanceof BeanDeserializer || reader instanceof AbstractDeserializer
              ? reader.handledType()
              : actual;
        });
  }

  private static JavaType innermost(JavaType type) {
    return type.getContentType() == null ? type : innermost(type.getContentType());
  }

  private static Member memberOf(BeanProperty place) {
    return place == null || place.getMember() == null ? null : place.getMember().getMember();
  }

  /**
   * Checks a type and those within it. A serializer of the application's own is trusted.
   *
   * @param place the property that holds the value; null for the record itself
   * @param chosen null if the serializer follows from the type
   */
  private void check(StoredType found, JavaType type, BeanProperty place, JsonSerializer<?> chosen)
      throws JsonMappingException {
    if (type == null || !found.visit(type, memberOf(place))) {
      return;
    }
    Class<?> raw = type.getRawClass();
    var config = mapper.getSerializationConfig();
    found.note(
        raw,
        (place == null
                ? config.getDefaultPropertyFormat(raw)
                : place.findPropertyFormat(config, raw))
            .hasPattern());
    JsonSerializer<?> serializer =
        chosen != null && !chosen.isUnwrappingSerializer() // whose names may have a prefix
            ? chosen
            : mapper.getSerializerProviderInstance().findPrimaryPropertySerializer(type, place);
    if (serializer instanceof ContainerSerializer<?> container) {
      check(found, container.getContentType(), place, container.getContentSerializer());
    } else if (serializer instanceof ReferenceTypeSerializer) {
      check(found, type.getContentType(), place, null);
    } else if (Jackson2Writer.isForBean(serializer)) {
      BeanDescription bean = mapper.getDeserializationConfig().introspect(type);
      if (!type.isAbstract()) {
        checkProperties(found, raw, builderOr(bean), serializer);
      }
      List<NamedType> subtypes =
          new ArrayList<>(
              config
                  .getSubtypeResolver()
                  .collectAndResolveSubtypesByClass(config, bean.getClassInfo()));
      if (raw.isSealed()) { // Jackson 3 finds these by itself
        Arrays.stream(raw.getPermittedSubclasses()).map(NamedType::new).forEach(subtypes::add);
      }
      for (NamedType subtype : subtypes) {
        check(found, specialized(type, subtype.getType()), place, null);
      }
    }
  }

  /** Returns null for a class that no value of this type can have. */
  private JavaType specialized(JavaType type, Class<?> subclass) {
    try {
      return mapper.getTypeFactory().constructSpecializedType(type, subclass);
    } catch (IllegalArgumentException doesNotFit) {
      return null;
    }
  }

  /** Returns the class whose properties the mapper reads. */
  private BeanDescription builderOr(BeanDescription bean) {
    Class<?> builder = bean.findPOJOBuilder();
    return builder == null
        ? bean
        : mapper
            .getDeserializationConfig()
            .introspectForBuilder(mapper.constructType(builder), bean);
  }

  private void checkProperties(
      StoredType found, Class<?> type, BeanDescription bean, JsonSerializer<?> serializer)
      throws JsonMappingException {
    var config = mapper.getDeserializationConfig();
    StoredBean fields =
        new StoredBean(config.isEnabled(MapperFeature.ACCEPT_CASE_INSENSITIVE_PROPERTIES));
    List<BeanPropertyDefinition> properties = bean.findProperties();
    var ignorals = config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo());
    for (BeanPropertyDefinition each : properties) {
      boolean filled =
          config.isEnabled(MapperFeature.USE_GETTERS_AS_SETTERS)
              && each.hasGetter()
              && each.getGetter().getType().isContainerType();
      if ((each.hasField() || each.hasSetter() || each.hasConstructorParameter() || filled)
          && !bean.getIgnoredPropertyNames().contains(each.getName())
          && (ignorals == null
              || !ignorals.findIgnoredForDeserialization().contains(each.getName()))) {
        var member = each.getPrimaryMember();
        fields.reads(
            StoredBean.nameOf(each.getName(), member.getAnnotation(JsonUnwrapped.class)),
            member.getAnnotation(JsonAlias.class));
      }
    }
    for (var written = serializer.properties(); written.hasNext(); ) {
      if (written.next() instanceof BeanPropertyWriter property
          && fields.writes(
              StoredBean.nameOf(property.getName(), property.getAnnotation(JsonUnwrapped.class)),
              memberOf(property))) {
        check(found, property.getType(), property, property.getSerializer());
      }
    }
    List<BeanPropertyDefinition> parents = bean.findBackReferences();
    if (parents != null) {
      parents.forEach(each -> fields.restores(each.getInternalName()));
    }
    fields.requireAllFields(type, bean.findAnySetterAccessor() != null);
  }
}
