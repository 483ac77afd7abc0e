package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class RetryingStepsTest {

  private final List<String> events = new ArrayList<>();

  private Runnable failingOnce(String name) {
    return () -> {
      events.add(name);
      if (Collections.frequency(events, name) == 1) {
        throw new OutOfMemoryError("thrown by this test");
      }
    };
  }

  private void close(boolean roomReturns) {
    RetryingSteps steps =
        new RetryingSteps(
            () -> List.of(failingOnce("member"), failingOnce("store")),
            () -> events.add("wait") && roomReturns);
    assertThrows(OutOfMemoryError.class, steps::runAll);
  }

  @Test
  void aStepIsCompletedBeforeTheNextOneBegins() {
    close(true);
    assertEquals(List.of("wait", "member", "wait", "member", "store", "wait", "store"), events);
  }

  @Test
  void aHeapThatStaysFullDelaysTheShutdownOnlyOnce() {
    close(false);
    assertEquals(List.of("wait", "member", "store"), events);
  }
}
