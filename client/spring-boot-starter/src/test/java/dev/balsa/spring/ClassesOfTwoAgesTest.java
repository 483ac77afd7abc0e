package dev.balsa.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.gson.annotations.SerializedName;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Kv;
import dev.balsa.client.ListKey;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Classes of two ages update the same records in turn, with Balsa's own format, {@code ofJson} and
 * {@link JsonMaps}. Each call fails and names a field, or agrees with a model that has every field.
 */
public class ClassesOfTwoAgesTest {

  private static final Gson GSON = new Gson();

  private static EmbeddedBalsa balsa;
  private static Kv kv;
  private static ConfigurableApplicationContext plain;

  private final long seed = Long.getLong("fuzz.seed", 171);
  private final Random random = new Random(seed);
  private int calls;
  private int failures;

  enum OldRole {
    READER,
    OWNER
  }

  enum Role {
    READER,
    OWNER,
    AUDITOR
  }

  record OldLine(@ListKey String sku, long count, String removed) {}

  record NewLine(@ListKey String sku, long count, BigDecimal price) {}

  record Line(String sku, long count, String removed, BigDecimal price) {}

  /** What all ages have. */
  static class Order<L, R> {
    public long stock;
    public R status;
    public List<R> roles = new ArrayList<>();
    public List<L> lines = new ArrayList<>();
    public Map<String, L> named = new LinkedHashMap<>();
  }

  static final class Old extends Order<OldLine, OldRole> {
    public String mail;
    public int count;
    public List<String> labels = new ArrayList<>();
    public String removed;
  }

  static final class New extends Order<NewLine, Role> {
    @JsonAlias("mail")
    @SerializedName(value = "email", alternate = "mail")
    public String email;

    @JsonAlias("count")
    @SerializedName(value = "quantity", alternate = "count")
    public int quantity;

    @JsonAlias("labels")
    @SerializedName(value = "tags", alternate = "labels")
    public List<String> tags = new ArrayList<>();

    public String added;
  }

  static final class Model extends Order<Line, Role> {
    String mail;
    int count;
    List<String> labels = new ArrayList<>();
    String removed;
    String added;
  }

  private static ConfigurableApplicationContext application(String... arguments) {
    return new SpringApplicationBuilder(OmittedValuesTest.JsonOnly.class)
        .web(WebApplicationType.NONE)
        .bannerMode(Banner.Mode.OFF)
        .run(arguments);
  }

  @BeforeAll
  static void start() {
    balsa = EmbeddedBalsa.start();
    kv = balsa.client().kv();
    plain = application();
  }

  @AfterAll
  static void stop() {
    plain.close();
    balsa.close();
  }

  private static <V> List<SharedMap<V>> forms(Class<V> type) {
    return List.of(
        kv.map("r/", type),
        kv.map("r/", ValueCodec.ofJson(GSON::toJson, text -> GSON.fromJson(text, type))),
        kv.map("r/", new JsonMaps(plain).codec(type)));
  }

  private static String stored() {
    return kv.get("r/1").await().orElseThrow().valueText();
  }

  @Test
  void eachCallFailsOrAgreesWithAModelThatHasEveryField() {
    System.out.println("seed " + seed);
    List<SharedMap<Old>> olds = forms(Old.class);
    List<SharedMap<New>> news = forms(New.class);
    for (int round = 0; round < Integer.getInteger("fuzz.rounds", 45); round++) {
      SharedMap<Old> old = olds.get(round % 3);
      SharedMap<New> current = news.get(round / 3 % 3);
      Model model = new Model();
      (round % 5 == 0 ? current.put("1", new New()) : old.put("1", new Old())).await();
      for (int step = 0; step < 25; step++) {
        update(old, current, model, "v" + step + List.of("", "\"<é\0", "😀").get(step % 3));
        String where = "round " + round + ", step " + step + ": " + stored();
        if (succeeds(() -> current.get("1").await())) {
          assertEquals(text(asNew(model)), text(current.asMap().get("1")), where);
        }
        if (succeeds(() -> old.get("1").await())) {
          assertEquals(text(asOld(model)), text(old.asMap().get("1")), where);
        }
      }
    }
    System.out.println(failures + " of " + calls + " calls failed");
    assertTrue(failures < calls / 5, failures + " of " + calls);
  }

  private static String text(Object value) {
    return GSON.toJson(value);
  }

  private boolean succeeds(Runnable call) {
    String before = stored();
    calls++;
    try {
      call.run();
      return true;
    } catch (InvalidRequestException | IllegalArgumentException e) {
      failures++;
      // Only a new constant, or a value under two names, is a reason.
      assertTrue(
          e.getMessage().matches(".* the field \\S*(status|roles|email|mail|quantity|tags)\\b.*"),
          e.getMessage() + " for " + before);
      assertEquals(before, stored());
      return false;
    }
  }

