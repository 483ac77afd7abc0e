package dev.balsa.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.client.engine.settings.DurationText;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Messages write durations as people type them, never as {@code PT12S}. */
class DurationTextTest {

  @Test
  void aDurationIsFormattedLikeAFlagValue() {
    Map.of(
            "12s", Duration.ofSeconds(12),
            "1m30s", Duration.ofSeconds(90),
            "250ms", Duration.ofMillis(250),
            "49h", Duration.ofHours(49),
            "1h", Duration.ofHours(1),
            "0ns", Duration.ZERO,
            "-5s", Duration.ofSeconds(-5))
        .forEach((text, duration) -> assertEquals(text, DurationText.of(duration)));
  }

  @Test
  void aTimeoutMessageContainsTheFormattedTimeout() {
    try (BalsaClient client = BalsaClient.connect("127.0.0.1:1")) {
      Reply<?> reply = client.kv().get("k");
      BalsaException late =
          assertThrows(BalsaException.class, () -> reply.await(Duration.ofMillis(1)));
      assertEquals("no response within 1ms", late.getMessage());
    }
  }
}
