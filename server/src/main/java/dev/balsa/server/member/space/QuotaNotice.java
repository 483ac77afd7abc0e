package dev.balsa.server.member.space;

import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Tells the operator before this member's quota stops the cluster's writes. History that the member
 * gives up by itself does not count. Node agent only.
 */
public final class QuotaNotice implements PeriodicTask {

  private static final String KIND = "quota";
  private static final Log LOG = Log.of(QuotaNotice.class);

  /** The two levels differ, so that a size near one of them does not repeat the warning. */
  private static final double WARNING_LEVEL = 0.75;

  private static final double CLEARING_LEVEL = 0.65;

  private final MemberApi api;
  private final String name;
  private final long quotaBytes;
  private final LongUnaryOperator lastingBytes;
  private final LongSupplier largestQuota;

  /** Empty for none. */
  private String shown = "";

  /**
   * @param quotaBytes the configured quota, which applies to an observer once it is promoted
   * @param lastingBytes returns the part of the store's size that only an operator can free
   * @param largestQuota among all members
   */
  public QuotaNotice(
      MemberApi api,
      String name,
      long quotaBytes,
      LongUnaryOperator lastingBytes,
      LongSupplier largestQuota) {
    this.api = api;
    this.name = name;
    this.quotaBytes = quotaBytes;
    this.lastingBytes = lastingBytes;
    this.largestQuota = largestQuota;
  }

  @Override
  public void run(TaskRun run) {
    long sizeBytes = api.maintenance().storeSizeBytes();
    String due = text(lastingBytes.applyAsLong(sizeBytes));
    if (due.equals(shown)) {
      return;
    }
    shown = due;
    if (due.isEmpty()) {
      api.cluster().health().clear(KIND);
    } else {
      api.cluster().health().notice(KIND, due);
      LOG.warn(due, "size-bytes", sizeBytes, "quota-backend-bytes", quotaBytes);
    }
  }

  private String text(long bytes) {
    if (bytes < quotaBytes * (shown.isEmpty() ? WARNING_LEVEL : CLEARING_LEVEL)
        || api.cluster().health().has(FullStoreAlarm.KIND)
        || api.cluster().alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.NOSPACE)) {
      return "";
    }
    // A member checks only the writes of its own clients against its quota.
    return bytes > quotaBytes && largestQuota.getAsLong() > quotaBytes
        ? "the store of member "
            + name
            + " is above its quota; as a voter, it raises NOSPACE for the whole cluster when a"
            + " client writes to it: give all members the same --quota-backend-bytes, or compact the history"
        : "the store of member "
            + name
            + " is nearly full, and writes stop at its quota: delete keys and compact the history,"
            + " or raise --quota-backend-bytes on all members";
  }
}
