package dev.balsa.server.api.transport;

import dev.balsa.server.platform.env.HeapProbe;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;

/**
 * Runs tasks on the event loop of a connection, and closes the connection if one ends with an
 * {@link Error}. Netty would only log it, and the client would wait for its response for ever.
 * Netty does the same with an error while it reads.
 */
record ConnectionTasks(Channel channel) implements Executor {
  @SuppressWarnings("UnnecessaryLambda") // has to exist before the heap is full
  private static final BiConsumer<Channel, Throwable> CLOSE =
      (channel, cause) -> channel.unsafe().close(channel.voidPromise());

  @Override
  public void execute(Runnable task) {
    channel.eventLoop().execute(() -> run(task));
  }

  @SuppressWarnings("FutureReturnValueIgnored") // a task that fails ends its call
  void schedule(Runnable task, long afterNanos) {
    channel.eventLoop().schedule(() -> run(task), afterNanos, TimeUnit.NANOSECONDS);
  }

  /** Runs a task here, on the event loop. */
  void run(Runnable task) {
    try {
      task.run();
    } catch (Error e) {
      HeapProbe.handle(CLOSE, channel, e);
      throw e;
    }
  }
}
