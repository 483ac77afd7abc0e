package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.google.gson.Gson;
import org.junit.jupiter.api.Test;

class ValueCodecTest {

  record Item(int stock) {}

  private final Bytes key = Bytes.of("items/a");
  private final ValueCodec<Item> codec = ValueCodec.of(Item.class);

  private Bytes update(Bytes stored, int stock) {
    return codec.merge(key, stored, codec.encode(key, new Item(stock)));
  }

  @Test
  void aRecordThatTheLastUpdateHasEncodedNeedsNoMerge() {
    Bytes stored = update(Bytes.of("{\"stock\":1}"), 2);
    Bytes encoded = codec.encode(key, new Item(3));

    assertSame(encoded, codec.merge(key, stored, encoded));
  }

  @Test
  void consecutiveUpdatesKeepAnUnknownField() {
    Bytes stored = Bytes.of("{\"stock\":1,\"color\":\"red\"}");

    assertEquals("{\"stock\":3,\"color\":\"red\"}", update(update(stored, 2), 3).utf8());
  }

  @Test
  void anUpdateKeepsAFieldThatAnotherClientHasAddedSinceTheLastOne() {
    Bytes unused = update(Bytes.of("{\"stock\":1}"), 2);
    Bytes stored = Bytes.of("{\"stock\":2,\"color\":\"red\"}");

    assertEquals("{\"stock\":3,\"color\":\"red\"}", update(stored, 3).utf8());
  }

  static final class Signed {
    private final int stock;
    private final transient String by;

    Signed(int stock, String by) {
      this.stock = stock;
      this.by = by;
    }

    String json() {
      return "{\"stock\":" + stock + (by == null ? "" : ",\"by\":\"" + by + "\"") + "}";
    }
  }

  @Test
  void anUpdateKeepsAFieldThatItsMapperHasWrittenButDoesNotRead() {
    ValueCodec<Signed> signed =
        ValueCodec.ofJson(Signed::json, text -> new Gson().fromJson(text, Signed.class));
    Bytes stored = signed.merge(key, null, signed.encode(key, new Signed(1, "import")));

    assertFalse(signed.isPlain(stored, signed.decode(key, stored)));
    assertEquals(
        "{\"stock\":2,\"by\":\"import\"}",
        signed.merge(key, stored, signed.encode(key, new Signed(2, null))).utf8());
  }
}
