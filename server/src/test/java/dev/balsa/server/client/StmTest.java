package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Bytes;
import dev.balsa.client.Get;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Lease;
import dev.balsa.client.recipes.Stm;
import dev.balsa.testkit.BalsaTest;
import java.time.Duration;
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
}
