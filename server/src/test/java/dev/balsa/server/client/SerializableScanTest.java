package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Get;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.RangeScan;
import dev.balsa.client.Txn;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.Faults;
import dev.balsa.testkit.BalsaTest;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** No page of a serializable scan needs a quorum. */
@BalsaTest(members = 3)
class SerializableScanTest {

  private static final Get ALL = Get.prefix("k").serializable();

  @Test
  void aScanCompletesWithoutAQuorumAlthoughAMemberLacksItsRevision(
      BalsaClient client, EmbeddedBalsa balsa, Faults faults) {
    EmbeddedMember leader = balsa.leader().orElseThrow();
    faults.isolate(balsa.members().stream().filter(it -> !it.equals(leader)).toList().getFirst());
    Op[] puts = IntStream.range(0, 100).mapToObj(i -> Put.of("k" + i, "v")).toArray(Op[]::new);
    long revision = client.kv().commit(Txn.of(puts)).await().revision();
    balsa.members().forEach(faults::isolate);

    int whole = 0;
    for (int i = 0; i < 6; i++) { // the members take turns with the first page
      RangeScan scan = client.kv().scan(ALL, 10).await();
      assertEquals(scan.revision() == revision ? 100 : 0, scan.stream().count());
      whole += scan.revision() == revision ? 1 : 0;
    }
    assertTrue(whole > 0);
  }
}