  private <V> void apply(SharedMap<V> map, Consumer<V> change, Runnable onModel) {
    UnaryOperator<V> function =
        value -> {
          change.accept(value);
          return value;
        };
    if (succeeds(() -> map.compute("1", (_, value) -> function.apply(value)).await())) {
      onModel.run();
    }
  }

  private void update(SharedMap<Old> old, SharedMap<New> current, Model model, String fresh) {
    boolean isOld = random.nextBoolean();
    String text = random.nextInt(3) == 0 ? null : fresh;
    int kind = random.nextInt(14);
    if (kind >= 4) {
      int at = random.nextInt(Math.max(1, model.lines.size()));
      int change = kind < 9 && model.lines.isEmpty() ? 4 : kind;
      Role role = Role.values()[random.nextInt(!isOld && random.nextInt(4) == 0 ? 3 : 2)];
      BigDecimal price = new BigDecimal("1.10000000000000000000010");
      long number = (1L << 60) + random.nextInt(1 << 30);
      Line line = new Line(fresh, number, isOld ? "r" + fresh : null, isOld ? null : price);
      Runnable onModel =
          () ->
              change(
                  model,
                  change,
                  at,
                  line,
                  role,
                  it -> new Line(it.sku, it.count + 1, it.removed, it.price));
      if (isOld) {
        OldRole known = OldRole.valueOf(role.name());
        UnaryOperator<OldLine> edit = it -> new OldLine(it.sku, it.count + 1, it.removed);
        apply(old, it -> change(it, change, at, asOld(line), known, edit), onModel);
      } else {
        UnaryOperator<NewLine> edit = it -> new NewLine(it.sku, it.count + 1, it.price);
        apply(current, it -> change(it, change, at, asNew(line), role, edit), onModel);
      }
    } else if (isOld) {
      switch (kind) {
        case 0 -> {
          String mail = sees("mail") ? text : fresh; // clearing what it cannot see is no change
          apply(old, it -> it.mail = mail, () -> model.mail = mail);
        }
        case 1 -> apply(old, it -> it.count += 5, () -> model.count += 5);
        case 2 -> apply(old, it -> it.labels.addFirst(fresh), () -> model.labels.addFirst(fresh));
        default -> apply(old, it -> it.removed = text, () -> model.removed = text);
      }
    } else {
      switch (kind) {
        case 0 -> apply(current, it -> it.email = text, () -> model.mail = text);
        case 1 -> apply(current, it -> it.quantity += 7, () -> model.count += 7);
        case 2 -> apply(current, it -> it.tags.add(fresh), () -> model.labels.add(fresh));
        default -> apply(current, it -> it.added = text, () -> model.added = text);
      }
    }
  }

  private static <L, R> void change(
      Order<L, R> order, int kind, int at, L line, R role, UnaryOperator<L> edit) {
    switch (kind) {
      case 4 -> order.lines.add(at, line);
      case 5 -> order.lines.remove(at);
      case 6 -> Collections.rotate(order.lines, at);
      case 7 -> order.lines.replaceAll(edit);
      case 8 -> {
        order.lines.removeFirst();
        order.lines.add(line);
      }
      case 9 -> order.named.putIfAbsent("k" + at, line);
      case 10 -> {
        order.named.replaceAll((_, it) -> edit.apply(it));
        order.named = new LinkedHashMap<>(new LinkedHashMap<>(order.named).reversed());
      }
      case 11 -> order.status = role;
      case 12 -> order.roles = new ArrayList<>(List.of(role));
      default -> order.stock += 50_005;
    }
  }

  /** No old class can see a value that a new one has stored under the new name alone. */
  private static boolean sees(String formerName) {
    return GSON.fromJson(stored(), JsonObject.class).has(formerName);
  }

  private static OldLine asOld(Line line) {
    return new OldLine(line.sku, line.count, line.removed);
  }

  private static NewLine asNew(Line line) {
    return new NewLine(line.sku, line.count, line.price);
  }

  /** Where the new name is stored, the old class has a value of its own; a new one refuses two. */
  private static Old asOld(Model model) {
    Old old = copy(model, new Old(), ClassesOfTwoAgesTest::asOld, it -> OldRole.valueOf(it.name()));
    JsonObject stored = GSON.fromJson(stored(), JsonObject.class);
    Old own = GSON.fromJson(stored, Old.class);
    old.mail = stored.has("email") ? own.mail : model.mail;
    old.count = stored.has("quantity") ? own.count : model.count;
    old.labels = stored.has("tags") ? own.labels : model.labels;
    old.removed = model.removed;
    return old;
  }

