package dev.balsa.server.member.space;

import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.QuotaGuard;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.Alarm;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Tells the operator that a member with a reserve refuses the application's writes. Unlike the
 * alarm in the log, this one forbids nothing. It ends when a tenth of the quota is free again, and
 * no recently refused write lacks room. Node agent only.
 */
public final class FullStoreAlarm implements PeriodicTask {

  /** The kind of the alarm in the cluster's status. */
  static final String KIND = "full-store";

  private static final Log LOG = Log.of(FullStoreAlarm.class);

  private final MemberApi api;
  private final String name;
  private final QuotaGuard quota;
  private boolean raised;

  /** Creates the task of the member with this name. */
  public FullStoreAlarm(MemberApi api, String name, QuotaGuard quota) {
    this.api = api;
    this.name = name;
    this.quota = quota;
  }

  /** Returns the alarms in the log, and this one as the {@code NOSPACE} that monitoring knows. */
  public static List<Alarm> withAlarmsOfLog(ClusterView cluster) {
    Set<Alarm> all = new LinkedHashSet<>(cluster.alarms());
    if (cluster.health().has(KIND)) {
      all.add(new Alarm(cluster.memberId(), Alarm.NOSPACE));
    }
    return List.copyOf(all);
  }

  @Override
  public void run(TaskRun run) {
    if (!raised && !quota.hasRefused()) {
      return;
    }
    long quotaBytes = quota.quotaBytes();
    long sizeBytes = api.maintenance().storeSizeBytes();
    boolean full =
        quotaBytes > 0
            && (sizeBytes >= quotaBytes - NoSpaceAlarmReset.marginBytes(quotaBytes)
                || sizeBytes + quota.neededBytes(0) >= quota.limitBytes());
    if (full && !raised) {
      String text =
          "the store of member "
              + name
              + " is full (NOSPACE), and the application's writes that add data are refused; delete keys, or"
              + " raise --quota-backend-bytes. If you have set a retention, also compact the history";
      api.cluster().health().alarm(KIND, text);
      LOG.warn(text, "size-bytes", sizeBytes, "quota-backend-bytes", quotaBytes);
    } else if (raised && !full) {
      api.cluster().health().clear(KIND);
      LOG.info("the store has room for the application's writes again");
    }
    raised = full;
  }
}
