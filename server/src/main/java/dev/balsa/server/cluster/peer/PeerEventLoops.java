package dev.balsa.server.cluster.peer;

import dev.balsa.api.FrameLogs;
import dev.balsa.api.GrpcThreads;
import dev.balsa.client.dns.FreshDns;
import dev.balsa.client.dns.HostPort;
import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.platform.env.ChannelTypes;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.HeapProbe;
import dev.balsa.server.platform.env.NettyEventLoops;
import dev.balsa.server.platform.env.PortSockets;
import dev.balsa.server.platform.env.SocketFiles;
import dev.balsa.server.platform.tls.TlsClient;
import io.grpc.ManagedChannel;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.channel.ChannelFactory;
import io.grpc.netty.shaded.io.netty.channel.ChannelOption;
import io.grpc.netty.shaded.io.netty.channel.EventLoop;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.grpc.netty.shaded.io.netty.channel.local.LocalChannel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.grpc.netty.shaded.io.netty.util.concurrent.Future;
import io.grpc.netty.shaded.io.netty.util.concurrent.ScheduledFuture;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The event loops that serve the connections between members, in both directions.
 *
 * <p>One thread serves all message streams and also runs consensus (see {@link LoopAgent}), so that
 * no other thread has to be woken between an incoming message and its answer. Code on this thread
 * must not block. Outgoing store snapshots, whose parts are large, have a thread of their own.
 */
public final class PeerEventLoops implements AutoCloseable {

  /**
   * Interval of HTTP/2 keep-alive pings, for connections that the pings on the streams do not
   * cover.
   */
  private static final long KEEP_ALIVE_SECONDS = 10;

  private static final long KEEP_ALIVE_TIMEOUT_SECONDS = 5;

  /** Stands for any TCP address, as opposed to a Unix domain socket. */
  private static final SocketAddress INTERNET = new InetSocketAddress(0);

  /** The host name for a Unix domain socket whose URL names none. */
  private static final String DEFAULT_SOCKET_HOST = "localhost";

  private final EventLoopGroup messages;
  private final EventLoopGroup copies;

  /** Created first, because it holds no descriptors that a failure would leave open. */
  private final EventLoopGroup inProcess = NettyEventLoops.inProcess("balsa-peer-reverse");

  private final ExecutorService offloaded = GrpcThreads.offload("balsa-peer-offload");
  private final PortSockets sockets = new PortSockets();
  private final List<PortSockets> ports = new CopyOnWriteArrayList<>();
  private final PeerTls tls;

  /** Created for the first call to an https address. */
  private TlsClient outgoing;

  /** Starts no thread yet. */
  public PeerEventLoops(PeerTls tls) {
    this(tls, name -> NettyEventLoops.group(1, name));
  }

  PeerEventLoops(PeerTls tls, Function<String, EventLoopGroup> groups) {
    this.tls = tls;
    messages = groups.apply("balsa-peer");
    try {
      copies = groups.apply("balsa-peer-copies");
    } catch (RuntimeException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      Future<?> unused = messages.shutdownGracefully(0, 200, TimeUnit.MILLISECONDS);
      throw e;
    }
  }

