package dev.balsa.client.tls;

import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.ApplicationProtocolNegotiator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * The TLS context of outgoing connections. It uses one library, and the other for servers that need
 * it; see {@link OddServers}. Thread-safe.
 *
 * <p>Netty requires implementing a deprecated method, hence the suppressed warning.
 */
@SuppressWarnings("deprecation")
public final class CallingContext extends SslContext {

  private final ContextRecipe recipe;
  private final TlsLibrary library;
  private final SslContext defaultContext;

  /** Null until a server needs it. */
  private SslContext boringSsl;

  private final OddServers oddServers;

  /**
   * Creates a context that uses a library for servers that are not known yet.
   *
   * @param oddServers the servers that need one library; the recipe's trust manager must update the
   *     same instance
   */
  public CallingContext(ContextRecipe recipe, TlsLibrary library, OddServers oddServers)
      throws IOException {
    this.recipe = recipe;
    this.oddServers = oddServers;
    this.library = library;
    this.defaultContext = context(recipe.usable(library));
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String host, int port) {
    TlsLibrary chosen = recipe.usable(oddServers.libraryFor(host, port, library));
    try {
      SSLEngine engine = context(chosen).newEngine(allocator, host, port);
      oddServers.recordAttempt(host, port, chosen, engine);
      return engine;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private synchronized SslContext context(TlsLibrary chosen) throws IOException {
    if (chosen == TlsLibrary.JDK) {
      // A used context would resume its last session without checking the server.
      return recipe.with(chosen);
    } else if (boringSsl == null) {
      boringSsl = recipe.with(chosen);
    }
    return boringSsl;
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return defaultContext.newEngine(allocator);
  }

  @Override
  public boolean isClient() {
    return true;
  }

  @Override
  public List<String> cipherSuites() {
    return defaultContext.cipherSuites();
  }

  @Override
  public ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return defaultContext.applicationProtocolNegotiator();
  }

  @Override
  public SSLSessionContext sessionContext() {
    return defaultContext.sessionContext();
  }
}
