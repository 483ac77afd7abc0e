package dev.balsa.server.cluster.peer;

import dev.balsa.raft.Message;
import dev.balsa.raft.MessageType;
import dev.balsa.server.cluster.peer.PeerMethods.Pong;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.member.PeerQueryService;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.metrics.NetworkMetrics;
import dev.balsa.server.storage.store.StoreLocation;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.EventLoopGroup;
import io.prometheus.client.Counter;
import io.prometheus.client.Gauge;
import io.prometheus.client.Histogram;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** The connections to another member. Replaced when its addresses change. Thread-safe. */
final class RemoteMember {

  private static final Log LOG = Log.of(RemoteMember.class);

  private static final int STREAMS = 2;

  /**
   * Election timeouts between attempts to dial a member that is reached over reverse connections.
   */
  private static final long DIAL_AGAIN = 5;

  private static final double NANOS_PER_SECOND = 1e9;

  private final long id;
  private final List<String> urls;
  private final PeerHost host;
  private final PeerTransport transport;
  private final PeerTiming timing;
  private final List<ManagedChannel> channels = new ArrayList<>();
  private final ReverseConnections reverse;
  private final ReverseOffers offers;
  private final PeerStream urgent;
  private final PeerStream bulk;
  private final Counter.Child sentBytes;
  private final Counter.Child sendFailures;
  private final Histogram.Child roundTrips;
  private final Gauge.Child active;
  private final Counter.Child disconnected;
  private final AtomicInteger connectedStreams = new AtomicInteger();

  // Guarded by this.
  private boolean countedActive;
  private boolean closed;

  /** Written by the node agent, and by the thread on which a stream breaks. */
  private volatile long connectedTicks;

  private volatile String refusal = "";

  /** Number of store snapshots sent to the member; each uses the next address. */
  private final AtomicInteger copies = new AtomicInteger();

  private final OutageLog log;

  /**
   * @param urls its peer URLs; each connection attempt uses the next one
   * @param timing timeouts for the member
   */
  RemoteMember(
      long id, List<String> urls, PeerHost host, PeerTransport transport, PeerTiming timing) {
    this.id = id;
    this.urls = List.copyOf(urls);
    this.host = host;
    this.transport = transport;
    this.timing = timing;
    this.log = new OutageLog(id, urls, transport.environment().clock()::nanoTime);
    this.reverse = new ReverseConnections(transport.loops(), timing.connectMillis());
    this.offers = new ReverseOffers(id, transport, timing.timeoutTicks());
    NetworkMetrics metrics = transport.metrics();
    String remote = Long.toHexString(id);
    String local = Long.toHexString(host.memberId());
    this.sentBytes = metrics.peerSentBytes.labels(remote);
    this.sendFailures = metrics.peerSentFailures.labels(remote);
    this.roundTrips = metrics.peerRoundTripSeconds.labels(remote);
    this.active = metrics.activePeers.labels(local, remote);
    this.disconnected = metrics.disconnectedPeers.labels(local, remote);
    this.urgent = stream(PeerMethods.MESSAGES, timing.timeoutTicks());
    this.bulk = stream(PeerMethods.ENTRIES, timing.bulkTimeoutTicks());
  }

  private PeerStream stream(MethodDescriptor<Message, Pong> method, int timeoutTicks) {
    boolean isUrgent = method == PeerMethods.MESSAGES;
    PeerEventLoops loops = transport.loops();
    List<ManagedChannel> each = new ArrayList<>();
    for (String url : urls) {
      each.add(
          isUrgent
              ? loops.open(URI.create(url), loops.messages(), timing.connectMillis())
              : dial(url, loops.messages()));
    }
    channels.addAll(each);
    return new PeerStream(
        each,
        reverse,
        method,
        () -> transport.handshake(id),
        timeoutTicks,
        transport.environment().clock()::nanoTime,
        new Watcher(isUrgent));
  }

