package dev.balsa.server.platform.tracing;

import dev.balsa.embedded.EmbeddedBalsa;

/** Runs a server and a client that writes and reads through its port. */
public final class ServeOnce implements Runnable {

  @Override
  public void run() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start()) {
      balsa.client().kv().put("k", "v").await();
      balsa.client().kv().get("k").await();
    }
  }
}
