package dev.balsa.client.json;

import static dev.balsa.client.json.Codecs.assertRefused;
import static dev.balsa.client.json.Codecs.own;
import static dev.balsa.client.json.Codecs.read;
import static dev.balsa.client.json.Codecs.written;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonParser;
import com.google.gson.annotations.SerializedName;
import dev.balsa.client.SubtypeName;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedCollection;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The types of Balsa's own format. What these tests expect to be written must never change. */
class StoredTypesTest {

  private static <V> void assertStored(String json, Class<V> type, V value) throws Exception {
    assertEquals(json, written(type, value));
    assertEquals(value, read(type, json));
  }

  sealed interface Event {}

  record Created(String type) implements Event {}

  sealed interface Ending extends Event {}

  @SubtypeName("Cancelled")
  record Withdrawn(Optional<Event> cause) implements Ending {}

  sealed interface Result<T> {}

  record Found<E>(List<E> all) implements Result<E> {}

  record Log(Map<String, List<Event>> events, Result<Long> result) {}

  @Test
  void aSealedTypeNamesItsSubtypeAtAnyDepth() throws Exception {
    assertStored("{'@type':'Created','type':'a'}", Event.class, new Created("a"));
    assertStored(
        "{'events':{'k':[{'@type':'Cancelled','cause':{'@type':'Created','type':null}}]},"
            + "'result':{'@type':'Found','all':[1]}}",
        Log.class,
        new Log(
            Map.of("k", List.of(new Withdrawn(Optional.of(new Created(null))))),
            new Found<>(List.of(1L))));
  }

  @Test
  void anUnknownOrMissingSubtypeMakesTheRecordUnreadable() {
    assertRefused(() -> read(Log.class, "{'events':{'k':[{'@type':'New'}]}}"), "Log.events");
    assertRefused(() -> read(Event.class, "{'type':'a'}"), "@type");
  }

  static sealed class Account {
    String name = "a";
  }

  static final class Admin extends Account {}

  @Test
  void aSealedClassWithInstancesOfItsOwnStoresThemAsAPlainClass() throws Exception {
    assertEquals("{'name':'a'}", written(Account.class, new Account()));
    assertEquals(Account.class, read(Account.class, "{'name':'a'}").getClass());
    assertEquals(Admin.class, read(Account.class, written(Account.class, new Admin())).getClass());
  }

  sealed interface Twins {
    record Created() implements Twins {}

    @SubtypeName("Created")
    record Made() implements Twins {}
  }

  sealed interface Answer {}

  enum Refusal implements Answer {
    BUSY
  }

  record Reason(String text) implements Answer {}

  @Test
  void anEnumMayBeASubtypeAndTwoSubtypesMayNotShareAName() throws Exception {
    assertStored("{'@type':'Refusal','value':'BUSY'}", Answer.class, Refusal.BUSY);
    assertRefused(() -> own(Twins.class), "@SubtypeName");
  }

  record Ordinary(
      Date date,
      Path path,
      InetAddress address,
      OptionalInt one,
      OptionalLong none,
      OptionalDouble half) {}

  @Test
  void ordinaryTypesAreStoredAsPeopleWriteThem() throws Exception {
    assertStored(
        "{'date':'2030-01-02T03:04:05.006Z','path':'logs','address':'127.0.0.1','one':1,'none':null,'half':0.5}",
        Ordinary.class,
        new Ordinary(
            Date.from(Instant.parse("2030-01-02T03:04:05.006Z")),
            Path.of("logs"),
            InetAddress.ofLiteral("127.0.0.1"),
            OptionalInt.of(1),
            OptionalLong.empty(),
            OptionalDouble.of(0.5)));
    assertRefused(() -> written(Date.class, new Timestamp(1)), "Timestamp");
  }

  @Test
  void bytesAreWrittenAsNumbersAndAlsoReadFromBase64() throws Exception {
    assertEquals("[1,-1]", written(byte[].class, new byte[] {1, -1}));
    assertArrayEquals(new byte[] {1, -1}, read(byte[].class, "'Af8='"));
  }

  record Free(Map<String, Object> map, JsonElement tree) {}

  @Test
  void aFreePayloadIsStoredIfItReadsBackEqual() throws Exception {
    List<Object> all =
        Arrays.asList(1, 1L << 40, 0.5, 1e20, "a", true, null, Map.of("k", List.of()));
    assertStored(
        "{'map':{'all':[1,1099511627776,0.5,1.0E20,'a',true,null,{'k':[]}]},'tree':{'a':[1.50,null]}}",
        Free.class,
        new Free(Map.of("all", all), JsonParser.parseString("{a:[1.50,null]}")));
    for (Object each :
        List.of(1L, 1f, Double.NaN, BigDecimal.ONE, Set.of(), Map.of(1, 1), Instant.EPOCH)) {
      assertRefused(() -> written(Free.class, new Free(Map.of("k", each), null)), "Free.map");
    }
    assertRefused(() -> written(Free.class, new Free(null, JsonNull.INSTANCE)), "Free.tree");
    String exact = "0.10000000000000000001";
    assertEquals(
        new BigDecimal(exact), read(Free.class, "{'map':{'k':" + exact + "}}").map.get("k"));
  }

