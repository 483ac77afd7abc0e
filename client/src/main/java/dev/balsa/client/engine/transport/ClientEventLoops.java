package dev.balsa.client.engine.transport;

import dev.balsa.api.GrpcThreads;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.epoll.EpollEventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.nio.NioEventLoopGroup;
import io.grpc.netty.shaded.io.netty.util.concurrent.DefaultThreadFactory;
import io.grpc.netty.shaded.io.netty.util.concurrent.EventExecutor;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The event loops of a client's connections. They end with the client. Those that gRPC shares
 * between channels end a second later: if an application server has closed the application's class
 * loader by then, they fail and leave their memory behind.
 */
final class ClientEventLoops implements AutoCloseable {

  /** Enough for a connection to each member of most clusters; their threads start when needed. */
  private static final int MAX_LOOPS = 4;

  private static final long SHUTDOWN_MILLIS = 200;
  private static final long WAIT_MILLIS = 800;

  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private final EventLoopGroup group = group(factory(threads));
  private final ExecutorService offloaded = GrpcThreads.offload("balsa-client-offload");

  private static ThreadFactory factory(List<Thread> created) {
    ThreadFactory named = new DefaultThreadFactory("balsa-client-io", true);
    return task -> {
      Thread thread = named.newThread(task);
      created.add(thread);
      return thread;
    };
  }

  /** Netty 4.2 has newer names for these classes; an older gRPC contains only these. */
  @SuppressWarnings("deprecation")
  private static EventLoopGroup group(ThreadFactory threads) {
    int loops = Math.min(MAX_LOOPS, Runtime.getRuntime().availableProcessors());
    // Of a conditional expression, javac 25 records the common superclass, which Netty 4.1 lacks.
    if (Epoll.isAvailable()) {
      return new EpollEventLoopGroup(loops, threads);
    }
    return new NioEventLoopGroup(loops, threads);
  }

  /** Makes a channel use these event loops, with sockets from this factory. */
  NettyChannelBuilder into(NettyChannelBuilder channel, ChannelFactory<Channel> sockets) {
    return channel
        .eventLoopGroup(group)
        .offloadExecutor(offloaded)
        .intercept(new LateCallGuard())
        .channelFactory(sockets);
  }

  /** Whether a loop has ended. Netty ends one when an {@link Error} reaches it. */
  boolean isBroken() {
    for (EventExecutor loop : group) {
      if (loop.isShuttingDown()) {
        return true;
      }
    }
    return false;
  }

  /** Ends the threads without waiting. */
  void abandon() {
    var unused = group.shutdownGracefully(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
    offloaded.shutdown();
  }

  /** Ends the threads and waits for that, unless a callback on one of them closes the client. */
  @Override
  public void close() {
    var ended = group.shutdownGracefully(0, SHUTDOWN_MILLIS, TimeUnit.MILLISECONDS);
    if (!threads.contains(Thread.currentThread()) && ended.awaitUninterruptibly(WAIT_MILLIS)) {
      joinThreads();
    }
    GrpcThreads.end(offloaded);
  }

  /** Netty reports the end of a loop while its thread still runs, and may still load classes. */
  private void joinThreads() {
    try {
      for (Thread thread : threads) {
        thread.join(WAIT_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
