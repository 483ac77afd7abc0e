package dev.balsa.jepsen.requests;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedState;
import dev.balsa.embedded.StateChange;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** An application with an embedded member, which takes a server's flags and ends if it fails. */
public final class Host {
  private Host() {}

  /** Runs until it is killed, or its member stops. */
  public static void main(String[] flags) throws InterruptedException {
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
