package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import dev.balsa.client.env.SystemEnvironment;
import dev.balsa.client.recipes.Stm;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** {@code Stm} keeps values and leases intact, and uses the whole size of a transaction. */
@BalsaTest(shared = true)
class StmTest {

  private static final Bytes BINARY = Bytes.of(new byte[] {(byte) 0xff, 0, (byte) 0x80, 1});

  @Test
  void aBinaryValueThatWasReadAsTextIsNotWrittenBack(BalsaClient client) {
    client.kv().put(Bytes.of("from"), BINARY).await();
    Function<Stm.Tx, Void> copy =
        tx -> {
          tx.put("to", tx.get("from").orElseThrow());
          return null;
        };
    IllegalArgumentException refused =
        assertThrows(IllegalArgumentException.class, () -> Stm.with(client).run(copy));
    assertTrue(refused.getMessage().contains("getBytes"), refused.getMessage());
    assertTrue(client.kv().get("to").await().isEmpty());
  }

  @Test
  void binaryKeysAndValuesAreMovedIntactWithTheirLease(BalsaClient client) {
    Lease lease = client.leases().grant(Duration.ofMinutes(10)).await();
    lease.put(BINARY, BINARY).await();
    long seen =
        Stm.with(client)
            .run(
                tx -> {
                  Bytes value = tx.getBytes(BINARY).orElseThrow();
                  tx.putBytes(Bytes.of("to"), value, tx.leaseOfBytes(BINARY));
                  tx.deleteBytes(BINARY);
                  return tx.lease("to");
                });
    KeyValue moved = client.kv().get("to").await().orElseThrow();
    assertEquals(BINARY, moved.value());
    assertEquals(lease.id(), moved.lease());
    assertEquals(lease.id(), seen);
    assertTrue(client.kv().get(BINARY).await().isEmpty());
  }

  @Test
  void aFunctionMayReadAndWriteTheSame128Keys(BalsaClient client) {
    Stm.with(client)
        .run(
            tx -> {
              for (int i = 0; i < 128; i++) {
                tx.put("n/" + i, tx.get("n/" + i).orElse("") + "x");
              }
              return null;
            });
    assertEquals(128, client.kv().get(Get.prefix("n/").countOnly()).await().count());
  }

  @Test
  void aRetryReadsNothingUnlessItHasPausedAfterManyConflicts(EmbeddedBalsa balsa) {
    RequestTap tap = new RequestTap();
    AtomicInteger pauses = new AtomicInteger();
    List<String> attempts = new ArrayList<>();
    try (BalsaClient client = counting(pauses, balsa.clientBuilder().interceptors(tap))) {
      Stm.with(client)
          .run(
              tx -> {
                String read = tx.get("hot").orElse("") + tx.get("cold").orElse("");
                attempts.add(tap.holderChecks() + " reads, " + pauses + " pauses");
                if (read.length() < 16) {
                  Elsewhere.run(() -> balsa.client().kv().put("hot", read + "x").await());
                }
                tx.put("hot", read + "!");
                return null;
              });
      assertEquals("x".repeat(16) + "!", client.kv().get("hot").await().orElseThrow().valueText());
    }
    assertEquals(Collections.nCopies(16, "2 reads, 0 pauses"), attempts.subList(0, 16));
    assertEquals(List.of("4 reads, 1 pauses"), attempts.subList(16, attempts.size()));
  }

  private static BalsaClient counting(AtomicInteger pauses, BalsaClient.Builder builder) {
    new SystemEnvironment() {
      @Override
      public void await(CompletableFuture<?> future, long nanos) {
        pauses.incrementAndGet();
      }
    }.applyTo(builder);
    return builder.build();
  }

  @Test
  void aFunctionWithoutAResultGivesTheRevisionOfItsWrites(BalsaClient client) {
    long revision = Stm.with(client).execute(tx -> tx.put("k", "v"));
    assertEquals(client.kv().get("k").await().orElseThrow().modRevision(), revision);
  }

  @Test
  void itsExceptionsAreBalsasAndKeepTheirTypeThroughAReply(BalsaClient client) {
    Stm once = Stm.with(client).attempts(1);
    Runnable conflict =
        () ->
            once.execute(
                tx -> {
                  String read = tx.get("k").orElse("");
                  Elsewhere.run(() -> client.kv().put("k", read).await());
                  tx.delete("k");
                });
    Runnable missed = () -> once.execute(tx -> tx.require(Compare.exists("none")));
    assertInstanceOf(
        RetryLaterException.class,
        assertThrows(Stm.ConflictException.class, () -> inReply(client, conflict)));
    assertInstanceOf(
        InvalidRequestException.class,
        assertThrows(Stm.ConditionFailedException.class, () -> inReply(client, missed)));
  }

  private static void inReply(BalsaClient client, Runnable work) {
    ((Reply<?>) client.kv().get("k").thenRun(work)).await();
  }

  @Test
  void aConditionThatWasChosenOnAStaleReadIsChosenAgain(BalsaClient client) {
    client.kv().put("pointer", "gone").await();
    client.kv().put("there", "").await();
    String followed =
        Stm.with(client)
            .run(
                tx -> {
                  String target = tx.get("pointer").orElseThrow();
                  if (target.equals("gone")) {
                    Elsewhere.run(() -> client.kv().put("pointer", "there").await());
                  }
                  tx.require(Compare.exists(target));
                  return target;
                });
    assertEquals("there", followed);
  }
}
