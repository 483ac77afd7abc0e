package dev.balsa.tools.bench.wire;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;

/**
 * What connections need for a cluster with TLS and users.
 *
 * @param token a simple token, which every request carries
 */
public record Login(SslContext tls, String token) {}
