/**
 * TLS for outgoing connections of clients and members, and the parts that both sides of a
 * connection share. Certificates are verified by Go's rules ({@link dev.balsa.client.x509}).
 *
 * <p>It uses BoringSSL if gRPC includes it for the platform, otherwise the JDK. Each of them
 * rejects some certificates of peers by itself:
 *
 * <pre>
 *   BoringSSL   P-521 and Ed25519 keys; a key usage without digitalSignature
 *   JDK         an empty issuer; an empty subject, unless the alternative names are critical
 * </pre>
 *
 * <p>So the first library is chosen by the own certificate and the authorities, and changed for
 * servers that turn out to need the other one ({@link dev.balsa.client.tls.OddServers}).
 *
 * <p>Holders of a cluster's secret need no files: they derive their certificates from it ({@link
 * dev.balsa.client.tls.SecretAuthority}).
 */
package dev.balsa.client.tls;