  record Request(Map<String, String> headers, Queue<Integer> next, Collection<String> tags) {}

  record Restored(Map<String, String> headers) {
    Restored {
      headers = ignoringCase(headers);
    }
  }

  private static Map<String, String> ignoringCase(Map<String, String> entries) {
    Map<String, String> map = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    map.putAll(entries);
    return map;
  }

  @Test
  void aCollectionThatWouldComeBackAsAnotherKindIsRefused() throws Exception {
    Map.of(
            "headers", new Request(ignoringCase(Map.of("Accept", "a")), null, null),
            "next", new Request(null, new PriorityQueue<>(List.of(2, 1)), null),
            "tags", new Request(null, null, Set.of("a")))
        .forEach((field, it) -> assertRefused(() -> written(Request.class, it), "field " + field));
    assertStored("{'headers':{'A':'b'}}", Restored.class, new Restored(Map.of("A", "b")));
  }

  record Forms(Locale locale, UUID id, double rate, Date date, InetAddress address) {}

  @Test
  void aStoredValueThatIsNotInTheFormOfItsTypeIsRefused() {
    for (String each :
        List.of(
            "'locale':'en-US'",
            "'locale':'zh_CN_#Hans'",
            "'id':'1-2-3-4-5'",
            "'rate':1e400",
            "'rate':1e-400",
            "'rate':'5d'",
            "'date':'2030-01-02T03:04:05.000001Z'",
            "'address':'10.1'",
            "'address':'localhost'")) {
      String field = each.substring(1, each.indexOf("':"));
      assertRefused(() -> read(Forms.class, "{" + each + "}"), "Forms." + field);
    }
    assertEquals(Locale.US, read(Locale.class, "'en_US'"));
  }

  static final class Roles {
    List<List<String>> nested;
    SortedSet<String> sorted;
    Map<String, Object> free;
    List<String> missing = new ArrayList<>();
  }

  record Sorted(List<String> all) {
    Sorted {
      Collections.sort(all);
    }
  }

  @Test
  void onlyASharedValueHasUnmodifiableCollections() {
    String text = "{\"nested\":[[]],\"sorted\":[],\"free\":{\"k\":[]}}";
    Roles shared = own(Roles.class).read(text, true);
    for (Object each :
        List.of(
            shared.nested,
            shared.nested.getFirst(),
            shared.sorted,
            shared.free.keySet(),
            shared.free.get("k"),
            shared.missing)) {
      assertThrows(UnsupportedOperationException.class, ((Collection<?>) each)::clear);
    }
    Roles mine = own(Roles.class).read(text, false);
    mine.nested.getFirst().add("a");
    assertEquals(List.of(List.of("a")), mine.nested);
    assertEquals(List.of("a", "b"), own(Sorted.class).read("{\"all\":[\"b\",\"a\"]}", true).all);
  }

  sealed interface Linked {}

  record Node(@SerializedName("@type") String kind) implements Linked {}

  @Test
  void aSubtypeHasNoFieldThatWouldHideItsName() {
    assertRefused(() -> own(Linked.class), "Node has a field of the name @type");
  }

  @Test
  void aSealedClassRefusesARecordWithNoneOfItsFields() {
    assertRefused(() -> read(Account.class, "{'theme':'a'}"), "none of its class");
  }

  record Steps(SequencedCollection<String> done, Queue<String> open, Map<String, String> notes) {}

  @Test
  void aContainerThatCannotHoldWhatIsStoredIsRefused() {
    Steps set = new Steps(new LinkedHashSet<>(List.of("a")), null, null);
    assertRefused(() -> written(Steps.class, set), "field done");
    @SuppressWarnings("JdkObsolete") // the only queue that takes null
    Steps gap = new Steps(null, new LinkedList<>(Collections.singleton(null)), null);
    assertRefused(() -> written(Steps.class, gap), "Steps.open");
    assertRefused(() -> read(Steps.class, "{'notes':{'a':null,'a':'b'}}"), "Steps.notes");
  }

  @Test
  void aTreeKeepsALongNumber() throws Exception {
    String stored = "{'map':null,'tree':[1" + "0".repeat(70) + "]}";
    assertEquals(stored, written(Free.class, read(Free.class, stored)));
  }
}
