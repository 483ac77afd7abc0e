package dev.balsa.spring;

import dev.balsa.client.ValueCodec;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.std.ReferenceTypeSerializer;
import tools.jackson.databind.ser.std.StdContainerSerializer;
import tools.jackson.databind.ser.std.ToEmptyObjectSerializer;

/** Makes a codec of a mapper of Jackson 3; see {@link JacksonCodecs}. */
final class Jackson3Codec {

  private final ObjectMapper mapper;
  private final SerializationContext serializers;
  private final StoredFields fields = new StoredFields();

  private Jackson3Codec(ObjectMapper mapper) {
    this.mapper = mapper;
    serializers = mapper._serializationContext();
  }

  static <V> ValueCodec<V> of(Object bean, Type type) {
    // As in Jackson 2. Otherwise a final list with a getter is written, but not read.
    ObjectMapper mapper =
        ((ObjectMapper) bean)
            .rebuild()
            .enable(MapperFeature.ALLOW_FINAL_FIELDS_AS_MUTATORS)
            .build();
    return new Jackson3Codec(mapper).codec(type);
  }

  private <V> ValueCodec<V> codec(Type type) {
    JavaType resolved = mapper.constructType(type);
    check(resolved, null, null);
    ObjectWriter zoneWriter =
        mapper
            .writer()
            .with(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .without(DateTimeFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .without(DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS);
    ObjectReader zoneReader =
        mapper.reader().without(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
    boolean zones =
        fields.keepsZones(
            () ->
                zoneReader
                    .forType(ZonedDateTime.class)
                    .readValue(zoneWriter.writeValueAsBytes(StoredFields.SAMPLE_TIME)));
    ObjectWriter untyped = zones ? zoneWriter : mapper.writer();
    ObjectWriter writer = type instanceof Class ? untyped : untyped.forType(resolved);
    // A primitive field that an older record lacks counts as null.
    ObjectReader reader =
        (zones ? zoneReader : mapper.reader())
            .forType(resolved)
            .without(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
    if (!"JSON".equals(mapper.tokenStreamFactory().getFormatName())) {
      return ValueCodec.ofBytes(writer::writeValueAsBytes, reader::readValue);
    }
    // Only as bytes does Jackson escape half of a surrogate pair.
    return ValueCodec.ofJson(
        value -> new String(writer.writeValueAsBytes(value), StandardCharsets.UTF_8),
        reader::readValue);
  }

  /**
   * Checks a type and those within it. A serializer of the application's own is trusted.
   *
   * @param place the property that holds the value; null for the record itself
   * @param chosen null if the serializer follows from the type
   */
  private void check(JavaType type, BeanProperty place, ValueSerializer<?> chosen) {
    if (type == null || !fields.visit(type, place == null ? null : place.getMember().getMember())) {
      return;
    }
    Class<?> raw = type.getRawClass();
    var config = mapper.serializationConfig();
    fields.found(
        raw,
        (place == null
                ? config.getDefaultPropertyFormat(raw)
                : place.findPropertyFormat(config, raw))
            .hasPattern());
    ValueSerializer<?> serializer =
        chosen != null ? chosen : serializers.findPrimaryPropertySerializer(type, place);
    if (serializer instanceof StdContainerSerializer<?> container) {
      check(container.getContentType(), place, container.getContentSerializer());
    } else if (serializer instanceof ReferenceTypeSerializer) {
      check(type.getContentType(), place, null);
    } else if (serializer instanceof BeanSerializerBase
        || serializer instanceof ToEmptyObjectSerializer) {
      BeanDescription bean = mapper._deserializationContext().introspectBeanDescription(type);
      if (!type.isAbstract()) {
        checkProperties(bean, serializer);
      }
      for (NamedType subtype :
          config
              .getSubtypeResolver()
              .collectAndResolveSubtypesByClass(config, bean.getClassInfo())) {
        if (raw.isAssignableFrom(subtype.getType())) {
          check(
              mapper.getTypeFactory().constructSpecializedType(type, subtype.getType()),
              place,
              null);
        }
      }
    }
  }

  private void checkProperties(BeanDescription bean, ValueSerializer<?> serializer) {
    Set<String> read = namesThatAreRead(bean);
    List<Member> stored = new ArrayList<>();
    for (var written = serializer.properties(); written.hasNext(); ) {
      if (written.next() instanceof BeanPropertyWriter property
          && property.getMember() != null
          && property.getMember().getMember() != null
          && (read.contains(property.getName())
              || read.contains(StoredFields.stem(property.getMember().getName())))) {
        stored.add(property.getMember().getMember());
        check(property.getType(), property, property.getSerializer());
      }
    }
    List<BeanPropertyDefinition> parents = bean.findBackReferences();
    if (parents != null) {
      parents.stream()
          .filter(BeanPropertyDefinition::hasField)
          .forEach(it -> stored.add(it.getField().getMember()));
    }
    StoredFields.require(bean.getBeanClass(), stored, bean.findAnySetterAccessor() != null);
  }

  private Set<String> namesThatAreRead(BeanDescription bean) {
    var config = mapper.deserializationConfig();
    List<BeanPropertyDefinition> properties = bean.findProperties();
    Set<String> ignored = new HashSet<>(bean.getIgnoredPropertyNames());
    var ignorals = config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo());
    if (ignorals != null) {
      ignored.addAll(ignorals.findIgnoredForDeserialization());
    }
    Set<String> names = new HashSet<>();
    for (BeanPropertyDefinition each : properties) {
      boolean filled =
          config.isEnabled(MapperFeature.USE_GETTERS_AS_SETTERS)
              && each.hasGetter()
              && each.getGetter().getType().isContainerType();
      if ((each.hasField() || each.hasSetter() || each.hasConstructorParameter() || filled)
          && !ignored.contains(each.getName())) {
        names.add(each.getName());
        names.add(StoredFields.stem(each.getInternalName()));
      }
    }
    return names;
  }
}
