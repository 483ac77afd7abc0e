package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.Bytes;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;

/** The parts of {@link StoredClassesTest} that need the classes of Jackson 3. */
class Jackson3CodecTest {

  private static <V> String stored(ValueCodec<V> codec, V value) {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      return balsa.client().kv().map("a/", codec).encode("1", value).utf8();
    }
  }

  @JsonDeserialize(builder = Built.Builder.class)
  static final class Built {
    public final String firstName;

    private Built(String firstName) {
      this.firstName = firstName;
    }

    static final class Builder {
      private String firstName;

      public Builder withFirstName(String firstName) {
        this.firstName = firstName;
        return this;
      }

      public Built build() {
        return new Built(firstName);
      }
    }
  }

  @JsonDeserialize(builder = HalfBuilt.Builder.class)
  static final class HalfBuilt {
    public final String lost;

    private HalfBuilt(String lost) {
      this.lost = lost;
    }

    static final class Builder {
      private String lost;

      /** As Lombok names it. Jackson looks for withLost. */
      public Builder lost(String lost) {
        this.lost = lost;
        return this;
      }

      public HalfBuilt build() {
        return new HalfBuilt(lost);
      }
    }
  }

  @Test
  void aValueIsRefusedIfItsBuilderDoesNotReadAField() {
    String message =
        assertThrows(
                IllegalArgumentException.class,
                () ->
                    stored(Jackson3Codec.of(new JsonMapper(), HalfBuilt.class), new HalfBuilt("a")))
            .getMessage();
    assertTrue(message.contains("the field lost"), message);
    assertEquals(
        "{\"firstName\":\"Ada\"}",
        stored(Jackson3Codec.of(new JsonMapper(), Built.class), new Built("Ada")));
  }

  static final class Plan {
    public String name;
    public int limit = 100;

    public Plan() {}

    public Plan(String name, int limit) {
      this.name = name;
      this.limit = limit;
    }
  }

  @Test
  void aNewFieldKeepsItsDefaultBesideAConstructorWithAllArguments() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      ValueCodec<Plan> codec = Jackson3Codec.of(new JsonMapper(), Plan.class);
      Bytes stored = Bytes.of("{\"name\":\"a\"}");
      assertEquals(100, balsa.client().kv().map("a/", codec).decode("1", stored).limit);
    }
  }

  record Item(String name) {}

  @SuppressWarnings("serial")
  private static final class OnlyForBeans extends ValueSerializerModifier {
    @Override
    public ValueSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
      assertTrue(bean.getBeanClass() != Item.class || serializer instanceof BeanSerializerBase);
      return serializer;
    }
  }

  @Test
  void aModifierOfTheApplicationGetsJacksonsOwnSerializer() {
    var module = new SimpleModule().setSerializerModifier(new OnlyForBeans());
    JsonMapper mapper = JsonMapper.builder().addModule(module).build();
    assertEquals(
        "{\"name\":\"Bolt\"}", stored(Jackson3Codec.of(mapper, Item.class), new Item("Bolt")));
  }
}
