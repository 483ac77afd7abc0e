package dev.balsa.server.cluster.peer;

import dev.balsa.server.platform.logging.Log;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.bootstrap.Bootstrap;
import io.grpc.netty.shaded.io.netty.channel.ChannelFuture;
import io.grpc.netty.shaded.io.netty.channel.local.LocalChannel;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.MetadataUtils;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Connections that this member opens so that another one that cannot dial it can still call it: see
 * {@link ReverseConnections}. Some are kept ready until the other member connects by itself.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the listener is notified
final class ReverseOffers implements AutoCloseable {

  /** One for each message stream; a used connection is replaced, which also serves snapshots. */
  private static final int READY = 2;

  private static final Log LOG = Log.of(ReverseOffers.class);

  private final long to;
  private final PeerTransport transport;
  private final int timeoutTicks;
  private final Set<Offer> offers = ConcurrentHashMap.newKeySet();

  /** Ticks during which this member could reach the other one but received no messages from it. */
  private int silentTicks;

  /** Whether it was logged that the other member cannot connect by itself. */
  private boolean warned;

  /** Whether the other member runs a release without support for reverse connections. */
  private volatile boolean unsupportedByPeer;

  /**
   * @param to the other member
   * @param timeoutTicks how long to wait for it to connect by itself
   */
  ReverseOffers(long to, PeerTransport transport, int timeoutTicks) {
    this.to = to;
    this.transport = transport;
    this.timeoutTicks = timeoutTicks;
  }

  /**
   * Called on each tick.
   *
   * @param dial opens a connection to the other member; null if this member cannot dial it either
   */
  void tick(Supplier<ManagedChannel> dial) {
    boolean dialled = transport.inboundStreams().isDialledBy(to);
    if (dial == null || dialled) {
      if (dialled && warned) {
        warned = false;
        LOG.info("peer can dial this member again", "peer-id", Long.toHexString(to));
      }
      silentTicks = 0;
      unsupportedByPeer = false;
      if (!offers.isEmpty()) {
        offers.stream().filter(Offer::isSpare).forEach(Offer::withdraw);
      }
      return;
    }
    if (++silentTicks < timeoutTicks) {
      return;
    }
    if (!unsupportedByPeer && offers.stream().filter(Offer::isSpare).count() < READY) {
      Offer offer = new Offer(dial.get());
      offers.add(offer);
      offer.begin();
    }
    if (!warned && silentTicks >= 2 * timeoutTicks) {
      warned = true;
      LOG.warn(
          unsupportedByPeer
              ? "peer cannot dial this member, and its release does not support reverse connections"
              : "peer cannot dial this member; using reverse connections",
          "peer-id",
          Long.toHexString(to),
          "advertised-peer-urls",
          String.join(",", transport.callHandshake(to).urls()));
    }
  }

  @Override
  public void close() {
    offers.forEach(Offer::withdraw);
  }

  /**
   * One connection. The first bytes from the other member connect it to this member's own peer
   * server.
   */
  private final class Offer implements ClientResponseObserver<byte[], byte[]> {
    private final ManagedChannel connection;
    private ClientCallStreamObserver<byte[]> stream;
    private volatile ByteRelay relay;

    private Offer(ManagedChannel connection) {
      this.connection = connection;
    }

    private boolean isSpare() {
      return relay == null;
    }

    private void begin() {
      ClientCalls.asyncBidiStreamingCall(
          ClientInterceptors.intercept(
                  connection,
                  MetadataUtils.newAttachHeadersInterceptor(
                      transport.callHandshake(to).toMetadata()))
              .newCall(PeerMethods.REVERSE, CallOptions.DEFAULT),
          this);
    }

    @Override
    public void beforeStart(ClientCallStreamObserver<byte[]> call) {
      stream = call;
      call.disableAutoRequestWithInitial(1);
      call.setOnReadyHandler(
          () -> {
            if (relay != null) {
              relay.ready();
            }
          });
    }

    @Override
    public void onNext(byte[] bytes) {
      if (relay != null) {
        relay.onNext(bytes);
        return;
      }
      relay = new ByteRelay(stream);
      ChannelFuture connecting =
          new Bootstrap()
              .group(transport.loops().inProcess())
              .channel(LocalChannel.class)
              .handler(relay)
              .connect(transport.inProcessAddress());
      connecting.addListener(
          done -> {
            if (done.isSuccess()) {
              relay.onNext(bytes);
            } else {
              relay.end();
            }
          });
    }

    @Override
    public void onError(Throwable cause) {
      unsupportedByPeer |= Status.fromThrowable(cause).getCode() == Status.Code.UNIMPLEMENTED;
      onCompleted();
    }

    @Override
    public void onCompleted() {
      offers.remove(this);
      if (relay != null) {
        relay.end();
      }
      connection.shutdownNow();
    }

    private void withdraw() {
      connection.shutdownNow();
    }
  }
}
