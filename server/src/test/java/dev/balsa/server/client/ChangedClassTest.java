package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.ListKey;
import dev.balsa.client.Reply;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.client.recipes.Stm;
import dev.balsa.testkit.BalsaTest;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** With {@link ValueCodec#ofJson}, classes of different ages update the same records. */
@BalsaTest
class ChangedClassTest {

  private static final Gson GSON = new Gson();

  private BalsaClient client;
  private SharedMap<Old> old;

  record Line(@ListKey String sku, Integer count) implements Comparable<Line> {
    @Override
    public int compareTo(Line other) {
      return sku.compareTo(other.sku);
    }
  }

  static final class Old {
    Long id;
    Double rate;

    @SerializedName(value = "email", alternate = "mail")
    String email;

    Line first;

    @SerializedName(value = "lines", alternate = "items")
    List<Line> lines;

    Map<String, Line> named;
    TreeSet<Line> sorted;
  }

  record NewLine(String sku, Integer count, BigDecimal price) {}

  static final class Current {
    Long id;
    String email;
    String address;
    List<NewLine> lines = new ArrayList<>();
    Map<String, NewLine> named = new TreeMap<>();
  }

  @BeforeEach
  void open(BalsaClient injected) {
    client = injected;
    old = map(Old.class);
  }

  private <V> SharedMap<V> map(Class<V> type) {
    return client
        .kv()
        .map("orders/", ValueCodec.ofJson(GSON::toJson, it -> GSON.fromJson(it, type)));
  }

  private static <V> V changed(V value, Consumer<V> change) {
    change.accept(value);
    return value;
  }

  /** Takes and returns JSON with single quotes. */
  private String updated(String stored, Consumer<Old> change) {
    client.kv().put("orders/1", stored.replace('\'', '"')).await();
    old.compute("1", (id, order) -> changed(order, change)).await();
    return client.kv().get("orders/1").await().orElseThrow().valueText().replace('"', '\'');
  }

  @Test
  @Tag("extended")
  void twoClassesUpdateTheSameRecordInEveryWayWithoutLosingAField() {
    long seed = Long.getLong("fuzz.seed", 1);
    System.out.println("seed " + seed);
    Random random = new Random(seed);
    SharedMap<Current> current = map(Current.class);
    Current model = new Current();
    current.put("1", model).await();
    for (int step = 0; step < 400; step++) {
      String name = "n" + step;
      int at = random.nextInt(Math.max(1, model.lines.size()));
      Integer count = random.nextBoolean() ? null : random.nextInt(3);
      String email = random.nextBoolean() ? null : name;
      switch (model.lines.isEmpty() ? 0 : random.nextInt(6)) {
        case 0, 1 -> {
          NewLine line = new NewLine(name, 1, new BigDecimal(step + ".10000000000000000000010"));
          Consumer<Current> add =
              it -> {
                it.lines.add(at, line);
                it.named.put("k" + at, line);
                it.address = email;
              };
          add.accept(model);
          update(current, random, add);
        }
        case 2 -> {
          NewLine line = model.lines.get(at);
          model.lines.set(at, new NewLine(line.sku(), count, line.price()));
          update(old, random, it -> it.lines.set(at, new Line(line.sku(), count)));
        }
        case 3 -> {
          model.lines.remove(at);
          model.named.remove("k" + at);
          update(old, random, it -> it.lines.remove(at));
          update(old, random, it -> it.named.remove("k" + at));
        }
        case 4 -> {
          Collections.rotate(model.lines, at);
          update(old, random, it -> Collections.rotate(it.lines, at));
        }
        default -> {
          model.email = email;
          update(old, random, it -> it.email = email);
        }
      }
      Current read = current.get("1").await().orElseThrow();
      read.named = new TreeMap<>(read.named);
      assertEquals(GSON.toJson(model), GSON.toJson(read), "step " + step);
    }
  }

  private <V> void update(SharedMap<V> map, Random random, Consumer<V> change) {
    SharedMap.Entry<V> read = map.getEntry("1").await().orElseThrow();
    switch (random.nextInt(5)) {
      case 0 -> map.compute("1", (id, value) -> changed(value, change)).await();
      case 1 ->
          assertTrue(map.replace("1", read.revision(), changed(read.value(), change)).await());
      case 2 -> map.asMap().replace("1", changed(read.value(), change));
      case 3 -> map.asMap().replaceAll((id, value) -> changed(value, change));
      default ->
          Stm.with(client)
              .run(
                  tx -> {
                    tx.put(map, "1", changed(tx.get(map, "1").orElseThrow(), change));
                    return null;
                  });
    }
  }

  @Test
  void updatesThatShareAWriteKeepUnknownFields() {
    client.kv().put("orders/1", "{\"id\":0,\"new\":true}").await();
    List<Reply<Old>> replies = new ArrayList<>();
    for (int i = 0; i < 50; i++) {
      replies.add(old.compute("1", (id, order) -> changed(order, it -> it.id++)));
    }
    replies.forEach(Reply::await);
    assertEquals(
        "{\"id\":50,\"new\":true}", client.kv().get("orders/1").await().orElseThrow().valueText());
  }

  @Test
  void numbersStayExactAndASmallChangeOfALargeOneCounts() {
    assertEquals(
        "{'id':9007199254740993,'rate':0.10000000000000000001,'x':[1e400,-0,1.50,null]}",
        updated(
            "{'id':9007199254740992,'rate':0.10000000000000000001,'x':[1e400,-0,1.50,null]}",
            it -> it.id++));
  }

  @Test
  void aFieldThatIsSetToNullStaysAwayAtAnyDepth() {
    String line = "{'sku':'a','count':1,'x':1}";
    assertEquals(
        "{'first':L,'lines':[L],'named':{'k':L},'x':2}".replace("L", "{'sku':'a','x':1}"),
        updated(
            "{'email':'e','first':L,'lines':[L],'named':{'k':L,'j':L},'x':2}".replace("L", line),
            it -> {
              it.email = null;
              it.first = new Line("a", null);
              it.lines.set(0, it.first);
              it.named.put("k", it.first);
              it.named.remove("j");
            }));
    assertEquals(
        "{'x':2,'first':null}", updated("{'first':" + line + ",'x':2}", it -> it.first = null));
  }

  @Test
  void theFormerNameOfAFieldDoesNotUndoAnUpdate() {
    assertEquals("{'x':1,'mail':null}", updated("{'mail':'a','x':1}", it -> it.email = null));
    assertEquals("{'mail':'b','x':1}", updated("{'mail':'a','x':1}", it -> it.email = "b"));
    assertEquals("{'mail':'a','id':1}", updated("{'mail':'a'}", it -> it.id = 1L));
  }

  @Test
  void anUnknownFieldOfTheSameValueIsNotTakenForAFormerName() {
    assertEquals(
        "{'x':'a','id':1}", updated("{'email':'a','x':'a','id':1}", it -> it.email = null));
    assertEquals("{'x':5,'id':0}", updated("{'id':5,'x':5}", it -> it.id = 0L));
  }

  @Test
  void theOldestElementCanMakeRoomForANewOne() {
    assertEquals(
        "{'lines':[{'sku':'b','x':2},{'sku':'c'}]}",
        updated(
            "{'lines':[{'sku':'a','x':1},{'sku':'b','x':2}]}",
            it -> it.lines = List.of(it.lines.get(1), new Line("c", null))));
  }

  @Test
  void equalElementsKeepTheirOrderWhenTheyShift() {
    assertEquals(
        "{'lines':[{'sku':'c'},{'sku':'a','x':1},{'sku':'a','x':2}]}",
        updated(
            "{'lines':[{'sku':'a','x':1},{'sku':'a','x':2}]}",
            it -> it.lines.addFirst(new Line("c", null))));
  }

  @Test
  void halfOfASurrogatePairInAnUnknownFieldStaysEscaped() {
    assertEquals("{'id':2,'x':'\\ud83d'}", updated("{'id':1,'x':'\\ud83d'}", it -> it.id++));
  }

  enum Role {
    READER
  }

  static final class Account {
    String theme = "dark";
    Role status;
    Set<Role> roles;
    Map<String, Role> byTeam;
    Map<Role, String> byRole;
  }

  @Test
  void aNewConstantThatGsonReadsAsNullMakesTheRecordUnreadable() {
    for (String field :
        List.of("status:'NEW'", "roles:['NEW','NEWER']", "byTeam:{a:'NEW'}", "byRole:{NEW:'a'}")) {
      Bytes stored = Bytes.of("{" + field + "}");
      String message =
          assertThrows(InvalidRequestException.class, () -> map(Account.class).decode("1", stored))
              .getMessage();
      assertTrue(message.contains("the field " + field.substring(0, field.indexOf(':'))), message);
      assertFalse(message.contains("NEW"), message);
    }
  }

  @Test
  void aNullThatWouldReadBackAsTheInitialValueIsRefused() {
    Account account = changed(new Account(), it -> it.theme = null);
    String message =
        assertThrows(IllegalArgumentException.class, () -> map(Account.class).put("1", account))
            .getMessage();
    assertTrue(message.contains("the field theme"), message);
  }

  record Titled(String name, String title) {
    Titled {
      title = title == null ? name : title;
    }
  }

  @Test
  void aDefaultThatDependsOnAChangedFieldIsStored() {
    client.kv().put("orders/1", "{\"name\":\"a\"}").await();
    map(Titled.class).compute("1", (_, it) -> new Titled("b", it.title())).await();
    assertEquals(new Titled("b", "a"), map(Titled.class).asMap().get("1"));
  }

  @Test
  @Tag("extended")
  void eachOfManyElementsWithUnknownFieldsCanChange() {
    List<NewLine> lines =
        IntStream.range(0, 8_000).mapToObj(i -> new NewLine("s" + i, i, BigDecimal.ONE)).toList();
    Bytes stored = Bytes.of(GSON.toJson(Map.of("lines", lines)));
    Old order = old.decode("1", stored);
    order.lines.replaceAll(line -> new Line(line.sku(), -1));
    assertEquals(
        new NewLine("s7999", -1, BigDecimal.ONE),
        map(Current.class).decode("1", old.encode("1", order, stored)).lines.getLast());
  }

  @Test
  void unknownFieldsFollowTheirElementInASet() {
    assertEquals(
        "{'sorted':[{'sku':'a','x':1},{'sku':'b','x':2},{'sku':'c'}]}",
        updated(
            "{'sorted':[{'sku':'b','x':2},{'sku':'a','x':1}]}",
            it -> it.sorted.add(new Line("c", null))));
  }

  @Test
  void unknownFieldsFollowAValueThatMovesWithinTheRecord() {
    String line = "{'sku':'a','x':1}";
    assertEquals(
        "{'lines':[],'named':{'k':L}}".replace("L", line),
        updated(
            "{'lines':[L]}".replace("L", line), it -> it.named = Map.of("k", it.lines.remove(0))));
    assertEquals(
        "{'first':L,'lines':[]}".replace("L", line),
        updated(
            "{'first':{'sku':'b','x':2},'lines':[L]}".replace("L", line),
            it -> it.first = it.lines.remove(0)));
    assertEquals(
        "{'lines':[],'sorted':[{'sku':'a','count':1,'x':1},{'sku':'b','count':1}]}",
        updated(
            "{'lines':[{'sku':'a','count':1,'x':1}],'sorted':[{'sku':'b','count':1}]}",
            it -> it.sorted.add(it.lines.remove(0))));
    assertUnclear(
        "{'lines':[{'sku':'b','x':2}],'named':{'k':L}}".replace("L", line),
        it -> it.lines.add(it.named.remove("k")));
  }

  private void assertUnclear(String stored, Consumer<Old> change) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> updated(stored, change)).getMessage();
    assertTrue(message.contains("separate updates"), message);
  }

  @Test
  void anEntryDoesNotInheritTheUnknownFieldsOfARemovedOne() {
    String stored = "{'named':{'ada':{'count':1,'x':1},'bob':{'count':2,'x':2}}}";
    assertUnclear(stored, it -> it.named = Map.of("bob", new Line(null, 1)));
    assertUnclear(stored, it -> it.named = Map.of("eve", new Line(null, 1)));
    assertEquals(
        "{'named':{'bob':{'count':3,'x':2}}}",
        updated(stored, it -> it.named = Map.of("bob", new Line(null, 3))));
  }

  @Test
  void aValueThatMovesAndChangesDoesNotLoseItsUnknownFields() {
    assertUnclear(
        "{'lines':[{'sku':'a','count':1,'x':1}]}",
        it -> it.first = new Line(it.lines.remove(0).sku(), 2));
  }

  @Test
  void equalElementsThatMoveDoNotShareTheirUnknownFields() {
    assertUnclear(
        "{'lines':[{'sku':'a','x':1},{'sku':'a','x':2}]}",
        it -> it.named = Map.of("j", it.lines.remove(0), "k", it.lines.remove(0)));
  }

  @Test
  void theFormerNameOfAListDoesNotUndoANewOrder() {
    updated("{'items':[{'sku':'a'},{'sku':'b'}]}", it -> Collections.reverse(it.lines));
    assertEquals("b", old.get("1").await().orElseThrow().lines.get(0).sku());
  }

  record Counted(String sku, int count) implements Comparable<Counted> {
    @Override
    public int compareTo(Counted other) {
      return sku.compareTo(other.sku);
    }
  }

  record Large(List<Counted> lines, TreeSet<Counted> sorted) {}

  @Test
  void largeCollectionsWhoseElementsHaveGainedAFieldCanBeUpdated() {
    List<Line> lines = IntStream.range(0, 6_000).mapToObj(i -> new Line("s" + i, null)).toList();
    client.kv().put("orders/1", GSON.toJson(Map.of("lines", lines, "sorted", lines))).await();
    SharedMap<Large> large = map(Large.class);
    Consumer<Large> change =
        it -> {
          it.lines().replaceAll(line -> new Counted(line.sku(), 1));
          it.sorted().add(new Counted("new", 1));
        };
    large.compute("1", (id, order) -> changed(order, change)).await();
    assertEquals(6_001, large.get("1").await().orElseThrow().sorted().size());
  }

  @Test
  void allElementsOfAListCanChangeIfTheyHaveAKey() {
    assertEquals(
        "{'lines':[{'sku':'a','count':2,'x':1},{'sku':'b','count':3,'x':2}]}",
        updated(
            "{'lines':[{'sku':'a','count':1,'x':1},{'sku':'b','count':2,'x':2}]}",
            it -> it.lines.replaceAll(line -> new Line(line.sku(), line.count() + 1))));
  }

  @Test
  void anUpdateFailsIfItIsUnclearWhichElementHasBecomeWhich() {
    String stored = "{'lines':[{'sku':'b','count':3,'x':1},{'sku':'b','count':2,'x':2}]}";
    Consumer<Old> change = it -> it.lines = List.of(new Line("b", 1));
    String message =
        assertThrows(IllegalArgumentException.class, () -> updated(stored, change)).getMessage();
    assertTrue(message.contains("orders/1") && message.contains("separate updates"), message);
    assertEquals(2, old.get("1").await().orElseThrow().lines.size());
    assertThrows(
        IllegalArgumentException.class,
        () -> updated("{'lines':[{'sku':'a','x':1},{'sku':'a','x':2}]}", it -> it.lines.remove(0)));
    assertEquals(
        "{'lines':[{'sku':'b','count':1}],'x':1}",
        updated("{'lines':[{'sku':'a','count':1},{'sku':'b','count':2}],'x':1}", change));
  }

  @Test
  void anUpdateThatChangesNothingKeepsTheBytesAndAPutReplacesThem() {
    assertEquals("{ 'x': 1, 'id': 2 }", updated("{ 'x': 1, 'id': 2 }", it -> {}));
    old.put("1", new Old()).await();
    assertEquals("{}", client.kv().get("orders/1").await().orElseThrow().valueText());
  }

  @Test
  void anUnreadableRecordIsNotReplacedOrQuoted() {
    String message =
        assertThrows(
                InvalidRequestException.class, () -> old.encode("1", new Old(), Bytes.of("secret")))
            .getMessage();
    assertFalse(message.contains("secret"), message);
  }
}
