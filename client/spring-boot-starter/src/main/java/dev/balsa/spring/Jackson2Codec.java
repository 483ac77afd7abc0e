package dev.balsa.spring;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.ContainerSerializer;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import com.fasterxml.jackson.databind.ser.std.ReferenceTypeSerializer;
import com.fasterxml.jackson.databind.ser.std.ToEmptyObjectSerializer;
import dev.balsa.client.ValueCodec;
import java.lang.reflect.Member;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Makes a codec of a mapper of Jackson 2; see {@link JacksonCodecs}. */
final class Jackson2Codec {

  private final ObjectMapper mapper;
  private final SerializerProvider serializers;
  private final StoredFields fields = new StoredFields();

  private Jackson2Codec(ObjectMapper mapper) {
    this.mapper = mapper;
    serializers = mapper.getSerializerProviderInstance();
  }

  static <V> ValueCodec<V> of(Object bean, Type type) {
    try {
      return new Jackson2Codec((ObjectMapper) bean).codec(type);
    } catch (JsonMappingException e) {
      throw new IllegalArgumentException("the application's mapper cannot write " + type, e);
    }
  }

  private <V> ValueCodec<V> codec(Type type) throws JsonMappingException {
    JavaType resolved = mapper.constructType(type);
    check(resolved, null, null);
    ObjectWriter zoneWriter =
        mapper
            .writer()
            .with(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .without(SerializationFeature.WRITE_DATES_WITH_CONTEXT_TIME_ZONE)
            .without(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS);
    ObjectReader zoneReader =
        mapper.reader().without(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE);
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
    if (!"JSON".equals(mapper.getFactory().getFormatName())) {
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
  private void check(JavaType type, BeanProperty place, JsonSerializer<?> chosen)
      throws JsonMappingException {
    if (type == null || !fields.visit(type, place == null ? null : place.getMember().getMember())) {
      return;
    }
    Class<?> raw = type.getRawClass();
    var config = mapper.getSerializationConfig();
    fields.found(
        raw,
        (place == null
                ? config.getDefaultPropertyFormat(raw)
                : place.findPropertyFormat(config, raw))
            .hasPattern());
    JsonSerializer<?> serializer =
        chosen != null ? chosen : serializers.findPrimaryPropertySerializer(type, place);
    if (serializer instanceof ContainerSerializer<?> container) {
      check(container.getContentType(), place, container.getContentSerializer());
    } else if (serializer instanceof ReferenceTypeSerializer) {
      check(type.getContentType(), place, null);
    } else if (serializer instanceof BeanSerializerBase
        || serializer instanceof ToEmptyObjectSerializer) {
      BeanDescription bean = mapper.getDeserializationConfig().introspect(type);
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

  private void checkProperties(BeanDescription bean, JsonSerializer<?> serializer)
      throws JsonMappingException {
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
    var config = mapper.getDeserializationConfig();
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
