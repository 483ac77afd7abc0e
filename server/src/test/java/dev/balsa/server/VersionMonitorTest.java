package dev.balsa.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.api.DowngradeRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.programs.Eventually;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.state.apply.Downgrade;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/**
 * Members are downgraded one after the other, which completes the cluster's downgrade, and then
 * upgraded in the same way.
 */
class VersionMonitorTest extends ServerCluster {

  private String version = "3.7.0";

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder
        .set(UnsafeSettings.API_VERSION, version)
        .set(ClusterSettings.DOWNGRADE_CHECK_TIME, Duration.ofMillis(50));
  }

  @Test
  void theClusterVersionFollowsItsMembersThroughDowngradeAndUpgrade() throws Exception {
    form();
    enable("3.6.0");
    version = "3.6.1";
    for (int i = 0; i < SIZE; i++) {
      // A linearizable read: the downgrade is not complete while this member runs the newer
      // version.
      assertEquals("", get(i, "k"));
      assertEquals(
          new Downgrade(true, "3.6.0"),
          server(i).memberApi().cluster().downgrade(),
          "before member " + i);
      stop(i);
      start(i);
      await(i, "3.6.0", true);
    }
    for (int i = 0; i < SIZE; i++) {
      await(i, "3.6.0", false);
      assertEquals("3.6.1", status(i).getVersion());
    }
    version = "3.7.0";
    for (int i = 0; i < SIZE; i++) {
      assertEquals("", get(i, "k"));
      assertEquals("3.6.0", server(i).memberApi().cluster().clusterVersion(), "before member " + i);
      stop(i);
      start(i);
    }
    for (int i = 0; i < SIZE; i++) {
      await(i, "3.7.0", false);
    }
  }

  private void enable(String target) throws InterruptedException {
    put(0, "k", "");
    for (int i = 0; i < SIZE; i++) {
      await(i, "3.7.0", false);
    }
    var unused =
        MaintenanceGrpc.newBlockingStub(channel(0))
            .downgrade(
                DowngradeRequest.newBuilder()
                    .setAction(DowngradeRequest.DowngradeAction.ENABLE)
                    .setVersion(target)
                    .build());
    for (int i = 0; i < SIZE; i++) {
      await(i, target, true);
    }
  }

  /**
   * Waits for a cluster version and the state of the downgrade. Once the last member runs the older
   * version, the downgrade may already be complete.
   */
  private void await(int member, String clusterVersion, boolean inProgress)
      throws InterruptedException {
    BooleanSupplier there =
        () ->
            clusterVersion.equals(server(member).memberApi().cluster().clusterVersion())
                && ((member == SIZE - 1 && inProgress)
                    || server(member).memberApi().cluster().downgrade().enabled() == inProgress);
    Eventually.until("member " + member + " has " + clusterVersion, there::getAsBoolean);
  }
}
