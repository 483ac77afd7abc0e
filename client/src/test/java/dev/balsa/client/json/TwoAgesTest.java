package dev.balsa.client.json;

import static dev.balsa.client.json.Codecs.assertRefused;
import static dev.balsa.client.json.Codecs.own;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonDeserializer;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSerializer;
import dev.balsa.client.ListKey;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Classes of two ages update one record in turn, in Balsa's own format and with Gson. Each age has
 * one field in every object that the other lacks. A naive model of the rules says what is stored,
 * and exactly which updates fail.
 */
@SuppressWarnings("SameNameButDifferent") // as the classes of two releases are
class TwoAgesTest {

  interface Old {
    record Line(String name, int position, String dropped) {}

    sealed interface Party {}

    record Person(@ListKey String name, int position, String dropped) implements Party {}

    record Robot(String name, int position, String dropped) implements Party {}

    record Order(
        List<Line> lines,
        Set<Line> set,
        List<Party> parties,
        Map<String, Party> named,
        Party owner) {}
  }

  interface New {
    record Line(String name, int position, String added) {}

    sealed interface Party {}

    record Person(@ListKey String name, int position, String added) implements Party {}

    record Robot(String name, int position, String added) implements Party {}

    record Order(
        List<Line> lines,
        Set<Line> set,
        List<Party> parties,
        Map<String, Party> named,
        Party owner) {}
  }

  private record Age<V>(JsonCodec<V> codec, String field, String unknown) {}

  private final long seed = Long.getLong("fuzz.seed", 182);
  private final Random random = new Random(seed);
  private int updates;
  private int refusals;

  private static Gson gson(Class<?> party) {
    Gson plain = new Gson();
    JsonSerializer<Object> writer =
        (value, _, _) -> {
          JsonObject object = plain.toJsonTree(value).getAsJsonObject();
          object.addProperty("@type", value.getClass().getSimpleName());
          return object;
        };
    JsonDeserializer<Object> reader =
        (json, _, _) -> {
          String name = json.getAsJsonObject().get("@type").getAsString();
          var subtypes = Stream.of(party.getPermittedSubclasses());
          return plain.fromJson(
              json, subtypes.filter(it -> it.getSimpleName().equals(name)).findAny().orElseThrow());
        };
    return new GsonBuilder()
        .registerTypeHierarchyAdapter(party, writer)
        .registerTypeHierarchyAdapter(party, reader)
        .create();
  }

  @Test
  void anUnknownFieldStaysWithItsValueOrTheUpdateFails() throws Exception {
    System.out.println("seed " + seed);
    var olds = List.of(own(Old.Order.class), Codecs.with(gson(Old.Party.class), Old.Order.class));
    var news = List.of(own(New.Order.class), Codecs.with(gson(New.Party.class), New.Order.class));
    for (int round = 0; round < Integer.getInteger("fuzz.rounds", 80); round++) {
      Age<?> old = new Age<>(olds.get(round % 2), "dropped", "added");
      Age<?> current = new Age<>(news.get(round / 2 % 2), "added", "dropped");
      String stored = "{\"lines\":[],\"set\":[],\"parties\":[],\"named\":{}}";
      for (int step = 0; step < 40; step++) {
        stored = random.nextBoolean() ? update(old, stored) : update(current, stored);
      }
    }
    System.out.println(refusals + " of " + updates + " updates were refused");
    assertTrue(refusals > 0 && refusals < updates / 2, refusals + " of " + updates);
  }

  private <V> String update(Age<V> age, String text) throws Exception {
    JsonObject stored = parse(text);
    JsonObject view = parse(age.codec.write(age.codec.read(text, false)));
    JsonObject before = view.deepCopy();
    String field = List.of("lines", "set", "parties", "named", "owner").get(random.nextInt(5));
    switch (field) {
      case "owner" -> view.add(field, fresh(age, true));
      case "named" -> {
        String key = "k" + random.nextInt(3);
        view.getAsJsonObject(field).add(key, fresh(age, true));
        view.getAsJsonObject(field).remove(random.nextInt(4) == 0 ? key : "");
      }
      default -> change(age, view.getAsJsonArray(field).asList(), field.equals("parties"));
    }
    String updated = age.codec.write(age.codec.read(view.toString(), false));
    JsonElement after = parse(updated).get(field);
    JsonElement expected =
        switch (field) {
          case "owner" -> inPlace(age, stored.get(field), after);
          case "named" -> {
            JsonObject entries = after.deepCopy().getAsJsonObject();
            entries
                .asMap()
                .replaceAll((key, it) -> inPlace(age, stored.getAsJsonObject(field).get(key), it));
            yield entries;
          }
          default ->
              after.equals(before.get(field))
                  ? stored.get(field)
                  : list(age, stored.getAsJsonArray(field).asList(), after.getAsJsonArray());
        };
    updates++;
    if (expected == null) {
      refusals++;
      String where = "from " + text + " to " + updated;
      assertRefused(
          () -> fail(age.codec.merge(text, updated) + where),
          "the field " + field,
          "@ListKey",
          "rewriteAll");
      return text;
    }
    String merged = age.codec.merge(text, updated);
    JsonObject actual = parse(merged);
    assertEquals(parse(updated), parse(age.codec.write(age.codec.read(merged, false))));
    if (expected.isJsonArray()) { // the order is checked above, but for that of equal elements
      assertEquals(sorted(expected), sorted(actual.get(field)), "from " + text + " to " + updated);
      expected = actual.get(field);
    }
    stored.add(field, expected);
    assertEquals(withoutNulls(stored), withoutNulls(actual), "from " + text + " to " + updated);
    return merged;
  }

