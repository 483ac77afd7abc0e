package dev.balsa.server.platform.tls;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The files that a port uses, for monitoring. Thread-safe.
 *
 * @param outgoing was opened with the same settings; null if the port makes no calls
 */
public record PortCertificates(TlsServer server, TlsClient outgoing) {

  /**
   * The state of the files.
   *
   * @param validity how long the certificates in use are valid
   * @param reloads how often changed files have been loaded since the start
   * @param error why one of them cannot be loaded now
   */
  public record Status(Validity validity, int reloads, Optional<String> error) {}

  /** Blocks: it loads the files that have changed. */
  public Status check() {
    Validity validity = server.validity(outgoing);
    List<ReloadingValue<?>> values = new ArrayList<>(server.files());
    if (outgoing != null) {
      values.addAll(outgoing.files());
    }
    return new Status(
        validity,
        values.stream().mapToInt(ReloadingValue::reloads).sum(),
        values.stream().flatMap(value -> value.error().stream()).findFirst());
  }
}
