package dev.balsa.server.api.transport;

import dev.balsa.server.api.calls.ReplyLoop;
import dev.balsa.server.api.calls.SocketProgress;
import dev.balsa.server.api.calls.UnreadResponseLimit;
import dev.balsa.server.api.calls.UnsentMessages;
import dev.balsa.server.platform.tls.CertificateSubject;
import dev.balsa.server.platform.tls.HandshakeHandler;
import dev.balsa.server.platform.tls.TlsServer;
import dev.balsa.server.state.auth.PeerCertificate;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.netty.shaded.io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.grpc.netty.ProtocolNegotiationEvent;
import io.grpc.netty.shaded.io.netty.channel.Channel;
import io.grpc.netty.shaded.io.netty.util.AttributeKey;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSession;

/**
 * What the TLS handshake of a connection established.
 *
 * @param session null without TLS
 * @param caller the common name of the client's certificate; null if the client sent none, or if
 *     the server does not authenticate clients by certificate
 */
record ConnectionSecurity(SSLSession session, String caller) {

  static final ConnectionSecurity NONE = new ConnectionSecurity(null, null);

  private static final AttributeKey<Attributes> OF_HTTP = AttributeKey.valueOf("dev.balsa.http");

  static ConnectionSecurity of(TlsServer tls, SSLSession session) {
    X509Certificate shown =
        tls.config().clientCertAuth() ? HandshakeHandler.certificateOf(session) : null;
    return new ConnectionSecurity(
        session, shown == null ? null : CertificateSubject.commonName(shown));
  }

  boolean isSecure() {
    return session != null;
  }

  /** Whether the client's certificate has a name. */
  boolean namesCaller() {
    return caller != null && !caller.isEmpty();
  }

  /** The attributes of all calls of the connection. */
  Attributes attributes(PortRules rules, Channel channel) {
    ConnectionTasks tasks = new ConnectionTasks(channel);
    Attributes.Builder attributes =
        Attributes.newBuilder()
            .set(
                ReplyLoop.ATTRIBUTE,
                new ReplyLoop(tasks, channel.eventLoop()::inEventLoop, tasks::schedule))
            .set(
                UnsentMessages.ATTRIBUTE,
                new UnsentMessages(rules.connections().memory().unsent(), tasks::schedule))
            .set(SocketProgress.ATTRIBUTE, new TcpProgress(channel))
            .set(GrpcJavaCall.Handover.ATTRIBUTE, new GrpcJavaCall.Handover())
            .set(
                UnreadResponseLimit.ATTRIBUTE,
                new UnreadResponseLimit(rules.connections().memory().unread()));
    if (session != null) {
      attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
    }
    // An empty name means a client without permissions, not one without a certificate.
    if (caller != null) {
      attributes.set(PeerCertificate.COMMON_NAME, caller);
    }
    return attributes.build();
  }

  /** Creates what the connection's requests that are not gRPC share. */
  void prepareHttp(PortRules rules, Channel channel) {
    ReplyLoop.Scheduler alarm = new ConnectionTasks(channel)::schedule;
    channel
        .attr(OF_HTTP)
        .set(
            Attributes.newBuilder()
                .set(ReplyLoop.ATTRIBUTE, ReplyLoop.withoutThread(alarm))
                .set(
                    UnsentMessages.ATTRIBUTE,
                    new UnsentMessages(rules.connections().memory().unsent(), alarm))
                .set(SocketProgress.ATTRIBUTE, new TcpProgress(channel))
                .build());
  }

  /** The attributes of requests that are not gRPC, which the certificate does not authenticate. */
  Attributes httpAttributes(Http1Settings http, Channel channel) {
    Attributes.Builder attributes =
        channel.attr(OF_HTTP).get().toBuilder()
            .set(UnreadResponseLimit.ATTRIBUTE, new UnreadResponseLimit(http.unread()));
    if (channel.remoteAddress() != null) {
      attributes.set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, channel.remoteAddress());
    }
    if (caller != null) {
      attributes.set(PeerCertificate.UNTRUSTED_NAME, caller);
    }
    return attributes.build();
  }

  /** Adds attributes to gRPC's negotiation event. */
  static Object attach(Attributes known, Object event) {
    if (!(event instanceof ProtocolNegotiationEvent negotiation)) {
      return event;
    }
    Attributes all =
        InternalProtocolNegotiationEvent.getAttributes(negotiation).toBuilder()
            .setAll(known)
            .build();
    return InternalProtocolNegotiationEvent.withAttributes(negotiation, all);
  }
}
