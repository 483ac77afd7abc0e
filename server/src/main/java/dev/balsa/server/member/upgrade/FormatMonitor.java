package dev.balsa.server.member.upgrade;

import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.wal.disk.MarkerFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Follows the {@link ClusterFormat}: marks the member's directory with it, and tells the operator
 * while an upgrade is unfinished. Node agent only.
 */
public final class FormatMonitor implements PeriodicTask {

  private static final Log LOG = Log.of(FormatMonitor.class);
  private static final String NOTICE = "upgrade";

  private final ClusterView cluster;
  private final MarkerFile mark;
  private final BooleanSupplier isDecided;
  private int marked = ClusterFormat.FIRST;
  private boolean announced;

  /**
   * @param isDecided whether the member has caught up, and the cluster is not being founded
   */
  public FormatMonitor(ClusterView cluster, MarkerFile mark, BooleanSupplier isDecided) {
    this.cluster = cluster;
    this.mark = mark;
    this.isDecided = isDecided;
  }

  @Override
  public void run(TaskRun run) {
    int format = cluster.format();
    if (format > marked) {
      mark(format);
    }
    if (format == ClusterFormat.LATEST) {
      if (announced) {
        announced = false;
        cluster.health().clear(NOTICE);
        LOG.info("the upgrade is finished", "cluster-format", format);
      }
    } else if (!announced && isDecided.getAsBoolean() && !cluster.isEtcdLog()) {
      announced = true;
      String text = reminder(format);
      cluster.health().notice(NOTICE, text);
      LOG.info(text, "cluster-format", format, "supported-format", ClusterFormat.LATEST);
    }
  }

  private static String reminder(int format) {
    List<String> missing = ClusterFeature.missingIn(format);
    return "the upgrade is unfinished, so you can still roll back; balsactl cluster finish-upgrade"
        + " (embedded: finishUpgrade) ends that"
        + (missing.isEmpty() ? "" : " and enables " + String.join("; ", missing));
  }

  /** Blocks for a sync, once for each format. */
  private void mark(int format) {
    try {
      mark.setNumber(format);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot record the cluster format: " + e.getMessage(), e);
    }
    marked = format;
  }
}
