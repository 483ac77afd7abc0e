package dev.balsa.server.member.maintenance;

import dev.balsa.server.member.health.HandshakeProbe;
import dev.balsa.server.platform.tls.PortCertificates;
import dev.balsa.server.platform.tls.SecretTls;
import java.util.Map;
import java.util.Optional;

/**
 * The parts of a member's TLS that its tasks watch.
 *
 * @param certificates by the name of their port
 * @param peers empty if members do not verify each other's certificates
 * @param secret empty without a join secret
 */
public record MonitoredTls(
    Map<String, PortCertificates> certificates,
    Optional<HandshakeProbe> peers,
    Optional<SecretTls> secret) {

  /** For a member without TLS. */
  public static final MonitoredTls NONE =
      new MonitoredTls(Map.of(), Optional.empty(), Optional.empty());

  /** Whether members verify each other by the certificates of the join secret. */
  boolean securesPeersBySecret() {
    return peers.isPresent() && !certificates.containsKey("peer");
  }
}
