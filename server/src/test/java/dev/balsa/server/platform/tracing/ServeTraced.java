package dev.balsa.server.platform.tracing;

import dev.balsa.embedded.EmbeddedBalsa;

/** Runs a server with tracing enabled. */
public final class ServeTraced implements Runnable {

  @Override
  public void run() {
    EmbeddedBalsa.builder().flag("enable-distributed-tracing", "true").start().close();
  }
}
