package dev.balsa.client.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The parser and the escapes agree with Gson's. */
class JsonTest {

  private static final String SAMPLE =
      "{\"a\\n\": [1, -2.5e+3, true, null, {}, []], \"\\u00e9\\\"\": {\"b\": \"\\\\/\\/😀\"}}";

  private final long seed = Long.getLong("fuzz.seed", 1);
  private final Random random = new Random(seed);

  private static JsonElement tree(Json json) {
    JsonObject object = new JsonObject();
    JsonArray array = new JsonArray();
    for (Json each : json.children) {
      object.add(json.isObject() ? each.name() : "", tree(each));
      array.add(object.get(json.isObject() ? each.name() : ""));
    }
    if (json.isContainer()) {
      return json.isObject() ? object : array;
    }
    return json.isString() ? new JsonPrimitive(json.string()) : JsonParser.parseString(json.text());
  }

  /** Returns null if the text is refused. */
  private static String parsed(String text, boolean byGson) {
    try {
      return (byGson ? JsonParser.parseString(text) : tree(Json.parse(text))).toString();
    } catch (JsonParseException
        | UnfitException
        | NumberFormatException
        | IndexOutOfBoundsException refused) {
      return null;
    }
  }

  @Test
  void aDamagedTextIsReadAsGsonReadsItOrRefusedAsGsonRefusesIt() {
    System.out.println("seed " + seed);
    int accepted = 0;
    for (int round = 0; round < 3_000; round++) {
      StringBuilder text = new StringBuilder(SAMPLE);
      for (int i = random.nextInt(3); i > 0; i--) {
        int at = random.nextInt(text.length());
        String damage = "{}[]\",:\\ u0-eTx\n\1";
        text.replace(
            at,
            at + random.nextInt(2),
            random.nextBoolean()
                ? ""
                : String.valueOf(damage.charAt(random.nextInt(damage.length()))));
      }
      String expected = parsed(text.toString(), true);
      assertEquals(expected, parsed(text.toString(), false), text.toString());
      accepted += expected == null ? 0 : 1;
    }
    assertTrue(accepted > 1_000, accepted + " texts");
  }

  @Test
  void everyCharacterIsEscapedAsGsonDoesAndReadsBack() {
    for (int each = 0; each <= Character.MAX_VALUE; each++) {
      String value = "a" + (char) each;
      String quoted = new JsonText().string(value).toString();
      assertEquals(value, Json.parse(quoted).string());
      if (!Character.isSurrogate((char) each)) {
        assertEquals(new JsonPrimitive(value).toString(), quoted);
      }
    }
  }
}
