package dev.balsa.server.member.upgrade;

import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.PeerLink;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.Downgrade;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.command.ClusterVersionSetRequest;
import dev.balsa.server.state.command.DowngradeInfoSetRequest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Keeps the cluster version in line with the members' versions: raises it when all members run a
 * newer release, and ends a downgrade when all run the older one.
 *
 * <pre>
 *   leader, every --downgrade-check-time:
 *     a downgrade is enabled, and it runs the target       requests the versions of all other members
 *     no downgrade, and it runs more than the cluster's    requests them, too
 *     a member does not answer                             does nothing until the next time
 *     downgrade, and all run the target                    proposes the end of the downgrade
 *     the lowest version is above the cluster's            proposes it as the cluster version
 * </pre>
 *
 * <p>The rules are etcd's: {@code server/etcdserver/version/monitor.go}. Patch versions are
 * ignored: 3.6.1 counts as 3.6.0. The first version of a cluster, and the lower one when a
 * downgrade is enabled, are not handled here: a member proposes them as soon as it becomes the
 * leader.
 */
public final class VersionMonitor implements PeriodicTask {

  private static final Log LOG = Log.of(VersionMonitor.class);

  private static final Pattern VERSION = Pattern.compile("[0-9]{1,5}\\.[0-9]{1,5}\\.[0-9]{1,5}");

  private final MemberApi memberApi;
  private final PeerLink peers;
  private final String configuredVersion;

  /**
   * @param configuredVersion the version of this member, such as {@code 3.6.0}
   */
  public VersionMonitor(MemberApi memberApi, PeerLink peers, String configuredVersion) {
    this.memberApi = memberApi;
    this.peers = peers;
    this.configuredVersion = configuredVersion;
  }

  private String ownVersion() {
    return memberApi.cluster().etcdMode().version(configuredVersion);
  }

  @Override
  public void run(TaskRun run) {
    new Round(run).ask();
  }

  /** Whether the cluster version may have to change. */
  public boolean isNeeded() {
    Downgrade job = memberApi.cluster().downgrade();
    String cluster = memberApi.cluster().clusterVersion();
    return job.enabled()
        ? job.targetVersion().equals(ownVersion())
        : cluster != null && compare(ownVersion(), cluster) > 0;
  }

  /** Compares two versions numerically. */
  static int compare(String one, String other) {
    return Arrays.compare(numbers(one), numbers(other));
  }

  private static int[] numbers(String version) {
    return Arrays.stream(version.split("\\.", -1)).mapToInt(Integer::parseInt).toArray();
  }

  /** One round of requests to all other members. */
  private final class Round {

    private final TaskRun run;

    /** Both fields are guarded by this. */
    private final List<String> versions = new ArrayList<>();

    private int missing;

    Round(TaskRun run) {
      this.run = run;
    }

    void ask() {
      List<MemberInfo> others =
          memberApi.cluster().members().stream()
              .filter(member -> member.id() != memberApi.cluster().memberId())
              .toList();
      missing = others.size() + 1;
      others.forEach(other -> peers.queriesTo(other.id()).version(run.awaiting(this::answered)));
      answered(ownVersion());
    }

    /**
     * @param version null from a member that does not report one
     */
    private void answered(String version) {
      synchronized (this) {
        versions.add(version != null && VERSION.matcher(version).matches() ? version : null);
        missing--;
        if (missing > 0) {
          return;
        }
      }
      conclude();
    }

    private void conclude() {
      if (versions.contains(null) || !isNeeded()) {
        return;
      } else if (memberApi.cluster().downgrade().enabled()) {
        endIfArrived();
      } else {
        rise(versions.stream().min(VersionMonitor::compare).orElseThrow());
      }
    }

    private void endIfArrived() {
      if (!versions.stream().allMatch(ownVersion()::equals)) {
        return;
      }
      LOG.info("the cluster has been downgraded", "cluster-version", ownVersion());
      byte[] body =
          DowngradeInfoSetRequest.newBuilder()
              .setEnabled(false)
              .setVer(ownVersion())
              .build()
              .toByteArray();
      memberApi
          .writes()
          .propose(CommandKind.DOWNGRADE_INFO_SET, body, CommandReply.during(run, outcome -> {}));
    }

    private void rise(String lowest) {
      if (compare(lowest, memberApi.cluster().clusterVersion()) <= 0) {
        return;
      }
      LOG.info(
          "updating cluster version", "from", memberApi.cluster().clusterVersion(), "to", lowest);
      byte[] body = ClusterVersionSetRequest.newBuilder().setVer(lowest).build().toByteArray();
      memberApi
          .writes()
          .propose(CommandKind.CLUSTER_VERSION_SET, body, CommandReply.during(run, outcome -> {}));
    }
  }
}