  private ManagedChannel dial(String url, EventLoopGroup threads) {
    return transport.loops().openForTransfers(URI.create(url), threads, timing.connectMillis());
  }

  /** Accepts a connection that the member has opened so that this one can call it. */
  void offered(ByteRelay connection) {
    reverse.offered(connection);
  }

  long id() {
    return id;
  }

  /** The peer URLs that this object was created with. */
  List<String> urls() {
    return urls;
  }

  boolean isConnected() {
    return connectedStreams.get() == STREAMS;
  }

  /** Whether it is connected without the help of a reverse connection. */
  boolean isDialled() {
    return isConnected() && !urgent.isReverse();
  }

  /** Why the member rejected this one at the last contact; empty if it did not. */
  String refusal() {
    return refusal;
  }

  /** Ticks since the connection was established; 0 if there is none. */
  long connectedTicks() {
    return isConnected() ? Math.max(1, connectedTicks) : 0;
  }

  void tick() {
    boolean isSilent = urgent.tick();
    if (isSilent) {
      urgent.closeAsDead();
    }
    // Both streams use the same network path. But a transfer that fills a narrow link may starve
    // the urgent stream, so it goes on if it has been answered since that one broke.
    if (bulk.tick() || (bulk.isOpen() ? bulk.isSilentFor(urgent.openTicks()) : isSilent)) {
      bulk.closeAsDead();
    }
    connectedTicks = isConnected() ? connectedTicks + 1 : 0;
    boolean reversed = urgent.isReverse();
    if (reversed && connectedTicks % (DIAL_AGAIN * timing.electionTicks()) == 1) {
      dialAgain();
    }
    String url = urls.get(urgent.urlIndex());
    offers.tick(isConnected() && !reversed ? () -> dial(url, transport.loops().messages()) : null);
  }

  /** Checks whether the member can be dialled again. */
  private void dialAgain() {
    queries(urgent.nextToDial())
        .status(
            answer -> {
              if (answer != null) {
                urgent.redial();
                bulk.redial();
              }
            });
  }

  /**
   * Sends a message. Messages with entries, and those that must not overtake them, use the bulk
   * stream; all others use the urgent stream.
   */
  void send(Message message) {
    boolean hasEntries =
        switch (message.type()) {
          case APPEND, COMMIT, PROPOSE, PROPOSE_REFUSED -> true;
          default -> false;
        };
    int bytes = MessageCodec.size(message);
    switch ((hasEntries ? bulk : urgent).send(message, bytes)) {
      case TAKEN -> sentBytes.inc(bytes);
      case REDUNDANT -> {}
      case DROPPED -> dropped(message);
    }
  }

  /** Handles a message that could not be sent. */
  private void dropped(Message message) {
    sendFailures.inc();
    if (message.type() == MessageType.APPEND || message.type() == MessageType.COMMIT) {
      host.unreachable(id);
    } else if (message.type() == MessageType.PROPOSE) {
      host.undelivered(message);
    }
  }

  /** A client for queries to the member, on the connection of the urgent stream. */
  PeerQueryService queries() {
    return queries(urgent.channel());
  }

  private PeerQueryService queries(ManagedChannel channel) {
    return new RemoteQueryClient(channel, transport.callHandshake(id), timing.callTimeoutNanos());
  }

  /** Prepares the transfer of a store snapshot to the member, over a dedicated connection. */
  OutgoingSnapshot prepare(
      Message message,
      StoreLocation.Outgoing snapshot,
      Environment environment,
      Consumer<OutgoingSnapshot> onDone) {
    String url = urls.get(copies.getAndIncrement() % urls.size());
    ManagedChannel own =
        urgent.isReverse() ? reverse.open() : dial(url, transport.loops().copies());
    return new OutgoingSnapshot(
        message, snapshot, host, transport.metrics(), environment, own, onDone);
  }

  /** Starts a prepared transfer. */
  void start(OutgoingSnapshot sending) {
    sending.start(transport.callHandshake(id));
  }

