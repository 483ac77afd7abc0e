package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFilter;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonManagedReference;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonProperty.Access;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.SharedMap;
import dev.balsa.spring.test.WithBalsa;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.autoconfigure.json.AutoConfigureJson;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;
import org.springframework.util.Assert;

/** What {@link JsonMaps} stores reads back whole, or the class is refused. */
public class StoredClassesTest {

  private static final ZonedDateTime PARIS =
      ZonedDateTime.parse("2030-07-01T12:00+02:00[Europe/Paris]");

  private static TestContextManager spring;
  private static JsonMaps maps;
  private static BalsaClient client;

  @StarterOnly
  static class Application {}

  /** Started by hand, because Spring 7's extension needs a newer JUnit. */
  @JsonTest(properties = "spring.jackson.property-naming-strategy=SNAKE_CASE")
  @ContextConfiguration(classes = StoredClassesTest.Application.class)
  @WithBalsa
  @DirtiesContext
  static class Slice {}

  @BeforeAll
  static void start() {
    spring = new TestContextManager(Slice.class);
    maps = spring.getTestContext().getApplicationContext().getBean(JsonMaps.class);
    client = spring.getTestContext().getApplicationContext().getBean(BalsaClient.class);
  }

  @AfterAll
  static void stop() throws Exception {
    spring.afterTestClass();
  }

  record Ignored(String name, @JsonIgnore String lost) implements Shape {}

  record WriteOnly(String name, @JsonProperty(access = Access.WRITE_ONLY) String lost) {}

  record ReadOnly(String name, @JsonProperty(access = Access.READ_ONLY) String lost) {}

  static class ReadOnlyBean {
    @JsonProperty(access = Access.READ_ONLY)
    public List<String> lost;
  }

  @JsonIgnoreProperties(value = "lost", allowGetters = true)
  record Listed(String name, String lost) {}

  static class NoGetter {
    String lost;
  }

  static class Inherited extends NoGetter {
    public String name;
  }

  record Nested(Map<String, List<Optional<Ignored[]>>> all) {}

  record Plain(String firstName, String lost) {}

  record Filtered(@JsonIgnoreProperties("lost") List<Plain> all) {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes(@JsonSubTypes.Type(Ignored.class))
  interface Shape {}

