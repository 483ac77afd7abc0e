package dev.balsa.server.api.calls;

import dev.balsa.server.storage.archive.Recipients;
import java.util.Optional;

/**
 * Limits of the services, and what they report about the member.
 *
 * @param serverVersion the version that {@code Status} and {@code /version} report, such as {@code
 *     3.7.0}; clients read features from it
 * @param maxRequestBytes largest log entry a request may become; gRPC takes {@link
 *     #RECEIVE_MARGIN_BYTES} more, as etcd does
 * @param maxTxnOps largest number of compares, or operations in a branch, of a transaction
 * @param quotaBytes the store's quota that {@code Status} reports
 * @param electionTimeoutMillis how often streams that need a leader are checked
 * @param slowCallNanos a unary call that takes longer is logged; 0 or less for never
 * @param authWarning what the operator who enables authentication is told; usually empty
 * @param backupRecipients to whom the backups of an encrypted member have to be encrypted; none if
 *     the user has not chosen yet, and empty if they may be plain
 */
public record ApiSettings(
    String serverVersion,
    int maxRequestBytes,
    int maxTxnOps,
    long quotaBytes,
    long electionTimeoutMillis,
    long slowCallNanos,
    String authWarning,
    Optional<Recipients> backupRecipients) {

  /** What gRPC accepts beyond the size of a request, for its envelope. */
  public static final int RECEIVE_MARGIN_BYTES = 512 << 10;

  /** etcd's defaults. */
  public static final ApiSettings DEFAULT =
      new ApiSettings("3.7.0", 1_572_864, 128, 2L << 30, 1000, 300_000_000L);

  /** Settings without a warning. */
  public ApiSettings(
      String serverVersion,
      int maxRequestBytes,
      int maxTxnOps,
      long quotaBytes,
      long electionTimeoutMillis,
      long slowCallNanos) {
    this(
        serverVersion,
        maxRequestBytes,
        maxTxnOps,
        quotaBytes,
        electionTimeoutMillis,
        slowCallNanos,
        "",
        Optional.empty());
  }

  /** The largest message that is accepted. */
  public int maxReceiveBytes() {
    return (int) Math.min(Integer.MAX_VALUE, (long) maxRequestBytes + RECEIVE_MARGIN_BYTES);
  }

  /** A copy with another threshold for slow calls. */
  public ApiSettings withSlowCallNanos(long nanos) {
    return new ApiSettings(
        serverVersion,
        maxRequestBytes,
        maxTxnOps,
        quotaBytes,
        electionTimeoutMillis,
        nanos,
        authWarning,
        backupRecipients);
  }
}
