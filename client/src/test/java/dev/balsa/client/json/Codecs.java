package dev.balsa.client.json;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import dev.balsa.api.UnusableValueException;
import dev.balsa.client.Bytes;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.function.Executable;

/** Calls codecs with JSON in single quotes. */
final class Codecs {

  private Codecs() {}

  static <V> JsonCodec<V> own(Class<V> type) {
    return JsonCodec.of(type, Bytes.class, Bytes::utf8, Bytes::of);
  }

  static <V> JsonCodec<V> with(Gson gson, Class<V> type) {
    return JsonCodec.of(gson::toJson, text -> gson.fromJson(text, type));
  }

  static <V> V read(JsonCodec<V> codec, String stored) {
    return codec.read(stored.replace('\'', '"'), false);
  }

  static <V> V read(Class<V> type, String stored) {
    return read(own(type), stored);
  }

  static <V> String written(Class<V> type, V value) throws Exception {
    return own(type).write(value).replace('"', '\'');
  }

  static <V> String updated(JsonCodec<V> codec, String stored, UnaryOperator<V> change)
      throws Exception {
    String written = codec.write(change.apply(read(codec, stored)));
    return codec.merge(stored.replace('\'', '"'), written).replace('"', '\'');
  }

  static void assertRefused(Executable call, String... parts) {
    String message = assertThrows(UnusableValueException.class, call).getMessage();
    for (String each : parts) {
      assertTrue(message.contains(each), message);
    }
  }
}
