package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import org.junit.jupiter.api.Test;

/** The parts of {@link StoredClassesTest} that need the classes of Jackson 2. */
class Jackson2CodecTest {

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
                    stored(Jackson2Codec.of(new JsonMapper(), HalfBuilt.class), new HalfBuilt("a")))
            .getMessage();
    assertTrue(message.contains("the field lost"), message);
    assertEquals(
        "{\"firstName\":\"Ada\"}",
        stored(Jackson2Codec.of(new JsonMapper(), Built.class), new Built("Ada")));
  }

  record Item(String name) {}

  @SuppressWarnings("serial")
  private static final class OnlyForBeans extends BeanSerializerModifier {
    @Override
    public JsonSerializer<?> modifySerializer(
        SerializationConfig config, BeanDescription bean, JsonSerializer<?> serializer) {
      assertTrue(bean.getBeanClass() != Item.class || serializer instanceof BeanSerializerBase);
      return serializer;
    }
  }

  @Test
  void aModifierOfTheApplicationGetsJacksonsOwnSerializer() {
    var module = new SimpleModule().setSerializerModifier(new OnlyForBeans());
    JsonMapper mapper = JsonMapper.builder().addModule(module).build();
    assertEquals(
        "{\"name\":\"Bolt\"}", stored(Jackson2Codec.of(mapper, Item.class), new Item("Bolt")));
  }
}
