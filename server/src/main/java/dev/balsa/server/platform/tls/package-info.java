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
 *
 * <h2>Which certificates work</h2>
 *
 * <p>Balsa verifies certificates by the rules of Go 1.26, like etcd 3.7: the host must be in the
 * {@code subjectAltName}, and SHA-1 and MD5 are rejected. Keys are RSA (1024 to 8192 bits), P-256,
 * P-384, P-521 or Ed25519. In a file with a chain, the member's or client's own certificate must
 * come first. Certificates and keys are PEM, and may have comments around them. Anything else in
 * their files, such as a damaged block, DER or a second key, is skipped with a warning.
 *
 * <p>Two kinds of unusual certificates work with limits, because each needs another of Balsa's two
 * TLS libraries:
 *
 * <ul>
 *   <li>a P-521 or Ed25519 key, or a {@code keyUsage} without {@code digitalSignature};
 *   <li>an empty subject or issuer.
 * </ul>
 *
 * <p>If just one side of a connection has such a certificate, the first attempt to connect may
 * fail, and the second works. A certificate with properties from both lines, such as an Ed25519 key
 * and an empty subject, never works. Members that share an IP address need the same kind of key to
 * found a cluster with {@code --balsa-join}.
 *
 * <p>For a quick trial, {@code --auto-tls} and {@code --peer-auto-tls} create certificates in
 * {@code <data-dir>/fixtures}. An embedded member needs {@code org.bouncycastle:bcpkix-jdk18on} for
 * that. Bouncy Castle's jars are signed, so exclude {@code META-INF/*.SF} from a fat jar that
 * contains them.
 *
 * <h2>Between members</h2>
 *
 * <p>An embedded member with one authority for both ports, as after {@code tls(…)}, is stricter
 * unless you list names. It refuses a peer whose certificate names no host, or whose extended key
 * usage lacks {@code serverAuth}. So you need the names or the secret only if that authority also
 * signs the certificates of other servers.
 *
 * <p>As in etcd, a peer's certificate must also be valid for the address that it calls from. For a
 * call from 10.0.0.2, it needs one of these:
 *
 * <ul>
 *   <li>the address 10.0.0.2;
 *   <li>a name that resolves to 10.0.0.2. So a certificate for the DNS name in {@code
 *       --balsa-join}, such as {@code balsa.internal}, is valid for all members;
 *   <li>a name or wildcard that matches a name of 10.0.0.2 in the hosts file or in a PTR record.
 *       Unlike etcd, Balsa ignores the letter case.
 * </ul>
 *
 * <h2>Revocation lists</h2>
 *
 * <p>They apply only to connections that a member accepts. As in etcd, members still call a peer
 * whose certificate is revoked.
 *
 * <ul>
 *   <li>A file may hold several lists, in PEM or DER. A certificate's serial number is looked up in
 *       the lists of its issuer, or in the first list if its issuer has none.
 *   <li>If any list is damaged, the file is not loaded: a start is refused, and a running member
 *       warns and keeps the lists that it has.
 * </ul>
 *
 * <h2>Changed and expired files</h2>
 *
 * <p>If new peer files make members refuse each other, the status shows an alarm, and counts the
 * member at fault as lost. Open connections go on, but the next restart or network failure splits
 * the cluster. A change on an etcd member is noticed only when its connections break.
 *
 * <p>A member whose peer certificate has expired keeps its open connections, but gets no new ones,
 * so the status counts it as lost. A client's open connection also outlasts the expiry or
 * revocation of its certificate. The warning of an expiry covers the authority, too. It comes 30
 * days ahead; for a lifetime below 120 days, when a quarter of it is left.
 *
 * <h2>The join secret</h2>
 *
 * <p>Each holder derives two authorities from the secret, one for members and one for clients, and
 * issues itself a certificate. Only the signature is checked, so clocks, NAT and changed addresses
 * do not matter. Any caller can see a member's certificate, with its host names.
 *
 * <p>A member reads a changed file within a second. Members stay connected unless one of them
 * removes the secret with which the other still identifies itself.
 *
 * <p>Clients that have the secret use TLS also on an {@code http://} client URL. A proxy between
 * members must pass TCP through; for one that speaks HTTP/2 itself, set {@code --balsa-insecure}.
 */
package dev.balsa.server.platform.tls;
