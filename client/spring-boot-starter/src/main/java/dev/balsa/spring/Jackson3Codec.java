package dev.balsa.spring;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.balsa.client.ValueCodec;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.time.ZonedDateTime;
import java.util.List;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.cfg.MapperBuilder;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.bean.BeanDeserializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.std.ReferenceTypeSerializer;
import tools.jackson.databind.ser.std.StdContainerSerializer;

/** Makes a codec of a mapper of Jackson 3; see {@link JacksonCodecs}. */
final class Jackson3Codec {

  private final ObjectMapper mapper;
  private final StoredType stored = new StoredType();
  private final JavaType root;

  private Jackson3Codec(ObjectMapper mapper, Type type) {
    this.mapper = mapper;
    root = mapper.constructType(type);
  }

  static <V> ValueCodec<V> of(Object bean, Type type) {
    MapperBuilder<?, ?> own = ((ObjectMapper) bean).rebuild();
    // As in Jackson 2, which reads a final list with a getter, and finds geteTag and get_id.
    own.enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS);
    if (own.baseSettings().getAccessorNaming()
            instanceof DefaultAccessorNamingStrategy.Provider naming
        && naming.getClass() == DefaultAccessorNamingStrategy.Provider.class) {
      own.accessorNaming(naming.withFirstCharAcceptance(true, true));
    }
    ObjectMapper mapper =
        own.disable(
                EnumFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL,
                EnumFeature.READ_UNKNOWN_ENUM_VALUES_USING_DEFAULT_VALUE)
            .addHandler(new OtherSpelling())
            .build();
    return new Jackson3Codec(mapper, type).codec(type instanceof Class);
  }

  private <V> ValueCodec<V> codec(boolean plainClass) {
    check(stored, root, null, null);
    ObjectWriter whole = Jackson3Writer.of(mapper, stored, this::admit);
    ObjectReader zoneReader =
        mapper.reader().without(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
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
            .without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
    return stored.codec(
        mapper.tokenStreamFactory().getFormatName(),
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
        .with(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
        .without(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
        .without(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS);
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
          var reader = mapper._deserializationContext().findRootValueDeserializer(declared);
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
  private void check(
      StoredType found, JavaType type, BeanProperty place, ValueSerializer<?> chosen) {
    if (type == null || !found.visit(type, memberOf(place))) {
      return;
    }
    Class<?> raw = type.getRawClass();
    var config = mapper.serializationConfig();
    found.note(
        raw,
        (place == null
                ? config.getDefaultPropertyFormat(raw)
                : place.findPropertyFormat(config, raw))
            .hasPattern());
    ValueSerializer<?> serializer =
        chosen != null && !chosen.isUnwrappingSerializer() // whose names may have a prefix
            ? chosen
            : mapper._serializationContext().findPrimaryPropertySerializer(type, place);
    if (serializer instanceof StdContainerSerializer<?> container) {
      check(found, container.getContentType(), place, container.getContentSerializer());
    } else if (serializer instanceof ReferenceTypeSerializer) {
      check(found, type.getContentType(), place, null);
    } else if (Jackson3Writer.isForBean(serializer)) {
      BeanDescription bean = mapper._deserializationContext().introspectBeanDescription(type);
      if (!type.isAbstract()) {
        checkProperties(found, raw, builderOr(bean), serializer);
      }
      for (NamedType subtype :
          config
              .getSubtypeResolver()
              .collectAndResolveSubtypesByClass(config, bean.getClassInfo())) {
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
    var config = mapper.deserializationConfig();
    Class<?> builder =
        config.getAnnotationIntrospector().findPOJOBuilder(config, bean.getClassInfo());
    return builder == null
        ? bean
        : mapper
            ._deserializationContext()
            .introspectBeanDescriptionForBuilder(mapper.constructType(builder), bean);
  }

  private void checkProperties(
      StoredType found, Class<?> type, BeanDescription bean, ValueSerializer<?> serializer) {
    var config = mapper.deserializationConfig();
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