  /** Few values, so that they repeat, and so do keys. */
  private JsonObject fresh(Age<?> age, boolean isParty) {
    JsonObject value = new JsonObject();
    if (isParty) {
      value.addProperty("@type", random.nextInt(3) == 0 ? "Robot" : "Person");
    }
    value.addProperty("name", "n" + random.nextInt(4));
    value.addProperty("position", random.nextInt(2));
    value.addProperty(age.field, "v" + random.nextInt(3));
    return value;
  }

  /** One to three of the steps that programs take, in one update. */
  private void change(Age<?> age, List<JsonElement> list, boolean isParty) {
    for (int steps = random.nextInt(4) == 0 ? 3 : 1; steps > 0; steps--) {
      int at = random.nextInt(Math.max(1, list.size()));
      switch (list.isEmpty() ? 0 : random.nextInt(9)) {
        case 0, 1, 2 -> list.add(at, fresh(age, isParty));
        case 3 -> list.remove(at);
        case 4 -> list.set(at, fresh(age, isParty));
        case 5 -> list.add(random.nextInt(list.size()), list.get(at).deepCopy());
        case 6 -> Collections.shuffle(list, random);
        case 7 -> list.get(at).getAsJsonObject().addProperty(age.field, "edited");
        default -> {
          Collections.rotate(list, at);
          for (int i = 0; i < list.size(); i++) {
            list.get(i).getAsJsonObject().addProperty("position", i);
          }
        }
      }
    }
  }

  /** The unknown field stays under the same name or key if the class is the same. */
  private static JsonElement inPlace(Age<?> age, JsonElement stored, JsonElement after) {
    JsonObject result = after.deepCopy().getAsJsonObject();
    if (stored instanceof JsonObject old
        && old.has(age.unknown)
        && old.get("@type").equals(result.get("@type"))) {
      result.add(age.unknown, old.get(age.unknown));
    }
    return result;
  }

  /** Returns the elements to store; null if the update has to fail. */
  private static JsonElement list(Age<?> age, List<JsonElement> stored, JsonArray after) {
    List<JsonElement> gone = new ArrayList<>(stored);
    List<JsonElement> arrived = new ArrayList<>();
    JsonArray result = new JsonArray();
    for (JsonElement each : after) {
      var equal = gone.stream().filter(it -> known(age, it).equals(known(age, each))).findFirst();
      equal.ifPresentOrElse(result::add, () -> arrived.add(each));
      equal.ifPresent(gone::remove);
    }
    boolean isUnclear = false;
    for (JsonElement each : List.copyOf(gone)) {
      var twins = stored.stream().filter(it -> known(age, it).equals(known(age, each))).toList();
      boolean stays =
          after.asList().stream().anyMatch(it -> known(age, it).equals(known(age, each)));
      isUnclear |=
          stays
              && twins.stream().map(JsonElement::toString).distinct().count() > 1
              && twins.stream().anyMatch(it -> it.getAsJsonObject().has(age.unknown));
      List<JsonElement> same = withKeyOf(each, after.asList());
      if (!stays && same.size() == 1 && withKeyOf(each, stored).size() == 1) {
        arrived.remove(same.getFirst());
        gone.remove(each);
        result.add(inPlace(age, each, same.getFirst()));
      }
    }
    for (JsonElement each : gone) {
      List<JsonElement> rivals = isKeyed(each) ? withKeyOf(each, arrived) : arrived;
      isUnclear |= each.getAsJsonObject().has(age.unknown) && !rivals.isEmpty();
    }
    arrived.forEach(result::add);
    return isUnclear ? null : result;
  }

  private static boolean isKeyed(JsonElement element) {
    return String.valueOf(element.getAsJsonObject().get("@type")).contains("Person");
  }

  private static List<JsonElement> withKeyOf(JsonElement element, List<JsonElement> all) {
    JsonElement key = element.getAsJsonObject().get("name");
    return all.stream()
        .filter(
            it -> isKeyed(element) && isKeyed(it) && key.equals(it.getAsJsonObject().get("name")))
        .toList();
  }

  private static JsonElement known(Age<?> age, JsonElement element) {
    JsonObject known = withoutNulls(element).getAsJsonObject();
    known.remove(age.unknown);
    return known;
  }

  private static List<String> sorted(JsonElement list) {
    return withoutNulls(list).getAsJsonArray().asList().stream()
        .map(it -> new TreeMap<>(it.getAsJsonObject().asMap()).toString())
        .sorted()
        .toList();
  }

  private static JsonElement withoutNulls(JsonElement value) {
    return JsonParser.parseString(new Gson().toJson(value));
  }

  private static JsonObject parse(String text) {
    return JsonParser.parseString(text).getAsJsonObject();
  }
}
