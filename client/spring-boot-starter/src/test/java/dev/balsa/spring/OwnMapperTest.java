package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.google.gson.Gson;
import com.google.gson.annotations.SerializedName;
import dev.balsa.client.Bytes;
import dev.balsa.client.json.JsonCodec;
import java.math.BigDecimal;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The checks behind {@code ofJson} hold with Gson and with a lenient Jackson. */
class OwnMapperTest {

  private final Gson gson = new Gson();
  private final ObjectMapper jackson =
      new ObjectMapper()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.READ_UNKNOWN_ENUM_VALUES_AS_NULL);

  private <V> JsonCodec<V> codec(Class<V> type, boolean withGson) {
    return JsonCodec.of(
        value -> withGson ? gson.toJson(value) : jackson.writeValueAsString(value),
        text -> withGson ? gson.fromJson(text, type) : jackson.readValue(text, type));
  }

  private static <V> JsonCodec<V> own(Class<V> type) {
    return JsonCodec.of(type, Bytes.class, Bytes::utf8, Bytes::of);
  }

  private <V> List<JsonCodec<V>> both(Class<V> type) {
    return List.of(codec(type, true), codec(type, false));
  }

  private static <V> V read(JsonCodec<V> codec, String stored) throws Exception {
    return codec.read(stored.replace('\'', '"'), false);
  }

  private static <V> String updated(JsonCodec<V> codec, String stored, UnaryOperator<V> change)
      throws Exception {
    String written = codec.write(change.apply(read(codec, stored)));
    return codec.merge(stored.replace('\'', '"'), written).replace('"', '\'');
  }

  private static void assertRefused(String field, Executable call) {
    String message = assertThrows(RuntimeException.class, call).getMessage();
    assertTrue(message.startsWith("the field " + field), message);
  }

  record RenamedForJackson(@JsonProperty("mail") String email) {}

  record RenamedAtItsAccessor(String email) {
    @Override
    @JsonProperty("mail")
    public String email() {
      return email;
    }
  }

  record AliasedForJackson(@JsonAlias("mail") @SerializedName("email") String email) {}

  record RenamedForBoth(@JsonProperty("address") @SerializedName("mail") String email, int age) {}

  @Test
  void balsasOwnFormatRefusesAFieldThatOnlyJacksonRenames() throws Exception {
    for (Class<?> type :
        List.of(
            RenamedForJackson.class,
            RenamedAtItsAccessor.class,
            RenamedAtItsInterface.class,
            AliasedForJackson.class)) {
      String message = assertThrows(RuntimeException.class, () -> own(type)).getMessage();
      assertTrue(message.contains("email is called mail for Jackson"), message);
    }
    assertEquals("a@x", read(own(RenamedForBoth.class), "{'mail':'a@x'}").email());
  }

  static final class RenamedAtItsConstructor {
    final String email;

    RenamedAtItsConstructor(@JsonProperty("mail") String email) {
      this.email = email;
    }
  }

  interface HasMail {
    @JsonProperty("mail")
    String email();
  }

  record RenamedAtItsInterface(String email) implements HasMail {}

  static final class Person {
    String firstName;
  }

  @Test
  void itRefusesARecordThatHasAFieldUnderANameThatOnlyJacksonReads() throws Exception {
    JsonCodec<?> codec = own(RenamedAtItsConstructor.class);
    String message =
        assertThrows(RuntimeException.class, () -> read(codec, "{'mail':'a@x'}")).getMessage();
    assertTrue(message.contains("a name that only Jackson reads"), message);
    assertEquals(
        "Ada", read(own(Person.class), "{'first_name':'Ada','full_name':'Ada L'}").firstName);
  }

  @Test
  void itReadsItsOwnNameOfAFieldThatAParameterRenamesForJackson() throws Exception {
    assertEquals("a@x", read(own(RenamedAtItsConstructor.class), "{'email':'a@x'}").email);
  }

  static final class WithUnwrapped {
    int id;
    @JsonUnwrapped Person person;
  }

  static final class WithAnySetter {
    int id;
    @JsonAnySetter Map<String, String> rest;
  }

  record WithFactory(int id, String name) {
    @JsonCreator
    static WithFactory of(@JsonProperty("id") int id, @JsonProperty("active") String name) {
      return new WithFactory(id, name);
    }
  }

  static final class WithFlag {
    int id;
    boolean isActive;
  }

  @Test
  void itRefusesARecordWhoseMissingFieldOnlyJacksonWouldFill() throws Exception {
    for (Class<?> type :
        List.of(WithUnwrapped.class, WithAnySetter.class, WithFactory.class, WithFlag.class)) {
      assertRefused(type.getName(), () -> read(own(type), "{'id':1,'active':true}"));
      assertEquals(type, read(own(type), "{'id':1}").getClass());
    }
  }

  static final class AliasedAtItsConstructor {
    public final String email;

    AliasedAtItsConstructor(@JsonProperty("email") @JsonAlias("mail") String email) {
      this.email = email;
    }
  }

  @Test
  void anAliasOfAParameterIsUpdatedAsItIsStored() throws Exception {
    var codec = codec(AliasedAtItsConstructor.class, false);
    assertEquals(
        "{'mail':'b'}", updated(codec, "{'mail':'a'}", _ -> new AliasedAtItsConstructor("b")));
  }

  @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
  record Clear(String firstName, @SerializedName("email") String email) {
    @JsonCreator
    static Clear of(@JsonProperty("first_name") String name, @JsonProperty("mail") String address) {
      return new Clear(name, address);
    }
  }

  @Test
  void itReadsAClassWhoseStoredNamesAreClearDespiteJacksonsAnnotations() throws Exception {
    assertEquals(
        new Clear("Ada", "a@x"), read(own(Clear.class), "{'first_name':'Ada','email':'a@x'}"));
  }

  record Payload(JsonNode tree) {}

  @Test
  void aTreeOfJacksonIsComparedByItsValues() throws Exception {
    JsonCodec<Payload> codec = codec(Payload.class, false);
    assertEquals("{\"tree\":null}", codec.write(new Payload(null)));
    JsonNode price = jackson.createArrayNode().add(5L).add(new BigDecimal("1.50"));
    assertEquals("{\"tree\":[5,1.50]}", codec.write(new Payload(price)));
    JsonNode exact = jackson.createArrayNode().add(new BigDecimal("0.10000000000000000001"));
    assertRefused("tree", () -> codec.write(new Payload(exact)));
  }

  record Line(String sku, int count) {}

  record Order(List<Line> lines) {}

  @Test
  void elementsThatChangeAndMoveDoNotSwapTheirUnknownFields() {
    String stored = "{'lines':[{'sku':'a','count':1,'x':1},{'sku':'b','count':2,'x':2}]}";
    UnaryOperator<Order> change =
        order ->
            new Order(
                order.lines.stream()
                    .map(it -> new Line(it.sku, 10 - it.count))
                    .sorted(Comparator.comparingInt(Line::count))
                    .toList());
    both(Order.class).forEach(it -> assertRefused("lines", () -> updated(it, stored, change)));
  }

  record Point(int x, int y) {}

  record Shape(List<Point> points) {}

  @Test
  void valuesThatCoincideAfterEditsInPlaceCostNoUnknownField() {
    String stored = "{'points':[{'x':1,'y':5},{'x':2,'y':7},{'x':10,'y':20,'u':2}]}";
    UnaryOperator<Shape> shift =
        shape -> new Shape(shape.points.stream().map(it -> new Point(it.x + 1, it.y + 1)).toList());
    both(Shape.class).forEach(it -> assertRefused("points", () -> updated(it, stored, shift)));
  }

  record Note(String text, String author, int likes) {
    Note {
      text = text == null || text.isBlank() ? null : text;
    }
  }

  @Test
  void aRecordThatTheOwnFormatReadsCanBeUpdatedBesideANull() throws Exception {
    String stored = "{'text':' ','author':null,'likes':1}";
    assertEquals(
        "{'text':' ','author':null,'likes':2}",
        updated(own(Note.class), stored, it -> new Note(it.text, it.author, 2)));
  }

  record Route(List<String> stops) {}

  record Routes(List<Route> all, List<Route> closed) {}

  @Test
  void elementsThatDifferInAnInnerOrderKeepTheirOwnUnknownFields() throws Exception {
    String there = "{'stops':['A','B'],'x':1}";
    String back = "{'stops':['B','A'],'x':2}";
    String form = "{'all':[%s],'closed':[%s]}";
    String stored = form.formatted(there + "," + back, "");
    for (JsonCodec<Routes> codec : both(Routes.class)) {
      assertEquals(
          form.formatted(back + "," + there, ""),
          updated(codec, stored, it -> new Routes(it.all.reversed(), it.closed)));
      assertEquals(
          form.formatted(back, ""),
          updated(codec, stored, it -> new Routes(it.all.subList(1, 2), it.closed)));
      assertEquals(
          form.formatted("", there + "," + back),
          updated(codec, stored, it -> new Routes(it.closed, it.all)));
      Routes turned = new Routes(List.of(), List.of(new Route(List.of("B", "A"))));
      assertRefused("all", () -> updated(codec, form.formatted(there, ""), _ -> turned));
    }
  }

  enum Role {
    @JsonAlias("GUEST")
    @SerializedName(value = "READER", alternate = "GUEST")
    READER,
    OWNER
  }

  record Member(Role role) {}

  record Tolerant(
      @JsonProperty("main") @SerializedName("main") Role first,
      List<Role> roles,
      List<Member> members) {
    Tolerant {
      first = Objects.requireNonNullElse(first, Role.READER);
      roles = roles == null ? null : roles.stream().filter(Objects::nonNull).toList();
      members = members == null ? null : members.stream().filter(it -> it.role != null).toList();
    }
  }

  record Compact(EnumSet<Role> roles, EnumMap<Role, Integer> counts) {}

  @Test
  void aNewConstantIsRefusedEvenIfNoNullRemains() {
    for (JsonCodec<Tolerant> codec : both(Tolerant.class)) {
      assertRefused("main", () -> read(codec, "{'main':'NEW'}"));
      assertRefused("roles", () -> read(codec, "{'roles':['READER','NEW']}"));
      assertRefused("members", () -> read(codec, "{'members':[{'role':'NEW'}]}"));
    }
    assertRefused("roles", () -> read(codec(Compact.class, false), "{'roles':['NEW']}"));
    assertRefused("counts", () -> read(codec(Compact.class, false), "{'counts':{'NEW':1}}"));
  }

  enum Size {
    LARGE;

    @JsonCreator
    static Size of(String text) {
      return Set.of("LARGE", "XL").contains(text) ? LARGE : null;
    }
  }

  record Shirt(EnumSet<Size> sizes) {}

  @Test
  void theAliasOfAConstantIsRead() throws Exception {
    for (JsonCodec<Tolerant> codec : both(Tolerant.class)) {
      assertEquals(
          new Tolerant(Role.READER, List.of(Role.READER), null),
          read(codec, "{'main':'GUEST','roles':['GUEST']}"));
    }
    assertEquals(Set.of(Size.LARGE), read(codec(Shirt.class, false), "{'sizes':['XL']}").sizes);
  }

  record Tagged(
      @JsonAlias("tags") @SerializedName(value = "labels", alternate = "tags") List<String> labels,
      int count) {}

  @Test
  void anEmptyListInFrontOfItsFormerNameIsUnset() throws Exception {
    for (JsonCodec<Tagged> codec : both(Tagged.class)) {
      assertEquals(List.of("b"), read(codec, "{'labels':[],'tags':['b'],'count':0}").labels);
      assertEquals(List.of(), read(codec, "{'tags':['b'],'labels':[],'count':0}").labels);
      assertRefused("labels", () -> read(codec, "{'labels':['a'],'tags':['b'],'count':0}"));
    }
  }

  static final class Login {
    public String name;
    @JsonIgnore public String secret;
    @JsonIgnore public Role role;
  }

  @Test
  void aFieldThatTheLibraryNowIgnoresIsKeptAsUnknown() throws Exception {
    UnaryOperator<Login> rename =
        it -> {
          it.name = "b";
          return it;
        };
    assertEquals(
        "{'name':'b','secret':'s','role':'OWNER'}",
        updated(codec(Login.class, false), "{'name':'a','secret':'s','role':'OWNER'}", rename));
    assertRefused("role", () -> read(codec(Login.class, true), "{'role':'NEW'}"));
  }

  record Document(String id) {}

  @Test
  void aLeadingUnderscoreMakesAnotherName() throws Exception {
    for (JsonCodec<Document> codec : List.of(codec(Document.class, true), own(Document.class))) {
      assertEquals(new Document(null), read(codec, "{'id':null,'_id':'a'}"));
      assertEquals(
          "{'_id':'a','id':'b'}", updated(codec, "{'_id':'a','id':null}", _ -> new Document("b")));
    }
  }

  record Counts(Map<String, Integer> byName) {}

  @Test
  void aNullEntryThatTheLibraryOmitsIsRefused() {
    Counts counts = new Counts(Collections.singletonMap("a", null));
    assertRefused("byName", () -> codec(Counts.class, true).write(counts));
  }
}
