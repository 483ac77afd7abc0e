package dev.balsa.server.api.calls;

import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.platform.tracing.Tracing;

/**
 * Tracing and the audit log, which see every call in addition to the metrics.
 *
 * @param tracing null if tracing is off
 * @param audit null for no audit log
 */
public record CallObservers(Tracing tracing, AuditLog audit) {

  /** Neither tracing nor an audit log. */
  public static final CallObservers NONE = new CallObservers(null, null);
}