  /** Ends the connections; returns at once. */
  void close() {
    synchronized (this) {
      closed = true;
    }
    countActive();
    urgent.close();
    bulk.close();
    channels.forEach(ManagedChannel::shutdownNow);
    offers.close();
    reverse.close();
  }

  /**
   * Updates the metric of connected members. For a short time there may be two objects for the same
   * member, an old and a new one.
   */
  private synchronized void countActive() {
    boolean up = isConnected() && !closed;
    if (up && !countedActive) {
      active.inc();
    } else if (!up && countedActive) {
      active.dec();
    }
    countedActive = up;
  }

  /**
   * Whether an attempt ended like one to a port on which no process listens, or one whose member is
   * still starting, and ends the stream without an error.
   */
  private static boolean findsNoMember(Status status) {
    return status.isOk()
        || (status.getCode() == Status.Code.UNAVAILABLE && !status.equals(PeerStream.SILENT));
  }

  private final class Watcher implements PeerStream.Listener {
    private final AtomicBoolean up = new AtomicBoolean();

    /** Only the urgent stream reports round trips, and members that are gone. */
    private final boolean isUrgent;

    /** Whether the stream was connected, has broken since, and this has not been reported. */
    private volatile boolean missed;

    private Watcher(boolean isUrgent) {
      this.isUrgent = isUrgent;
    }

    @Override
    public void connected() {
      missed = false;
      refusal = "";
      if (up.compareAndSet(false, true) && connectedStreams.incrementAndGet() == STREAMS) {
        countActive();
        log.connected(urgent.isReverse());
      }
    }

    @Override
    public void answered(long nanos) {
      if (isUrgent) { // the other stream also gets pongs for its data
        roundTrips.observe(nanos / NANOS_PER_SECOND);
      }
    }

    @Override
    public void broken(Status status, Metadata trailers, List<Message> unsent) {
      connectedTicks = 0;
      boolean refused = status.getCode() == Status.Code.FAILED_PRECONDITION;
      refusal = refused ? String.valueOf(status.getDescription()) : "";
      unsent.forEach(RemoteMember.this::dropped);
      boolean wasUp = up.compareAndSet(true, false);
      if (wasUp && connectedStreams.getAndDecrement() == STREAMS) {
        countActive();
        disconnected.inc();
      }
      host.unreachable(id);
      reportIfGone(wasUp, status);
      if (PeerHandshake.indicatesRemoval(trailers)) {
        host.reportedRemoved(id);
      } else if (PeerService.indicatesDuplicate(trailers)) {
        host.refusedAsDuplicate(id, refusal);
      }
      if (status.getCode() == Status.Code.ABORTED) {
        log.refused(
            "another process took over this member's connection; check whether it runs on a"
                + " copy of the data directory",
            false);
      } else if (refused) {
        // A member that has left is turned away until it stops, and logs its removal itself.
        log.refused(
            "peer rejected this member: " + status.getDescription(),
            PeerHandshake.indicatesRemoval(trailers));
      } else if (!status.equals(PeerStream.MOVED)) {
        if (wasUp) {
          log.lost(status, host.cluster().autopilot().profile(id).isStopping());
        } else {
          log.notOpened(status);
        }
        LOG.debug("peer stream failed", "peer-id", Long.toHexString(id), "status", status);
      }
    }

    /**
     * Reports the member as gone if a connected stream breaks and the next attempt fails at once:
     * then the process has ended. A single broken connection has many possible causes, and silence
     * alone proves nothing on a busy machine.
     */
    private void reportIfGone(boolean wasUp, Status status) {
      if (wasUp) {
        boolean endedHere = status.equals(PeerStream.SILENT) || status.equals(PeerStream.MOVED);
        missed = isUrgent && !endedHere;
      } else if (missed && findsNoMember(status)) {
        missed = false;
        host.gone(id);
      }
    }
  }
}
