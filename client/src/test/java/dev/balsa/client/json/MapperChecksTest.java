package dev.balsa.client.json;

import static dev.balsa.client.json.Codecs.assertRefused;
import static dev.balsa.client.json.Codecs.read;
import static dev.balsa.client.json.Codecs.updated;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.gson.annotations.SerializedName;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** The two checks for a mapper of the application. */
class MapperChecksTest {

  private static <V> JsonCodec<V> writing(Class<?> type, JsonSerializer<?> format, Class<V> root) {
    return Codecs.with(new GsonBuilder().registerTypeAdapter(type, format).create(), root);
  }

  /** Its equals sees no difference. */
  static final class Card {
    String number = "41111111234";

    @Override
    public boolean equals(Object other) {
      return other instanceof Card;
    }

    @Override
    public int hashCode() {
      return 0;
    }
  }

  record Loan(Set<Card> cards, Map<String, BigDecimal> rates, Date due) {}

  @Test
  void aWriteThatIsMaskedRoundedOrCutFailsAndNamesTheField() throws Exception {
    JsonSerializer<String> masking = (_, _, _) -> new JsonPrimitive("*******1234");
    Loan masked = new Loan(Set.of(new Card()), null, null);
    assertRefused(() -> writing(String.class, masking, Loan.class).write(masked), "cards[].number");

    JsonSerializer<BigDecimal> rounding =
        (it, _, _) -> new JsonPrimitive(it.setScale(2, RoundingMode.HALF_UP));
    JsonCodec<Loan> codec = writing(BigDecimal.class, rounding, Loan.class);
    assertRefused(() -> codec.write(rate("0.0375")), "the field rates.* ");
    assertEquals("{\"rates\":{\"secret\":0.50}}", codec.write(rate("0.5")));
    assertRefused(() -> updated(codec, "{'rates':{'secret':0.0375}}", _ -> rate("0.04")), "rates");

    Gson minutes = new GsonBuilder().setDateFormat("yyyy-MM-dd HH:mm").create();
    Loan due = new Loan(null, null, Date.from(Instant.ofEpochSecond(61)));
    assertRefused(() -> Codecs.with(minutes, Loan.class).write(due), "the field due");
  }

  private static Loan rate(String rate) {
    return new Loan(null, Map.of("secret", new BigDecimal(rate)), null);
  }

  enum Status {
    OPEN
  }

  static final class Ticket {
    Status currentStatus = Status.OPEN;
  }

  @Test
  void aNewConstantInAFieldWithAnInitialValueIsRefusedInAnySpelling() {
    var snake =
        new GsonBuilder().setFieldNamingPolicy(FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES);
    JsonCodec<Ticket> codec = Codecs.with(snake.create(), Ticket.class);
    assertRefused(() -> read(codec, "{'current_status':'NEW'}"), "the field current_status");
    assertRefused(() -> read(codec, "{'currentStatus':'NEW'}"), "the field current_status");
  }

  record Line(@SerializedName(value = "sku", alternate = "code") String sku, int count) {}

  record Order(List<Line> lines) {}

  @Test
  void aReadCallsTheMapperOnceWhoeverWroteTheText() {
    Gson gson = new Gson();
    AtomicInteger reads = new AtomicInteger();
    JsonCodec<Order> codec =
        JsonCodec.of(
            gson::toJson,
            text -> {
              reads.incrementAndGet();
              return gson.fromJson(text, Order.class);
            });
    for (String line :
        List.of(
            "{'count': 1.0, 'sku': '\\u0061'}",
            "{'sku':'a','count':1,'new':[{}]}",
            "{'code':'a','count':1}")) {
      reads.set(0);
      assertEquals(new Line("a", 1), read(codec, "{'lines': [" + line + "]}").lines.getFirst());
      assertEquals(1, reads.get(), line);
    }
  }

  record Contact(String name, String email) {}

  @Test
  void anUpdateKeepsAnAliasThatOnlyTheMapperKnows() throws Exception {
    Gson gson = new Gson();
    JsonCodec<Contact> codec =
        JsonCodec.of(
            gson::toJson, it -> gson.fromJson(it.replace("\"mail", "\"email"), Contact.class));
    assertEquals(
        "{'name':'n','mail':'b','x':'a'}",
        updated(codec, "{'name':'n','mail':'a','x':'a'}", it -> new Contact(it.name, "b")));
  }
}
