package dev.balsa.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.platform.memory.MemoryPlan;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemorySettingsTest {
  private static final long MIB = 1 << 20;

  private static MemoryPlan plan(String... flags) {
    BalsaConfig config = CommandLine.parse(List.of(flags), Map.of()).config();
    return MemorySettings.plan(
        config.toBuilder().set(DerivedSettings.EMBEDDED_MEMBERS, 1L).build(), 1_024 * MIB);
  }

  @ParameterizedTest
  @ValueSource(strings = {"--balsa-heap-share-bytes", "--balsa-memory-budget-bytes"})
  void aSizeBeyondTheHeapIsRefused(String flag) {
    assertEquals(
        flag + " is 2048 MiB, but the Java heap has only 1024 MiB: lower it, or raise -Xmx",
        assertThrows(ConfigException.class, () -> plan(flag + "=2147483648")).getMessage());
  }

  @Test
  void theRefusalOfASmallBudgetNamesOneThatWorks() {
    String message =
        assertThrows(ConfigException.class, () -> plan("--balsa-memory-budget-bytes=128"))
            .getMessage();
    assertTrue(
        message.endsWith("is 128 bytes, which is too little: raise it to 62914560 (60 MiB)"),
        message);
    assertEquals(60 * MIB, plan("--balsa-memory-budget-bytes=62914560").budgetBytes());
  }

  @Test
  void theMebibytesThatARefusalNamesAreRoundedUpAndItNamesALargeRequestLimit() {
    String limit = "--max-request-bytes=10000000";
    String message =
        assertThrows(
                ConfigException.class, () -> plan(limit, "--balsa-memory-budget-bytes=100000000"))
            .getMessage();
    assertTrue(message.endsWith("(125 MiB), or lower --max-request-bytes"), message);
    assertEquals(125 * MIB, plan(limit, "--balsa-memory-budget-bytes=" + 125 * MIB).budgetBytes());
  }

  @Test
  void anEmbeddedMemberThatSetsItsShareToZeroGetsThatOfAServer() {
    assertEquals(256 * MIB, plan().shareBytes());
    assertEquals(448 * MIB, plan("--balsa-heap-share-bytes=0").shareBytes());
  }
}
