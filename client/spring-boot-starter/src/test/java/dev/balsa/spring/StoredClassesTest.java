package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonBackReference;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.autoconfigure.json.JsonTest;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContextManager;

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

  /** As Lombok's {@code @Value} makes it: written as "lost", and read as "isLost". */
  static class Misnamed {
    private final boolean isLost;

    Misnamed(@JsonProperty("isLost") boolean isLost) {
      this.isLost = isLost;
    }

    public boolean isLost() {
      return isLost;
    }
  }

  static class Aliased {
    private final boolean isOpen;

    Aliased(@JsonProperty("isOpen") @JsonAlias("open") boolean isOpen) {
      this.isOpen = isOpen;
    }

    public boolean isOpen() {
      return isOpen;
    }
  }

  @Test
  void aFieldMustBeReadUnderTheNameThatIsWritten() {
    assertNotStored(maps.of("a/", Misnamed.class), new Misnamed(true), "the field isLost");

    Map<String, Aliased> doors = maps.of("doors/", Aliased.class).asMap();
    doors.put("1", new Aliased(true));
    assertTrue(doors.get("1").isOpen());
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

  private static <V> void assertLost(Class<V> type, V value) {
    assertNotStored(maps.of("a/", type), value, "lost would not read back", "transient");
  }

  @Test
  void aValueWithAFieldThatWouldBeLostIsRefusedWithItsNameAndTheRemedy() {
    Ignored ignored = new Ignored("a", "b");
    Inherited inherited = new Inherited();
    inherited.lost = "b";
    ReadOnlyBean bean = new ReadOnlyBean();
    bean.lost = List.of("b");
    assertLost(Ignored.class, ignored);
    assertLost(Shape.class, ignored);
    assertLost(WriteOnly.class, new WriteOnly("a", "b"));
    assertLost(ReadOnly.class, new ReadOnly("a", "b"));
    assertLost(ReadOnlyBean.class, bean);
    assertLost(Listed.class, new Listed("a", "b"));
    assertLost(Inherited.class, inherited);
    assertLost(
        Nested.class, new Nested(Map.of("k", List.of(Optional.of(new Ignored[] {ignored})))));
    assertLost(Filtered.class, new Filtered(List.of(new Plain("a", "b"))));
  }

  record Minutes(@JsonFormat(pattern = "yyyy-MM-dd HH:mmXXX") OffsetDateTime lost) {}

  @Test
  void aTimeThatItsPatternWouldCutIsRefused() {
    assertLost(Minutes.class, new Minutes(PARIS.toOffsetDateTime().plusSeconds(1)));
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

    @JsonProperty("remark")
    String note;

    public List<String> getLines() {
      return lines;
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

  record Signed(String text, @JsonUnwrapped(prefix = "by_") Person author) {}

  @Test
  void aRecordMayHaveAnUnwrappedComponent() {
    Map<String, Signed> letters = maps.of("letters/", Signed.class).asMap();
    Person ada = new Person();
    ada.firstName = "Ada";
    letters.put("1", new Signed("a", ada));
    assertEquals("Ada", letters.get("1").author().firstName);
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
    assertNotStored(
        maps.of("a/", Animal.class), new Dog(), "the value would not", "with its class");
    Kennel kennel = new Kennel(new Dog(), Map.of("a", List.of(new Animal(), new Dog())));
    assertNotStored(maps.of("a/", Kennel.class), kennel, "the field guests.*[] would");
    assertNotStored(
        maps.of("a/", new ParameterizedTypeReference<List<Animal>>() {}),
        List.of(new Dog()),
        "would not read back");
    assertNotStored(
        maps.of("a/", new ParameterizedTypeReference<Box<String>>() {}),
        new Crate<>(),
        "would not read back");
    assertNotStored(maps.of("a/", Unmarked.class), new Marker(), "is not readable");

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
    assertNotStored(events, new Secret("a"), "the field lost");
    assertNotStored(events, new Login("ada", List.of(new Secret("a"))), "the field causes[].lost");

    Login login = new Login("ada", List.of(new Timed(PARIS)));
    events.put("1", login).await();
    assertEquals(login, events.asMap().get("1"));

    SharedMap<Pen> pens = maps.of("pens/", Pen.class);
    assertNotStored(pens, new Pen(List.of(), new Animal()), "the field anything");
    pens.put("1", new Pen(List.of(new Dog()), Map.of("name", ""))).await();
    assertEquals(Dog.class, pens.asMap().get("1").all().get(0).getClass());
    assertEquals(Map.of("name", ""), pens.asMap().get("1").anything());
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
  sealed interface Result<T> {}

  record One<T>(T value) implements Result<T> {}

  record Many<T>(List<T> values) implements Result<List<T>> {}

  record Count(Result<Integer> result) {}

  @Test
  void aSubclassWhoseTypeArgumentsDoNotFitIsNoObstacle() {
    Map<String, Count> counts = maps.of("counts/", Count.class).asMap();
    counts.put("1", new Count(new One<>(3)));
    assertEquals(new Count(new One<>(3)), counts.get("1"));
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
