package dev.balsa.server.platform.env;

import dev.balsa.api.NettyDefaults;
import dev.balsa.server.platform.logging.LoggedThread;
import io.grpc.netty.shaded.io.netty.channel.DefaultEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.concurrent.ThreadFactory;

/** Creates Netty event loops, which use epoll if available. */
public final class NettyEventLoops {

  private static final long END_MILLIS = 800;

  private NettyEventLoops() {}

  /**
   * Returns daemon event loops that start when they are first used.
   *
   * <p>Netty 4.2 has newer names for these classes. An embedding application may use a gRPC version
   * with Netty 4.1 inside, which has only these.
   */
  @SuppressWarnings("deprecation")
  public static EventLoopGroup group(int threads, String name) {
    NettyDefaults.apply();
    ThreadFactory factory = threads(name);
    // Of a conditional expression, javac 25 records the common superclass, which Netty 4.1 lacks.
    if (Epoll.isAvailable()) {
      return new EpollEventLoopGroup(threads, factory);
    }
    return new NioEventLoopGroup(threads, factory);
  }

  /**
   * Returns one event loop for connections inside this JVM, which socket event loops cannot serve.
   */
  @SuppressWarnings("deprecation")
  public static EventLoopGroup inProcess(String name) {
    return new DefaultEventLoopGroup(1, threads(name));
  }

  /** Whether any of the loops has ended. An {@link Error} ends a loop without a notice. */
  public static boolean hasEnded(EventLoopGroup group) {
    for (EventExecutor loop : group) {
      if (loop.isShuttingDown()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Waits briefly for loops that are shutting down, and then runs the clean-up. If a long task
   * keeps them busy, the clean-up also runs when they have ended.
   */
  public static void awaitEnd(Future<?> ended, Runnable cleanUp) {
    if (!ended.awaitUninterruptibly(END_MILLIS)) {
      Future<?> unused = ended.addListener(late -> cleanUp.run());
    }
    cleanUp.run();
  }

  /** Returns daemon threads that log where the current thread does. */
  private static ThreadFactory threads(String name) {
    Optional<System.Logger> target = LoggedThread.currentTarget();
    return new DefaultThreadFactory(name, true, Thread.currentThread().getPriority()) {
      @Override
      protected Thread newThread(Runnable task, String threadName) {
        Runnable loop =
            () -> {
              try {
                task.run();
              } finally {
                StreamErrorFilter.leave();
              }
            };
        Thread thread =
            target.isEmpty()
                ? super.newThread(loop, threadName)
                : new LoggedThread(loop, target.get());
        thread.setName(threadName);
        StreamErrorFilter.enter(thread);
        return thread;
      }
    };
  }
}
