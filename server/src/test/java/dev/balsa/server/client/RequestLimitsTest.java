package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaException;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.SharedMap;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.Stm;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The error for a request beyond a limit gives its size and the flag, whichever call sent it. */
class RequestLimitsTest extends OnEachServer {

  record Note(String text) {}

  private List<Executable> writesOf(String value) {
    SharedMap<Note> notes = client.kv().map("notes/", Note.class);
    Note note = new Note(value);
    return List.of(
        () -> client.kv().put("a", value).await(),
        () -> client.kv().put("a", value, Duration.ofHours(1)).await(),
        () -> client.kv().putIfAbsent("a", value).await(),
        () -> client.kv().commit(Txn.of(Put.of("a", value))).await(),
        () -> notes.put("a", note).await(),
        () -> notes.putAll(Map.of("a", note)).await(),
        () -> notes.compute("a", (_, _) -> note).await(),
        () -> notes.asMap().put("a", note),
        () -> Stm.with(client).execute(tx -> tx.put("a", value)));
  }

  private static Exception assertGivesSize(Executable call, int bytes) {
    Exception refusal = assertThrows(BalsaException.class, call);
    Matcher size =
        Pattern.compile("(\\d{7}) (bytes|vs).*max-request-bytes").matcher(refusal.getMessage());
    assertTrue(size.find(), refusal.getMessage());
    assertEquals(bytes, Double.parseDouble(size.group(1)), 200);
    return refusal;
  }

  @Test
  void aRequestThatIsTooLarge() {
    for (Executable write : writesOf("x".repeat(1_600_000))) {
      assertTrue(ServerError.REQUEST_TOO_LARGE.is(assertGivesSize(write, 1_600_000)));
    }
    Map<String, Note> mixed = Map.of("a", new Note("x".repeat(1_600_000)), "b", new Note(""));
    assertGivesSize(() -> client.kv().map("notes/", Note.class).putAll(mixed).await(), 1_600_000);
  }

  @Test
  void aRequestThatTheTransportRefuses() {
    String huge = "x".repeat(5_000_000);
    writesOf(huge).forEach(write -> assertGivesSize(write, huge.length()));
    assertGivesSize(() -> client.kv().get(huge).await(), huge.length());
    assertGivesSize(() -> client.auth().addRole(huge).await(), huge.length());
  }

  private static Op[] puts(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> Put.of(prefix + i, "")).toArray(Op[]::new);
  }

  private static void assertCounts(int operations, Executable call) {
    Exception refusal = assertThrows(InvalidRequestException.class, call);
    assertTrue(ServerError.TOO_MANY_OPS.is(refusal));
    assertTrue(
        refusal.getMessage().matches(".* " + operations + " operations.*max-txn-ops.*"),
        refusal.getMessage());
  }

  @Test
  void aTransactionWithTooManyOperations() {
    assertCounts(129, () -> client.kv().commit(Txn.of(puts("a", 129))).await());
    Txn nested = Txn.of(puts("a", 99)).then(Txn.of(puts("b", 29)));
    assertCounts(129, () -> client.kv().commit(nested).await());
    assertCounts(
        130,
        () ->
            Stm.with(client).execute(tx -> IntStream.range(0, 130).forEach(i -> tx.get("a" + i))));
  }
}
