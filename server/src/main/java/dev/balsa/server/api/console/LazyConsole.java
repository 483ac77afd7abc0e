package dev.balsa.server.api.console;

import dev.balsa.server.platform.errors.EtcdError;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A member's console that opens when it is first used, so that a member without its pages runs no
 * thread for its charts. Thread-safe.
 */
public final class LazyConsole implements AutoCloseable {

  private final Supplier<Console> opener;

  /** Null until it is used. */
  private Console console;

  private boolean closed;

  public LazyConsole(Supplier<Console> opener) {
    this.opener = opener;
  }

  /** Returns the console; null if this object was closed before its first use. */
  public synchronized Console open() {
    if (console == null && !closed) {
      console = opener.get();
    }
    return console;
  }

  /** As {@link Console#serve}. */
  public void serve(ConsoleRequest request, Consumer<ConsoleResponse> reply) {
    Console opened = open();
    if (opened == null) {
      reply.accept(ConsoleResponse.error(503, EtcdError.STOPPED.status()));
    } else {
      opened.serve(request, reply);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (console != null) {
      console.close();
    }
  }
}
