package dev.balsa.server.cluster.peer;

import dev.balsa.api.GrpcError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.platform.tls.HandshakeErrors;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Logs that another member cannot be reached: once, and then at long intervals. A member that has
 * stopped in order or has yet to start causes a warning only if it stays away. Thread-safe.
 */
final class OutageLog {

  private static final Log LOG = Log.of(RemoteMember.class);

  private static final String UNREACHABLE = "cannot reach peer";

  /** The kind of warning for a failed handshake. */
  private static final String TLS = "tls";

  /** Enough for the restart of an application. */
  private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final String id;
  private final String urls;
  private final LongSupplier nanoTime;

  // Guarded by this.
  private boolean inOutage;
  private long sinceNanos;
  private String warnedOf = "";
  private long warnedNanos;

  OutageLog(long id, List<String> urls, LongSupplier nanoTime) {
    this.id = Long.toHexString(id);
    this.urls = String.join(",", urls);
    this.nanoTime = nanoTime;
  }

  synchronized void connected(boolean reverse) {
    inOutage = false;
    warnedOf = "";
    LOG.info(
        reverse
            ? "connected to peer over a reverse connection; it cannot be dialled directly"
            : "connected to peer",
        "peer-id",
        id,
        "peer-urls",
        urls);
  }

  /**
   * An open stream has ended.
   *
   * @param announced whether the member has said in the Raft log that it stops
   */
  synchronized void lost(Status status, boolean announced) {
    if (!inOutage && (announced || status.isOk())) {
      begin();
      LOG.info("peer has stopped", "peer-id", id, "peer-urls", urls);
    } else {
      report(UNREACHABLE, UNREACHABLE, reasonOf(status), inOutage);
    }
  }

  /** A stream could not be opened. No wait cures a failed TLS handshake. */
  synchronized void notOpened(Status status) {
    boolean tls = status.getCause() != null && HandshakeErrors.isTlsFailure(status.getCause());
    // Attempts may fail in both ways by turns, as with two addresses; that is no news.
    report(tls || warnedOf.equals(TLS) ? TLS : UNREACHABLE, UNREACHABLE, reasonOf(status), !tls);
  }

  /**
   * The member has turned this one away.
   *
   * @param expected whether that is no reason for a warning unless it lasts
   */
  synchronized void refused(String message, boolean expected) {
    report(message, message, "", expected);
  }

  private void begin() {
    inOutage = true;
    sinceNanos = nanoTime.getAsLong();
  }

  /**
   * @param kind another one than that of the last warning is logged at once
   */
  private void report(String kind, String message, String error, boolean expected) {
    boolean first = !inOutage;
    if (first) {
      begin();
    }
    long now = nanoTime.getAsLong();
    boolean waits = expected && now - sinceNanos < PATIENCE_NANOS;
    if (waits ? !first : kind.equals(warnedOf) && now - warnedNanos < REPEAT_NANOS) {
      return;
    }
    if (!waits) {
      warnedOf = kind;
      warnedNanos = now;
    }
    Duration away = Duration.ofSeconds(TimeUnit.NANOSECONDS.toSeconds(now - sinceNanos));
    if (away.isZero()) {
      LOG.warnUnless(waits, message, "peer-id", id, "peer-urls", urls, "error", error);
    } else {
      LOG.warn(message, "peer-id", id, "peer-urls", urls, "error", error, "for", away);
    }
  }

  /** The failure without Netty's name of the system call, and without the address. */
  static String reasonOf(Status status) {
    return status.getCause() == null
        ? String.valueOf(GrpcError.withoutPipeline(status).getDescription())
        : HandshakeErrors.textOf(status.getCause())
            .replaceFirst("^\\w+\\(\\.\\.\\) failed[^:]*: ", "")
            .replaceFirst(": \\S*/\\S+:\\d+$", "");
  }
}
