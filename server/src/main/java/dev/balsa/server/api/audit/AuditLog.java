package dev.balsa.server.api.audit;

import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.WeakThreadLocal;
import dev.balsa.server.platform.logging.LineQueue;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.Credentials;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The audit log of one member. Thread-safe; never blocks on the file. */
public final class AuditLog implements AutoCloseable {

  /**
   * How long lines are gathered: one write for many lines costs little more than a write for one.
   * At full rate, a write of a megabyte takes half as long for each line as one of a tenth of that.
   */
  private static final int GATHER_MILLIS = 50;

  private final AuditFilter filter;
  private final KeyFilter keys;
  private final boolean strict;
  private final Clock clock;
  private final LineQueue queue;
  private final Map<String, AuditedMethod> methods = AuditedMethod.all();

  /** A writer with gathered lines is kept alive by the task that will write them. */
  private final WeakThreadLocal<LineWriter> writers;

  /**
   * Opens the log.
   *
   * @param strict whether to refuse requests that cannot be logged
   * @param target receives complete lines; closed by the log
   * @throws dev.balsa.server.config.ConfigException if the filter names a method that does not
   *     exist
   */
  public AuditLog(AuditFilter filter, boolean strict, Clock clock, WritableByteChannel target) {
    filter.check(methods.keySet());
    this.filter = filter;
    this.keys = KeyFilter.of(filter.keys());
    this.strict = strict;
    this.clock = clock;
    this.queue =
        new LineQueue(
            "balsa-audit", target, this::dropped, new LineQueue.WriteMode(GATHER_MILLIS, strict));
    this.writers = new WeakThreadLocal<>(this::newWriter);
  }

  private LineWriter newWriter() {
    return new LineWriter(filter, keys, strict, clock, queue);
  }

  private String dropped(long lines) {
    return new String(newWriter().dropped(lines), StandardCharsets.UTF_8);
  }

  /**
   * The audit log for one method.
   *
   * @param service full name of the service
   * @return null if calls of the method are not logged
   */
  public MethodAudit of(String service, String method, Authority authority) {
    // Another service has a method Watch, too.
    String name = service.startsWith("grpc.health.") ? "Health" + method : method;
    AuditedMethod known = methods.get(name);
    boolean logged = known != null && filter.logs(known);
    return logged ? new MethodAudit(this, known, authority) : null;
  }

  /**
   * Logs a call of a method that does not exist; it changes nothing, and so counts as a read.
   *
   * @param method the name that the client sent
   * @param result the name of the status
   */
  public void refused(
      String method, Authority authority, Credentials caller, AuditedClient client, String result) {
    if (filter.logsReads()) {
      new MethodAudit(this, new AuditedMethod(method, false), authority)
          .refused(caller, client, result, clock.nanoTime());
    }
  }

  /** Logs a command of the member itself: it revokes expired leases and compacts the history. */
  public void logServerCommand(CommandKind kind, byte[] body, CommandOutcome outcome) {
    String name = kind == CommandKind.COMPACTION ? "Compact" : kind.etcdName();
    AuditedMethod method = methods.get(name);
    long revision = revisionOf(outcome);
    if (method == null || !filter.logs(method) || revision == 0) {
      return;
    }
    writer().command(name, body, revision);
  }

  /** The revision of an outcome; 0 for a failed command. */
  private static long revisionOf(CommandOutcome outcome) {
    return switch (outcome) {
      case null -> 0;
      case CommandOutcome.Done done -> done.revision();
      case CommandOutcome.Compacted compacted -> compacted.revision();
      case CommandOutcome.Executed executed -> executed.result().revision();
      case CommandOutcome.Alarms alarms -> alarms.revision();
      case CommandOutcome.LeaseGranted _,
          CommandOutcome.LoggedIn _,
          CommandOutcome.MembersChanged _,
          CommandOutcome.Failed _ ->
          0;
    };
  }

  AuditFilter filter() {
    return filter;
  }

  boolean isStrict() {
    return strict;
  }

  LineWriter writer() {
    return writers.get();
  }

  LineQueue queue() {
    return queue;
  }

  /** Writes the gathered lines. */
  public void flush() {
    queue.flush();
  }

  @Override
  public void close() {
    queue.close();
  }
}
