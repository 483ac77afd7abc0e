package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.tools.bench.load.LoadFigures;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LargeStoreRowsTest {

  private static String endpointOf(EmbeddedBalsa balsa) {
    return balsa.endpoints().get(0).replace("http://", "");
  }

  @Test
  @Tag("extended")
  void firstReadsListEveryRangeOnceAndInFull() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      ColdLists.fillUnread(List.of(endpointOf(balsa)), 5_000);
      LoadFigures lists = ColdLists.firstReads(List.of(endpointOf(balsa)), List.of(), 5_000);
      assertEquals(10, lists.operations());
      assertEquals(0, lists.failed(), () -> lists.errors().toString());
    }
  }

  @Test
  @Tag("extended")
  void theTailIsReportedUpToTheWorstRequest() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      List<ServerTurn.Reading> readings =
          new TailLatency(1_000, 500).run(endpointOf(balsa), 0.5, 0);
      assertEquals("1,000 keys, 500 gets and puts/s: worst", readings.get(2).name());
      List<Double> values = readings.stream().map(ServerTurn.Reading::value).toList();
      assertTrue(
          values.get(0) <= values.get(1) && values.get(1) <= values.get(2), readings::toString);
      assertEquals(0, values.get(3), readings::toString);
    }
  }
}
