package dev.balsa.tools.bench.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class LowLoadTest {

  private static final double SECONDS = 0.5;

  /** The higher of the two rates: 50 puts a second, then 200 with a watcher. */
  private static final double PUTS_PER_NANO = 200 / 1e9;

  private static final int IN_FLIGHT = 10;

  private static long revision(EmbeddedBalsa balsa) {
    return balsa.client().kv().put("other", "").await().header().revision();
  }

  @Test
  @Tag("extended")
  void putsDoNotExceedTheirRateAndHaveALatencyAndAnEvent() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      String endpoint = balsa.endpoints().get(0).replace("http://", "");
      List<Long> pids = List.of(ProcessHandle.current().pid());
      // The first requests in a JVM may take longer than the measurement.
      new LowLoad(endpoint, pids, SECONDS / 5).run("first");
      long before = revision(balsa);
      long beganNanos = System.nanoTime();
      List<ServerTurn.Reading> readings = new LowLoad(endpoint, pids, SECONDS).run("fresh");
      double most = (System.nanoTime() - beganNanos) * PUTS_PER_NANO + 2 * IN_FLIGHT;
      assertTrue(revision(balsa) - before <= most, readings::toString);
      List<Double> values = readings.stream().map(ServerTurn.Reading::value).toList();
      assertEquals(5, values.size(), readings::toString);
      assertTrue(readings.stream().allMatch(each -> each.name().startsWith("fresh: ")));
      assertTrue(values.get(0) > 0 && values.get(0) <= values.get(1), readings::toString);
      assertTrue(values.get(2) > 0, readings::toString);
      assertTrue(values.get(3) <= values.get(4), readings::toString);
    }
  }
}
