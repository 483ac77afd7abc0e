package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TxnTest {

  /** So many that a search through all conditions for each put would take many minutes. */
  private static final int KEYS = 200_000;

  @Test
  void eachPutOfAHugeTransactionFindsItsCondition() {
    Compare[] conditions =
        IntStream.range(0, KEYS)
            .mapToObj(i -> Compare.modRevision(KeyRange.key("k" + i)).equalTo(i % 2))
            .toArray(Compare[]::new);
    Op[] puts =
        IntStream.range(0, KEYS)
            .mapToObj(i -> Put.of("k" + i, "").ofRecord(null))
            .toArray(Op[]::new);
    List<Op> sent =
        Txn.when(conditions).then(puts).withUpdates((put, _) -> put.asUpdate()).success();
    for (int i = 0; i < KEYS; i++) {
      assertEquals(i % 2 == 1, ((Put) sent.get(i)).request().getIgnoreLease());
    }
  }
}
