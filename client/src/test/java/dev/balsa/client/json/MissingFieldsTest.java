package dev.balsa.client.json;

import static dev.balsa.client.json.Codecs.assertRefused;
import static dev.balsa.client.json.Codecs.read;
import static dev.balsa.client.json.Codecs.written;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ImmutableMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import kotlin.Lazy;
import kotlin.LazyKt;
import kotlin.Metadata;
import kotlin.jvm.internal.DefaultConstructorMarker;
import org.junit.jupiter.api.Test;

/** A missing field gets the default that its class declares, or the read says what to add. */
@SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // the codec calls them
class MissingFieldsTest {

  static final class Initialized {
    final String name;
    int limit = 100;

    Initialized(String name) {
      this.name = name;
    }
  }

  static final class Telescoping {
    final String name;
    final int limit;

    Telescoping(String name) {
      this(name, 100);
    }

    Telescoping(String name, int limit) {
      this.name = name;
      this.limit = limit;
    }
  }

  @Test
  void aConstructorThatTakesOnlyFieldsRunsTheInitializers() {
    assertEquals(100, read(Initialized.class, "{'name':'a'}").limit);
    assertEquals(0, read(Initialized.class, "{'name':'a','limit':0}").limit);
    assertEquals(100, read(Telescoping.class, "{'name':'a'}").limit);
    assertNull(read(Telescoping.class, "{'limit':1}").name);
  }

  static final class Tagged {
    final Map<String, String> tags;
    int retries = 3;

    Tagged(Map<String, String> tags) {
      this.tags = ImmutableMap.copyOf(tags);
    }
  }

  @Test
  void itMayCopyAMapIntoOneOfAnotherLibrary() {
    Tagged read = read(Tagged.class, "{'tags':{'a':'b'}}");
    assertEquals(Map.of("a", "b"), read.tags);
    assertEquals(3, read.retries);
  }

  /** As Kotlin compiles {@code class Plan(val name: String, val limit: Int = name.length)}. */
  @Metadata
  static final class Plan {
    final String name;
    final int limit;
    final Lazy<String> title$delegate;

    Plan(String name, int limit) {
      this.name = Objects.requireNonNull(name);
      this.limit = limit;
      title$delegate = LazyKt.lazyOf(name + "!");
    }

    Plan(String name, int limit, int mask, DefaultConstructorMarker marker) {
      this(name, (mask & 2) != 0 ? name.length() : limit);
    }
  }

  /** As Kotlin compiles {@code object Idle}. */
  @Metadata
  static final class Idle {
    public static final Idle INSTANCE = new Idle();
  }

  @Test
  void kotlinsDefaultsLazyPropertiesAndObjectsWork() throws Exception {
    Plan plan = read(Plan.class, "{'name':'abc'}");
    assertEquals("abc!", plan.title$delegate.getValue());
    assertEquals("{'name':'abc','limit':3}", written(Plan.class, plan));
    assertRefused(() -> read(Plan.class, "{'limit':1}"), "missing field name");
    assertSame(Idle.INSTANCE, read(Idle.class, "{}"));
  }

  /** As Lombok compiles {@code @Builder.Default int limit = 100}. */
  static final class Built {
    int limit;

    Built(int limit) {
      this.limit = limit;
    }

    private static int $default$limit() {
      return 100;
    }
  }

  @Test
  void lomboksDefaultsWork() {
    assertEquals(100, read(Built.class, "{}").limit);
  }

  static final class Overwritten {
    String name;
    int limit = 100;

    Overwritten(String name, int limit) {
      this.name = name;
      this.limit = limit;
    }
  }

  @Test
  void aReadFailsOnlyIfAnInitializerCannotRun() {
    assertRefused(
        () -> read(Overwritten.class, "{'name':'a'}"), "field limit", "without parameters");
    assertNull(read(Overwritten.class, "{'limit':1}").name);
  }

  static final class Swapped {
    final String first;
    final String last;

    Swapped(String family, String given) {
      first = given;
      last = family.strip();
    }
  }

  @Test
  void aConstructorNeitherChangesNorRefusesAWholePlainObject() throws Exception {
    for (String each : List.of("{'first':'a','last':' b'}", "{'first':null,'last':null}")) {
      assertEquals(each, written(Swapped.class, read(Swapped.class, each)));
    }
  }

  record User(String name, List<String> roles, Map<String, String> labels, List<String> tags) {
    User {
      name = name.strip();
      roles = List.copyOf(roles);
      labels = Map.copyOf(labels);
      tags = tags == null ? List.of("new") : tags;
    }
  }

  @Test
  void onlyACollectionWhoseNullIsRefusedBecomesEmpty() {
    assertEquals(new User("a", List.of(), Map.of(), null), read(User.class, "{'name':'a'}"));
    assertRefused(() -> read(User.class, "{'tags':[]}"), "missing fields name, roles, labels");
  }

  static final class Bean {
    String name;
    String email;

    public void setMail(String mail) {
      email = mail;
    }
  }

  @Test
  void anOldSetterIsNoReasonToRefuseARecord() {
    assertNull(read(Bean.class, "{'name':'b','mail':'a'}").email);
  }

  static final class Club {
    final String owner;
    final List<String> members;
    int limit;

    Club(String owner, List<String> members) {
      this.owner = owner;
      this.members = members;
      members.add(owner);
    }
  }

  /** Its equals sees only the ID. */
  static final class Address {
    String id;
    boolean main;

    @Override
    public boolean equals(Object other) {
      return other instanceof Address it && id.equals(it.id);
    }

    @Override
    public int hashCode() {
      return id.hashCode();
    }
  }

  static final class Customer {
    final Address home;

    Customer(Address home) {
      this.home = home;
      home.main = true;
    }
  }

  static final class Parcel {
    final Address to = new Address();

    Parcel(Address to) {
      this.to.id = to.id;
    }
  }

  @Test
  void whatAConstructorDoesToItsArgumentsIsNotRead() {
    for (String rest : List.of("", ",'limit':1")) {
      String stored = "{'owner':'a','members':['a']" + rest + "}";
      assertEquals(List.of("a"), read(Club.class, stored).members);
    }
    assertFalse(read(Customer.class, "{'home':{'id':'1','main':false}}").home.main);
    assertTrue(read(Parcel.class, "{'to':{'id':'1','main':true}}").to.main);
  }

  static final class Price {
    String currency;
    long cents;
    boolean gross;

    Price(String text) {
      cents = Long.parseLong(text.substring(4));
      currency = text.substring(0, 3);
    }
  }

  @Test
  void aConstructorForAnotherPurposeDoesNotRefuseARecordThatLacksAField() {
    assertEquals(5, read(Price.class, "{'currency':'EUR','cents':5}").cents);
  }

  /** As Kotlin compiles a companion with {@code @JvmField val INSTANCE = Quota(1)}. */
  @Metadata
  static final class Quota {
    public static final Quota INSTANCE = new Quota(1);
    final int limit;

    Quota(int limit) {
      this.limit = limit;
    }
  }

  static class Labelled {
    final String label = String.valueOf(1);
  }

  @Metadata
  static final class Done extends Labelled {
    public static final Done INSTANCE = new Done();
  }

  @Test
  void onlyAnObjectOfKotlinIsReadAsItsInstance() {
    assertEquals(5, read(Quota.class, "{'limit':5}").limit);
    assertSame(Done.INSTANCE, read(Done.class, "{}"));
  }
}
