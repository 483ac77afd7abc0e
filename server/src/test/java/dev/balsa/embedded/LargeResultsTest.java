package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Get;
import dev.balsa.client.Kv;
import dev.balsa.client.Txn;
import dev.balsa.client.TxnResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Results for a caller in the member's own JVM. */
@Timeout(120)
class LargeResultsTest {

  private static final int KEYS = 8;

  private static Txn lists(int count) {
    Txn txn = Txn.of();
    for (int i = 0; i < count; i++) {
      txn = txn.then(Get.prefix("d/"));
    }
    return txn;
  }

  @Test
  void aResultThatFitsIntoTheHeapArrivesAndOneThatDoesNotIsRefusedWithTheRemedy() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start();
        BalsaClient client = balsa.clientBuilder().build()) {
      Kv kv = client.kv();
      for (int i = 0; i < KEYS; i++) {
        kv.put("d/" + i, String.valueOf(i).repeat(1_000_000)).await();
      }
      TxnResult fitting = kv.commit(lists(5)).await();
      assertEquals(5, fitting.results().size());
      assertEquals(kv.get(Get.prefix("d/")).await().kvs(), fitting.get(4).kvs());

      BalsaException refused = assertThrows(BalsaException.class, kv.commit(lists(128))::await);
      assertTrue(refused.getMessage().contains("heap; ask for fewer keys"), refused.toString());
      assertTrue(kv.get("d/0").await().isPresent());
    }
  }
}
