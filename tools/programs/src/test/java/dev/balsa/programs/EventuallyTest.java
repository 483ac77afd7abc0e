package dev.balsa.programs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class EventuallyTest {
  private final AtomicInteger polls = new AtomicInteger();

  @Test
  void returnsTheFirstAcceptedValue() {
    assertEquals(3, Eventually.value("three", polls::incrementAndGet, seen -> seen >= 3));
  }

  @Test
  void saysWhatItLastSawAtTheDeadline() {
    String message =
        assertThrows(
                AssertionError.class,
                () -> Eventually.value("no text", Duration.ZERO, () -> "abc", String::isEmpty))
            .getMessage();
    assertTrue(message.endsWith("for: no text; last saw: abc"), message);
  }

  @Test
  void anInterruptEndsTheWaitWithTheLastFailure() {
    Thread.currentThread().interrupt();
    AssertionError error =
        assertThrows(AssertionError.class, () -> Eventually.passes(() -> fail("too early")));
    assertTrue(Thread.interrupted());
    assertEquals("too early", error.getCause().getMessage());
  }

  @Test
  void repeatsOnlyAfterTheToleratedFailure() {
    assertThrows(
        ArithmeticException.class,
        () ->
            Eventually.succeeds(
                IOException.class,
                () -> {
                  throw polls.incrementAndGet() < 3 ? new IOException() : new ArithmeticException();
                }));
    assertEquals(3, polls.get());
  }
}
