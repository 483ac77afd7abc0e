package dev.balsa.server.storage.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.ChildJvm;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Asks a JVM of its own for room, with the collector that the launcher picks for small heaps. */
@Timeout(60)
class FreeHeapTest {

  @Test
  void theHeapHasRoomForWhatFitsAndNoMoreHoweverOftenItIsAsked() throws Exception {
    assertEquals("true true false false ".repeat(Host.ROUNDS), answers(1_000));
  }

  /** Whether what fits is found then depends on the milliseconds between two collections. */
  @Test
  void referencesThatAgeAtOnceAsInANearlyFullHeapNeverFeignRoom() throws Exception {
    String answers = answers(0);
    assertTrue(answers.matches("(\\w+ \\w+ false false )".repeat(Host.ROUNDS)), answers);
  }

  private static String answers(int referenceMillisPerFreeMebibyte) throws Exception {
    Process jvm =
        ChildJvm.quick(
                "-Xmx96m",
                "-XX:+UseSerialGC",
                "-XX:SoftRefLRUPolicyMSPerMB=" + referenceMillisPerFreeMebibyte)
            .process(Host.class)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      return new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      jvm.destroyForcibly();
    }
  }

  /** Keeps 40 MiB, and asks for less and more than the rest. */
  static final class Host {
    static final int ROUNDS = 3;
    static final byte[][] KEPT = new byte[640][64 << 10];

    private Host() {}

    public static void main(String[] args) {
      for (int round = 0; round < ROUNDS; round++) {
        for (long mebibytes : new long[] {30, 45, 60, 80}) {
          System.out.print(HeapHeadroom.isFree(mebibytes << 20) + " ");
        }
      }
      System.out.flush();
    }
  }
}
