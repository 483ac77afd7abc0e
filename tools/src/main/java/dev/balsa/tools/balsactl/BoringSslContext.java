package dev.balsa.tools.balsactl;

import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Lets the JDK's HTTP client use BoringSSL, for servers whose certificate the JDK cannot parse. It
 * only creates engines.
 */
final class BoringSslContext extends SSLContext {

  BoringSslContext(SslContext context) {
    super(new Engines(context), null, "TLS");
  }

  private static final class Engines extends SSLContextSpi {
    private final SslContext context;

    private Engines(SslContext context) {
      this.context = context;
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return new HttpClientEngine(context.newEngine(UnpooledByteBufAllocator.DEFAULT, host, port));
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return context.newEngine(UnpooledByteBufAllocator.DEFAULT);
    }

    @Override
    protected SSLParameters engineGetDefaultSSLParameters() {
      return new SSLParameters(null, engineCreateSSLEngine().getEnabledProtocols());
    }

    @Override
    protected SSLParameters engineGetSupportedSSLParameters() {
      return engineGetDefaultSSLParameters();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return context.sessionContext();
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
      throw new UnsupportedOperationException("already initialized");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      throw new UnsupportedOperationException("no sockets");
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      throw new UnsupportedOperationException("no sockets");
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      throw new UnsupportedOperationException("no server");
    }
  }
}