  @Test
  void aClassWithAFieldThatWouldBeLostIsRefusedWithItsNameAndTheRemedy() {
    for (Class<?> type :
        List.of(
            Ignored.class,
            WriteOnly.class,
            ReadOnly.class,
            ReadOnlyBean.class,
            Listed.class,
            NoGetter.class,
            Inherited.class,
            Nested.class,
            Filtered.class,
            Shape.class)) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> maps.of("a/", type), type.getName())
              .getMessage();
      assertTrue(message.contains(".lost,") && message.contains("transient"), message);
    }
  }

  static class Id {
    private final String text;

    @JsonCreator(mode = JsonCreator.Mode.DELEGATING)
    Id(String text) {
      this.text = text;
    }

    @JsonValue
    String asJson() {
      return text;
    }
  }

  static class Part {
    @JsonBackReference public Order order;
    public int number;
  }

  static class Order {
    private final List<String> lines = new ArrayList<>();
    private final Map<String, Object> others = new HashMap<>();
    private boolean isPaid;
    transient int cached;
    public Id id;
    public Order next;
    @JsonManagedReference public Part part;

    @JsonUnwrapped(prefix = "by_")
    public Person buyer;

    @JsonProperty("remark")
    String note;

    public List<String> getLines() {
      return lines;
    }

    public int getSize() {
      return lines.size();
    }

    public boolean isPaid() {
      return isPaid;
    }

    public void setPaid(boolean paid) {
      isPaid = paid;
    }

    @JsonAnyGetter
    Map<String, Object> more() {
      return others;
    }

    @JsonAnySetter
    void more(String name, Object value) {
      others.put(name, value);
    }
  }

  static class Person {
    public String firstName;
  }

  @Test
  void ordinaryBeansAreAcceptedAndAListWithOnlyAGetterReadsBack() {
    SharedMap<Order> orders = maps.of("orders/", Order.class);
    orders.put("1", new Order()).await();
    for (String line : List.of("a", "b", "c")) {
      orders
          .compute(
              "1",
              (id, order) -> {
                order.getLines().add(line);
                return order;
              })
          .await();
    }
    assertEquals(List.of("a", "b", "c"), orders.asMap().get("1").getLines());
  }

  static class Flat {
    private String _id;
    private int m2;

    @JsonProperty("_id") // Jackson 3 does not find these two by their names
    public String get_id() {
      return _id;
    }

    @JsonProperty("_id")
    public void set_id(String id) {
      _id = id;
    }

    public int getM2() {
      return m2;
    }

    public void setM2(int area) {
      m2 = area;
    }
  }

  @Test
  void aGetterMayRepeatWhatLooksLikeThePrefixOfItsField() {
    Map<String, Flat> flats = maps.of("flats/", Flat.class).asMap();
    Flat flat = new Flat();
    flat.set_id("a");
    flat.setM2(70);
    flats.put("1", flat);
    assertEquals("a", flats.get("1").get_id());
    assertEquals(70, flats.get("1").getM2());
  }

  static class Animal {
    public String name = "";
  }

  static class Dog extends Animal {
    public int tricks;
  }

  record Kennel(Dog guard, Map<String, List<Animal>> guests) {}

  static class Box<T> {
    public T content;
  }

  static class Crate<T> extends Box<T> {}

  interface Unmarked {}

  record Marker() implements Unmarked {}

  private static <V> void assertNotStored(SharedMap<V> map, V value, String... reasons) {
    for (int attempt = 0; attempt < 2; attempt++) {
      String message =
          assertThrows(IllegalArgumentException.class, () -> map.put("1", value)).getMessage();
      assertTrue(Arrays.stream(reasons).allMatch(message::contains), message);
    }
    assertEquals(0, map.count().await());
  }

  @Test
  void aSubclassThatWouldReadBackAsItsSuperclassIsNotStored() {
    assertNotStored(maps.of("a/", Animal.class), new Dog(), "$Dog would", "@JsonTypeInfo");
    Kennel kennel = new Kennel(new Dog(), Map.of("a", List.of(new Animal(), new Dog())));
    assertNotStored(maps.of("a/", Kennel.class), kennel, "$Dog would");
    assertNotStored(
        maps.of("a/", new ParameterizedTypeReference<List<Animal>>() {}),
        List.of(new Dog()),
        "$Dog would");
    assertNotStored(
        maps.of("a/", new ParameterizedTypeReference<Box<String>>() {}),
        new Crate<>(),
        "$Crate would");
    assertNotStored(maps.of("a/", Unmarked.class), new Marker(), "$Marker would");

    Map<String, Animal> animals = maps.of("animals/", Animal.class).asMap();
    animals.put("1", new Animal() {});
    assertEquals("", animals.get("1").name);
  }

  abstract static class Money {
    @JsonCreator
    static Money of(@JsonProperty("cents") long cents) {
      return new GeneratedMoney(cents);
    }

    public abstract long getCents();
  }

  static final class GeneratedMoney extends Money {
    private final long cents;

    GeneratedMoney(long cents) {
      this.cents = cents;
    }

    @Override
    public long getCents() {
      return cents;
    }
  }

  @Test
  void aFactoryMayChooseTheSubclass() {
    Map<String, Money> prices = maps.of("prices/", Money.class).asMap();
    prices.put("1", Money.of(5));
    assertEquals(5, prices.get("1").getCents());
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  interface Event {}

  record Login(String user, List<Event> causes) implements Event {}

  record Secret(@JsonIgnore String lost) implements Event {}

  record Timed(ZonedDateTime at) implements Event {}

  record Pen(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) List<Animal> all, Object anything) {}

  @Test
  void aSubclassThatNoAnnotationListsIsCheckedWhenItIsStored() {
    SharedMap<Event> events = maps.of("events/", Event.class);
    assertNotStored(events, new Secret("a"), "$Secret.lost,");
    assertNotStored(events, new Login("ada", List.of(new Secret("a"))), "$Secret.lost,");
    assertNotStored(events, new Timed(PARIS), "$Timed", "@JsonSubTypes");
    Login login = new Login("ada", List.of(new Login("bob", List.of())));
    events.put("1", login).await();
    assertEquals(login, events.asMap().get("1"));

    SharedMap<Pen> pens = maps.of("pens/", Pen.class);
    assertNotStored(pens, new Pen(List.of(), new Ignored("a", "b")), "$Ignored.lost,");
    pens.put("1", new Pen(List.of(new Dog()), new Animal())).await();
    assertEquals(Dog.class, pens.asMap().get("1").all().get(0).getClass());
    assertEquals(Map.of("name", ""), pens.asMap().get("1").anything());
  }

  static class Settings {
    public String theme = "dark";
    public List<String> tags;
    public Map<String, String> labels = new HashMap<>();

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    public int limit = 10;

    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    public String title = "untitled";

    private String owner;

    public String getOwner() {
      return owner;
    }

    public void setOwner(String owner) {
      this.owner = owner.strip();
    }
  }

  @JsonFilter("forHttp")
  record Sparse(String name, List<String> tags) {}

  @ParameterizedTest
  @ValueSource(strings = {"non_null", "non_absent", "non_empty", "non_default"})
  void aValueThatTheMapperWouldOmitReadsBack(String inclusion) {
    try (var app =
        new SpringApplicationBuilder(JsonOnly.class)
            .web(WebApplicationType.NONE)
            .bannerMode(Banner.Mode.OFF)
            .run("--spring.jackson.default-property-inclusion=" + inclusion)) {
      JsonMaps omitting = new JsonMaps(app);
      SharedMap<Settings> all = client.kv().map("settings/", omitting.codec(Settings.class));
      all.put("1", new Settings()).await();
      all.compute(
              "1",
              (id, it) -> {
                it.theme = null;
                it.tags = List.of();
                it.labels.put("none", null);
                it.limit = 0;
                it.title = "";
                return it;
              })
          .await();
      Settings read = all.asMap().get("1");
      assertEquals(
          Arrays.asList(null, List.of(), Collections.singletonMap("none", null), 0, "", null),
          Arrays.asList(read.theme, read.tags, read.labels, read.limit, read.title, read.owner));

      SharedMap<Sparse> sparse = client.kv().map("sparse/", omitting.codec(Sparse.class));
      assertEquals("{\"tags\":[]}", sparse.encode("1", new Sparse(null, List.of())).utf8());
    }
  }

  @AutoConfigureJson
  static class JsonOnly {}

  @JsonInclude(JsonInclude.Include.NON_DEFAULT)
  static class Endpoint {
    private int port;

    public int getPort() {
      return port;
    }

    public void setPort(int port) {
      Assert.isTrue(port > 0, "not a port");
      this.port = port;
    }
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  static class Note {
    public final String title;
    private String text;

    Note(@JsonProperty("title") String title) {
      this.title = title;
    }

    public String getText() {
      return text;
    }

    public void setText(String text) {
      this.text = text.strip();
    }
  }

  @Test
  void aValueThatTheClassWouldRefuseToReadStaysOmitted() {
    Map<String, Note> notes = maps.of("notes/", Note.class).asMap();
    notes.put("1", new Note("a"));
    assertEquals("a", notes.get("1").title);

    Map<String, Endpoint> endpoints = maps.of("endpoints/", Endpoint.class).asMap();
    endpoints.put("1", new Endpoint());
    assertEquals(0, endpoints.get("1").getPort());
  }

  @JsonInclude(JsonInclude.Include.NON_EMPTY)
  static class TaggedNote extends Note {
    public List<String> tags;

    TaggedNote(@JsonProperty("title") String title) {
      super(title);
    }
  }

  @Test
  void anObjectThatReadsBackNeitherWithNorWithoutItsOmittedValuesIsNotStored() {
    TaggedNote note = new TaggedNote("a");
    note.tags = List.of();
    assertNotStored(maps.of("a/", TaggedNote.class), note, "$TaggedNote", "@JsonInclude");
  }

  static class Cached {
    private String eTag;

    @JsonProperty("eTag") // Jackson 3 does not find these two by their names
    public String geteTag() {
      return eTag;
    }

    @JsonProperty("eTag")
    public void seteTag(String eTag) {
      this.eTag = eTag;
    }
  }

  @Test
  void aGetterMayKeepTheSmallFirstLetterOfItsField() {
    Map<String, Cached> all = maps.of("cached/", Cached.class).asMap();
    Cached cached = new Cached();
    cached.seteTag("a");
    all.put("1", cached);
    assertEquals("a", all.get("1").geteTag());
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  sealed interface Reminder {}

  record Once(ZonedDateTime at) implements Reminder {}

  @Test
  void theSubclassesOfASealedTypeNeedNoListToKeepTheirZones() {
    Map<String, Reminder> reminders = maps.of("reminders/", Reminder.class).asMap();
    reminders.put("1", new Once(PARIS));
    assertEquals(new Once(PARIS), reminders.get("1"));
  }

  record OldUser(String name) {}

  record NewUser(String name, int logins, String address) {}

  @Test
  void aClassThatGainsFieldsReadsOldRecordsAndTheOldClassKeepsThem() {
    SharedMap<OldUser> old = maps.of("users/", OldUser.class);
    SharedMap<NewUser> current = maps.of("users/", NewUser.class);
    old.put("1", new OldUser("Ada")).await();
    assertEquals(new NewUser("Ada", 0, null), current.asMap().get("1"));

    current.put("1", new NewUser("Ada", 3, "London")).await();
    old.compute("1", (id, user) -> new OldUser("Ada L.")).await();
    assertEquals(new NewUser("Ada L.", 3, "London"), current.asMap().get("1"));
  }

  record Meeting(ZonedDateTime start, List<OffsetDateTime> reminders) {}

  record Patterned(@JsonFormat(pattern = "yyyy-MM-dd HH:mmXXX") ZonedDateTime start) {}

  @Test
  void timesKeepTheirZonesAndThoseWithoutOneStillRead() {
    Map<String, Meeting> meetings = maps.of("meetings/", Meeting.class).asMap();
    Meeting meeting = new Meeting(PARIS, List.of(PARIS.toOffsetDateTime()));
    meetings.put("1", meeting);
    assertEquals(meeting, meetings.get("1"));

    client.kv().put("meetings/2", "{\"start\":\"2030-07-01T12:00:00+02:00\"}").await();
    assertEquals(PARIS.toInstant(), meetings.get("2").start().toInstant());

    Map<String, Patterned> patterned = maps.of("patterned/", Patterned.class).asMap();
    patterned.put("1", new Patterned(PARIS));
    assertEquals(PARIS.toInstant(), patterned.get("1").start().toInstant());
  }
}
