package dev.balsa.jepsen.requests;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedState;
import dev.balsa.embedded.StateChange;
import java.lang.ref.Reference;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** An application with an embedded member, which takes a server's flags and ends if it fails. */
public final class Host {
  /**
   * The system property that makes it hold all but the member's half and an eighth for the
   * collector.
   */
  static final String CROWDED = "host.crowded";

  private static final int BLOCK_BYTES = 4 << 10;

  private Host() {}

  /** Runs until it is killed, or its member stops. */
  public static void main(String[] flags) throws InterruptedException {
    long ownBytes = Boolean.getBoolean(CROWDED) ? Runtime.getRuntime().maxMemory() / 8 * 3 : 0;
    byte[][] own = new byte[(int) (ownBytes / BLOCK_BYTES)][BLOCK_BYTES];
    try {
      run(flags);
    } finally {
      Reference.reachabilityFence(own);
    }
  }

  private static void run(String[] flags) throws InterruptedException {
    EmbeddedBalsa.Builder builder = EmbeddedBalsa.builder();
    for (String flag : flags) {
      String[] parts = flag.substring(2).split("=", 2);
      builder.flag(parts[0], parts.length == 1 ? "true" : parts[1]);
    }
    BlockingQueue<StateChange> changes = new LinkedBlockingQueue<>();
    EmbeddedBalsa balsa = builder.start();
    balsa.onStateChange(changes::add);
    System.out.println("ready to serve client requests");
    StateChange change = changes.take();
    while (change.state() == EmbeddedState.RUNNING) {
      change = changes.take();
    }
    System.out.println(change);

    System.exit(1);
  }
}