  /** The TLS for calls to https addresses. */
  private synchronized TlsClient outgoing() {
    if (outgoing == null) {
      try {
        outgoing = tls.clientOrPlain();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return outgoing;
  }

  /** The TLS context for calls that use HTTP/1.1 only. */
  public SslContext outgoingHttp1() {
    try {
      return tls.clientOrPlain().http1();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The thread for all message streams and all incoming calls. */
  public EventLoopGroup messages() {
    return messages;
  }

  /** The thread for large outgoing transfers that are not urgent. */
  EventLoopGroup copies() {
    return copies;
  }

  /** The thread for connections inside this JVM, which {@link ReverseConnections} need. */
  EventLoopGroup inProcess() {
    return inProcess;
  }

  /** Creates the sockets for calls to this kind of address, which end with the loops. */
  public ChannelFactory<Channel> calling(SocketAddress address) {
    return sockets.calling(address, socket -> {});
  }

  /** Keeps track of the sockets of a new port, which end with the loops at the latest. */
  public PortSockets newPort() {
    PortSockets port = new PortSockets();
    ports.add(port);
    return port;
  }

  /** Creates a channel to another member's peer URL; it connects on first use. */
  ManagedChannel open(URI url, EventLoopGroup threads, int connectMillis) {
    return open(url, threads, connectMillis, "");
  }

  /**
   * @param serverName the name that the server's certificate must contain; empty for the usual one
   */
  ManagedChannel open(URI url, EventLoopGroup threads, int connectMillis, String serverName) {
    return open(url, threads, connectMillis, serverName, socket -> {});
  }

  private ManagedChannel open(
      URI url,
      EventLoopGroup threads,
      int connectMillis,
      String serverName,
      Consumer<Channel> prepare) {
    boolean file = SocketFiles.isSocketUrl(url);
    SocketAddress socketAddress = file ? SocketFiles.of(url) : INTERNET;
    NettyChannelBuilder builder = file ? toFile(url, socketAddress) : toHost(url);
    ConnectGate gate = new ConnectGate(threads);
    boolean plain = url.getScheme().equals("http") || url.getScheme().equals("unix");
    Consumer<Channel> observe =
        prepare.andThen(socket -> socket.pipeline().addFirst(gate.observer(!plain)));
    builder
        .eventLoopGroup(threads)
        .directExecutor()
        .offloadExecutor(offloaded)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
        .proxyDetector(address -> null)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    if (plain) {
      Consumer<Channel> encrypt =
          socket ->
              tls.secret()
                  .ifPresent(
                      secret ->
                          socket.pipeline().addLast(new TlsDialer(secret, calling(socketAddress))));
      return gate.build(
          builder
              .channelFactory(sockets.calling(socketAddress, observe.andThen(encrypt)))
              .usePlaintext());
    }
    String name = serverName.isEmpty() ? tls.serverName() : serverName;
    if (!name.isEmpty()) {
      builder.overrideAuthority(name);
    }
    TlsClient secure = outgoing();
    return gate.build(
        builder
            .channelFactory(sockets.calling(socketAddress, observe.andThen(secure::observe)))
            .sslContext(secure.context()));
  }

  /** Creates a channel to another member for large messages. */
  ManagedChannel openForTransfers(URI url, EventLoopGroup threads, int connectMillis) {
    return open(
        url,
        threads,
        connectMillis,
        "",
        socket -> socket.pipeline().addFirst(new UserTimeoutRemover()));
  }

  /** Creates a channel to an address inside this JVM; it connects on first use. */
  ManagedChannel openInProcess(SocketAddress socketAddress, int connectMillis) {
    return NettyChannelBuilder.forAddress(socketAddress)
        .overrideAuthority(DEFAULT_SOCKET_HOST)
        .withOption(ChannelOption.SO_KEEPALIVE, null)
        .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis)
        .eventLoopGroup(inProcess)
        .channelFactory(() -> FrameLogs.silenceOutgoing(new LocalChannel()))
        .directExecutor()
        .proxyDetector(address -> null)
        .keepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS)
        .keepAliveTimeout(KEEP_ALIVE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .usePlaintext()
        .build();
  }

  private static NettyChannelBuilder toHost(URI url) {
    return new FreshDns()
        .withoutWarnings()
        .into(NettyChannelBuilder.forTarget(HostPort.of(url).target()));
  }

  /** As in etcd, the server's certificate must match the host in the URL, if there is one. */
  private static NettyChannelBuilder toFile(URI url, SocketAddress socketAddress) {
    String host = HostPort.of(url).host();
    return NettyChannelBuilder.forAddress(ChannelTypes.forChannel(socketAddress))
        .overrideAuthority(host == null ? DEFAULT_SOCKET_HOST : host)
        .withOption(ChannelOption.SO_KEEPALIVE, null); // gRPC's default, which only TCP supports
  }

  /** Whether one of the event loops has ended. */
  boolean hasDeadThread() {
    return NettyEventLoops.hasEnded(messages)
        || NettyEventLoops.hasEnded(copies)
        || NettyEventLoops.hasEnded(inProcess);
  }

  /** Runs an agent on the message thread. */
  public AgentHandle start(Agent agent, Clock clock) {
    LoopAgent handle = new LoopAgent(agent, clock, messages.next());
    handle.wake();
    return handle;
  }

  @Override
  public void close() {
    Future<?> first = copies.shutdownGracefully(0, 200, TimeUnit.MILLISECONDS);
    Future<?> second = messages.shutdownGracefully(0, 200, TimeUnit.MILLISECONDS);
    Future<?> third = inProcess.shutdownGracefully(0, 200, TimeUnit.MILLISECONDS);
    for (Future<?> ended : List.of(first, second, third)) {
      NettyEventLoops.awaitEnd(ended, this::closeLeftovers);
    }
    GrpcThreads.end(offloaded);
  }

  private void closeLeftovers() {
    sockets.closeLeftovers();
    ports.forEach(PortSockets::closeLeftovers);
  }

  /**
   * Runs an agent on a transport's event loop, so that no thread switch is needed between receiving
   * a message, handling it and sending the answer.
   *
   * <p>No matter how often the agent is woken while sockets are read, it runs once afterwards, for
   * everything that was read; what it sends is flushed together after that.
   */
  static final class LoopAgent implements AgentHandle {

    /** How often {@link #close} looks whether the event loop has died. */
    private static final long DEATH_CHECK_MILLIS = 100;

    private final Agent agent;
    private final Clock clock;
    private final EventLoop loop;
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Whether a run is already scheduled. */
    private final AtomicBoolean due = new AtomicBoolean();

    /** The event loop's thread; null before the first run. */
    private volatile Thread thread;

    // The fields below are used on the event loop only.

    private ScheduledFuture<?> alarm;
    private long alarmNanos;
    private boolean done;

    LoopAgent(Agent agent, Clock clock, EventLoop loop) {
      this.agent = agent;
      this.clock = clock;
      this.loop = loop;
    }

    @Override
    public void wake() {
      if (!due.get() && due.compareAndSet(false, true)) {
        try {
          loop.execute(this::turn);
        } catch (RejectedExecutionException e) {
          // The event loop has shut down, so there is nothing left to do; close() follows.
          due.set(false);
        } catch (OutOfMemoryError e) {
          due.set(false); // otherwise no later call would schedule a run
          throw e;
        }
      }
    }

    private void turn() {
      if (thread == null) {
        thread = Thread.currentThread();
      }
      due.set(false);
      if (done) {
        return;
      }
      try {
        if (agent.doWork(clock.nanoTime()) > 0) {
          wake(); // runs after the transport has handled what this run sent
        } else {
          setAlarm();
        }
      } catch (Throwable e) { // an Error must stop the member as surely as an exception
        try {
          agent.onFailure(e);
        } finally {
          end();
        }
      }
    }

    /** Schedules a run at the agent's deadline. */
    private void setAlarm() {
      long deadline = agent.deadlineNanos();
      if (alarm != null && !alarm.isDone() && alarmNanos == deadline) {
        return;
      }
      if (alarm != null) {
        alarm.cancel(false);
        alarm = null;
      }
      if (deadline != Long.MAX_VALUE) {
        alarmNanos = deadline;
        long left = Math.max(0, deadline - clock.nanoTime());
        alarm = loop.schedule(this::onAlarm, left, TimeUnit.NANOSECONDS);
      }
    }

    /** Runs the agent here: a wake-up needs memory, and without it no alarm would follow. */
    private void onAlarm() {
      alarm = null;
      if (!due.get()) {
        turn();
      }
    }

    private void end() {
      done = true;
      try {
        agent.onClose();
      } finally {
        ended.countDown();
      }
      if (alarm != null) { // last, because it needs memory
        alarm.cancel(false);
      }
    }

    private void lastTurn() {
      if (done) {
        return;
      }
      try {
        agent.doWork(clock.nanoTime());
      } catch (Throwable e) {
        agent.onFailure(e);
      } finally {
        end();
      }
    }

    @Override
    public void close() {
      if (loop.inEventLoop()) {
        lastTurn();
        return;
      }
      try {
        loop.execute(this::lastTurn);
      } catch (RejectedExecutionException e) {
        // The event loop is ending; the last turn follows below.
      }
      boolean interrupted = false;
      while (ended.getCount() > 0) {
        if (isLoopGone()) {
          lastTurn(); // no other thread calls the agent any more
          break;
        }
        try {
          var unused = ended.await(DEATH_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
          interrupted = true;
        }
      }
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }

    /** A loop that dies for lack of memory drops its tasks, and may never report its end. */
    private boolean isLoopGone() {
      Thread known = thread;
      return loop.isTerminated() || (known != null && !known.isAlive());
    }
  }
}
