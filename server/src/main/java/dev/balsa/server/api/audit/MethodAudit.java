package dev.balsa.server.api.audit;

import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Credentials;
import java.util.Set;

/** The audit log of one method. Thread-safe. */
public final class MethodAudit {

  static final JsonLine.Name METHOD = JsonLine.Name.of("method");

  /** Methods whose responses do not show whether they changed keys, which they normally do. */
  private static final Set<String> KEY_CHANGES =
      Set.of("LeaseRevoke", "Lock", "Unlock", "Campaign", "Proclaim", "Resign");

  /** Stands for a request that was refused before it was read, whatever it was about. */
  private static final byte[] UNREAD = {};

  private final AuditLog log;
  private final String method;
  private final Authority authority;
  private final byte[] name;

  /** Whether the header of a response contains the revision that the request created. */
  private final boolean changesKeys;

  /** Whether read-only transactions are not logged. */
  private final boolean writesOnly;

  MethodAudit(AuditLog log, AuditedMethod method, Authority authority) {
    this.log = log;
    this.method = method.name();
    this.authority = authority;
    JsonLine field = new JsonLine();
    field.text(METHOD, method.name());
    this.name = field.toArray();
    this.changesKeys = KEY_CHANGES.contains(method.name());
    this.writesOnly = method.name().equals("Txn") && !log.filter().logsReads();
  }

  /** Notes the user of a call that arrives. */
  public AuditedCaller caller(Credentials credentials) {
    return new AuditedCaller(authority, credentials);
  }

  /**
   * Starts the entry of a request that arrives. It keeps only the loggable fields, because waiting
   * writes would otherwise be in memory twice.
   *
   * @param message the request's bytes
   */
  public AuditedRequest request(byte[] message, AuditedCaller caller, AuditedClient client) {
    return new AuditedRequest(this, log.writer().describe(this, message), caller, client);
  }

  /** Logs a request that was refused before it was read. */
  public void refused(Credentials caller, AuditedClient client, String result, long nowNanos) {
    request(UNREAD, caller(caller), client).ended(result, null, null, nowNanos, -1);
  }

  AuditLog log() {
    return log;
  }

  /** The field with the method's name, as it is written. */
  byte[] name() {
    return name;
  }

  boolean changesKeys() {
    return changesKeys;
  }

  /** Writes the fields of a request; false if the request is not logged. */
  @SuppressWarnings("ReferenceEquality")
  boolean describe(byte[] message, RequestDescriber describer) {
    if (message == UNREAD) {
      return true;
    }
    describer.describe(method, message);
    return describer.matches() && (!writesOnly || describer.writes());
  }
}
