package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A store on the heap refuses writes before the heap of its host is full. */
@Timeout(300)
class HeapQuotaTest {

  @Test
  @Tag("extended")
  void rewritingOneKeyIsRefusedInTime() throws Exception {
    assertRefused(1_000, 1);
  }

  @Test
  @Tag("extended")
  void tinyAndHugeValuesAreRefusedInTime() throws Exception {
    assertRefused(1, Integer.MAX_VALUE);
    assertRefused(500_000, 1);
  }

  @Test
  @Tag("extended")
  void byDefaultHistoryMakesRoomForWrites() throws Exception {
    String output = fill(1_000, 1, false);
    assertFalse(output.contains("refused"), output);
  }

  private static void assertRefused(int valueBytes, int keys) throws Exception {
    String output = fill(valueBytes, keys, true);
    assertTrue(output.contains("refused: etcdserver: mvcc: database space exceeded"), output);
  }

  private static String fill(int valueBytes, int keys, boolean keepsHistory) throws Exception {
    ChildJvm.Result application =
        ChildJvm.quick("-Xmx96m", "-XX:+ExitOnOutOfMemoryError")
            .run(HeapFiller.class, valueBytes, keys, keepsHistory);
    String output = application.output();
    System.out.print(output);
    assertEquals(0, application.exitCode(), output);
    assertTrue(output.contains("still readable: true"), output);
    return output;
  }
}
