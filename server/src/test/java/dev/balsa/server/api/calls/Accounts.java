package dev.balsa.server.api.calls;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Eventually;
import dev.balsa.server.platform.memory.MemoryPlan;

/** Memory accounts of a size that a test chooses. */
public final class Accounts {
  private Accounts() {}

  /** That of a server with this heap and an empty store. */
  public static MemoryAccount ofHeap(long bytes) {
    return new MemoryAccount(MemoryPlan.ofServer(bytes), () -> 0);
  }

  /** With the other limits of a large heap. */
  public static MemoryAccount of(long bytes) {
    return new MemoryAccount(MemoryPlan.ofServer(1L << 30), bytes);
  }

  /** One whose clients may leave so much unread, before its reserve for single responses. */
  public static MemoryAccount forUnread(long bytes) {
    return of(3 * bytes);
  }

  /** Waits until everything is released; some of that happens on background threads. */
  public static void assertEmpties(MemoryAccount account) {
    Eventually.passes(
        () ->
            assertTrue(
                account.usedBytes() == 0,
                () ->
                    "%d bytes are left: requests %d, responses %d, streams %d"
                        .formatted(
                            account.usedBytes(),
                            account.requests().usedBytes(),
                            account.unread().bytes(),
                            account.unsent().usedBytes())));
  }
}
