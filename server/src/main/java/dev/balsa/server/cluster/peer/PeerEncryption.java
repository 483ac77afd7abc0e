package dev.balsa.server.cluster.peer;

import dev.balsa.server.platform.tls.SecretTls;
import dev.balsa.server.platform.tls.TlsServer;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslHandler;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Encrypts the connections to and from {@code http} peer URLs with the TLS of the join secret.
 *
 * <p>While an operator adds the secret by a rolling restart, members use TLS with each other as
 * soon as both can, and connections without it are allowed. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a channel that fails to close is closed anyway
public final class PeerEncryption {

  /** The first byte of TLS: a handshake record (RFC 8446, section 5.1). */
  static final int HANDSHAKE_RECORD = 22;

  private static final int MAX_REMEMBERED = 1_024;

  private final SecretTls tls;
  private final TlsServer server;
  private final Function<ByteBufAllocator, SslHandler> calls;
  private final Set<Channel> plain = ConcurrentHashMap.newKeySet();

  /** The addresses that have last answered with TLS. */
  private final Set<SocketAddress> capable = ConcurrentHashMap.newKeySet();

  private volatile BooleanSupplier required = () -> false;

  public PeerEncryption(SecretTls tls) throws IOException {
    this.tls = tls;
    server = tls.forPeers();
    calls = tls.forCalls();
  }

  TlsServer server() {
    return server;
  }

  SslHandler newCallHandler(ByteBufAllocator allocator) {
    return calls.apply(allocator);
  }

  /** See {@link SecretTls#untilRemoval}. */
  Consumer<Channel> untilRemoval() {
    return tls.untilRemoval();
  }

  void requireWhen(BooleanSupplier condition) {
    required = condition;
  }

  boolean isRequired() {
    return required.getAsBoolean();
  }

  /** Returns whether a connection may go without TLS, and if so, keeps track of it. */
  boolean allowsPlain(Channel connection) {
    if (isRequired()) {
      return false;
    }
    plain.add(connection);
    connection.closeFuture().addListener(closed -> plain.remove(connection));
    return true;
  }

  /** Whether every connection has TLS. Earlier ones without it stay open until the next tick. */
  boolean coversAll() {
    return isRequired() && plain.isEmpty();
  }

  /** Closes the connections without TLS once it is required. */
  void tick() {
    if (!plain.isEmpty() && isRequired()) {
      plain.forEach(Channel::close);
    }
  }

  boolean isCapable(SocketAddress address) {
    return capable.contains(address);
  }

  void noteCapable(SocketAddress address, boolean answersWithTls) {
    if (capable.size() >= MAX_REMEMBERED) {
      capable.clear();
    }
    if (answersWithTls) {
      capable.add(address);
    } else {
      capable.remove(address);
    }
  }
}
