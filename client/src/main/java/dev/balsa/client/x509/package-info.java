/**
 * Parses and verifies X.509 certificates by the rules of Go's {@code crypto/x509}, so that a
 * certificate works with Balsa if and only if it works with etcd.
 *
 * <p>The JDK's validator cannot be configured to do that. It rejects certificates that Go accepts
 * (key usage without {@code digitalSignature} or without any defined bit, empty names, {@code
 * anyExtendedKeyUsage}, an IP range with host bits, a distance in a name constraint, an email
 * address or URI in a subdomain of a permitted host, and encodings that its parser refuses, such as
 * extra values at the end of a signed field), and accepts some that Go rejects: it ignores the
 * validity, basic constraints and path length of a trusted certificate, and the extended key usage
 * of authorities. Only the rules are here; the JDK verifies the signatures. A root, an intermediate
 * or the certificate itself can be trusted. Authorities need {@code CA:TRUE}, except version 1
 * roots; P-224 keys and negative serial numbers do not work.
 *
 * <p>{@link dev.balsa.client.x509.ParsedCertificate} reads a certificate, and {@link
 * dev.balsa.client.x509.ChainVerifier} finds a path to a trusted one. Error messages begin like
 * Go's. This package is not part of the API.
 */
package dev.balsa.client.x509;