  private static New asNew(Model model) {
    New current = copy(model, new New(), ClassesOfTwoAgesTest::asNew, role -> role);
    current.email = model.mail;
    current.quantity = model.count;
    current.tags = model.labels;
    current.added = model.added;
    return current;
  }

  private static <L, R, O extends Order<L, R>> O copy(
      Model model, O order, Function<Line, L> line, Function<Role, R> role) {
    order.stock = model.stock;
    order.status = model.status == null ? null : role.apply(model.status);
    order.roles = model.roles.stream().map(role).toList();
    order.lines = model.lines.stream().map(line).toList();
    model.named.forEach((key, value) -> order.named.put(key, line.apply(value)));
    return order;
  }

  record User(
      @JsonAlias("mail") @SerializedName(value = "email", alternate = "mail") String email,
      int stock) {}

  @Test
  void twoValuesOfARenamedFieldAreRefusedAndALeftoverDefaultIsNot() {
    for (SharedMap<User> users : forms(User.class)) {
      for (String json :
          List.of(
              "{'mail':'second','email':'first','stock':1}",
              "{'mail':'second','stock':1,'email':'first'}",
              "{'email':'first','stock':1,'mail':'second'}")) {
        kv.put("r/1", json.replace('\'', '"')).await();
        String message =
            assertThrows(InvalidRequestException.class, () -> users.asMap().get("1")).getMessage();
        assertTrue(message.contains("mail"), message);
      }
      kv.put("r/1", "{\"mail\":null,\"email\":\"a\",\"stock\":1}").await();
      assertEquals(new User("a", 1), users.asMap().get("1"));
    }
  }

  record Stock(int inStock, String shelfName) {}

  @Test
  void aNameInAnotherSpellingIsReadAndUpdatedAsItIsStored() {
    try (var snake = application("--spring.jackson.property-naming-strategy=SNAKE_CASE")) {
      List<SharedMap<Stock>> all = new ArrayList<>(forms(Stock.class));
      all.add(kv.map("r/", new JsonMaps(snake).codec(Stock.class)));
      for (String json :
          List.of(
              "{'inStock':N,'shelfName':'S'}",
              "{'in_stock':N,'shelf_name':'S'}",
              "{'INSTOCK':N,'shelf-name':'S'}")) {
        String form = json.replace('\'', '"');
        for (SharedMap<Stock> map : all) {
          kv.put("r/1", form.replace(":N", ":50005").replace("\"S\"", "\"a\"")).await();
          map.compute("1", (_, it) -> new Stock(it.inStock + 5, it.shelfName + "b")).await();
          assertEquals(form.replace(":N", ":50010").replace("\"S\"", "\"ab\""), stored());
        }
      }
    }
  }

  enum Level {
    LOW,
    HIGH;

    @Override
    public String toString() {
      return "level " + name().charAt(0);
    }
  }

  static class Contact {
    private String eMail;
    private String eTag;
    public Level level;
    public Map<Level, Integer> counts;

    public String getEMail() {
      return eMail;
    }

    public void setEMail(String eMail) {
      this.eMail = eMail;
    }

    public String geteTag() {
      return eTag;
    }

    public void seteTag(String eTag) {
      this.eTag = eTag;
    }
  }

  @Test
  void theRecordsOfBoot3And4ReadAlikeOnBoth() {
    SharedMap<Contact> contacts = kv.map("r/", new JsonMaps(plain).codec(Contact.class));
    for (String json :
        List.of(
            "{'email':'a','eTag':'t','level':'HIGH','counts':{'LOW':1,'HIGH':7}}",
            "{'EMail':'a','eTag':'t','level':'level H','counts':{'level L':1,'level H':7}}")) {
      kv.put("r/1", json.replace('\'', '"')).await();
      contacts
          .compute(
              "1",
              (_, it) -> {
                it.eMail += "b";
                it.counts.merge(Level.LOW, 1, Integer::sum);
                it.counts.remove(Level.HIGH);
                return it;
              })
          .await();
      Contact read = contacts.asMap().get("1");
      assertEquals(
          List.of("ab", "t", Level.HIGH, Map.of(Level.LOW, 2)),
          List.of(read.eMail, read.eTag, read.level, read.counts));
    }
  }

  @Test
  void aFractionIsNotCutOff() {
    kv.put("r/1", "{\"inStock\":1.5}").await();
    for (SharedMap<Stock> map : forms(Stock.class)) {
      String message =
          assertThrows(InvalidRequestException.class, () -> map.asMap().get("1")).getMessage();
      assertTrue(message.contains("inStock"), message);
    }
  }
}
