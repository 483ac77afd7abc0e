/**
 * TLS for both ports: certificates, trusted authorities, and the files that contain them.
 *
 * <p>A {@link dev.balsa.server.platform.tls.TlsConfig} has the settings of the operator. From it
 * are created {@link dev.balsa.server.platform.tls.TlsServer}, which creates the TLS handler of
 * each accepted connection, and {@link dev.balsa.server.platform.tls.TlsClient}, which is used to
 * connect to other members.
 *
 * <pre>{@code
 * TlsServer tls = TlsServer.open(config);             // reads the files; errors are reported here
 * // For each connection; next takes it over after the handshake.
 * pipeline.addLast(new HandshakeHandler(tls, background, next, null, true));
 * }</pre>
 *
 * <p>Files are checked for changes at every handshake (by time, size and identity, not content).
 * The certificate with its key, the authorities and the revocation lists are reloaded
 * independently. If one of them cannot be loaded, its old content stays in use, the reason is
 * logged once, and the next handshake tries again. A certificate is renewed by replacing the files.
 *
 * <p>Clients must present a certificate if the settings name authorities or require it. It is
 * checked in this order, and the first failure ends the handshake:
 *
 * <pre>
 *   1  chain, dates and purpose      the authorities; the JVM's trust store if none are configured
 *   2  common name, or host names    one of the allowed names, if configured
 *   3  revocation                    no serial number of the chain in the list
 *   4  origin                        members only: address matches the certificate, unless switched off
 * </pre>
 *
 * <p>A resumed session would skip these checks, so a port that has them resumes none. {@link
 * dev.balsa.client.tls} describes which TLS library is used; clients that turn out to need the
 * other one are remembered by their address ({@link
 * dev.balsa.server.platform.tls.ClientLibraries}): their first connection fails, their second
 * succeeds. This package also creates certificates, for {@code --auto-tls}, with BouncyCastle,
 * which an application that embeds the server has to add as a dependency for that ({@link
 * dev.balsa.server.platform.tls.SelfSigned}).
 */
package dev.balsa.server.platform.tls;
