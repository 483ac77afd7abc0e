package dev.balsa.server.bootstrap;

import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.HistorySettings;
import dev.balsa.server.member.MaintenanceApi;
import dev.balsa.server.platform.logging.Log;
import java.util.concurrent.CompletableFuture;

/**
 * Defragments the store before clients are served, if {@code
 * --bootstrap-defrag-threshold-megabytes} asks for it.
 */
final class BootstrapDefrag {

  private static final Log LOG = Log.of(BootstrapDefrag.class);
  private static final int MEGABYTE_BITS = 20;

  private BootstrapDefrag() {}

  /** Blocks until the store is defragmented. */
  static void run(BalsaConfig config, MaintenanceApi maintenance) {
    long threshold =
        config.get(HistorySettings.BOOTSTRAP_DEFRAG_THRESHOLD_MEGABYTES) << MEGABYTE_BITS;
    if (threshold == 0) {
      return;
    }
    long size = maintenance.storeSizeBytes();
    long inUse = maintenance.storeSizeInUseBytes();
    String verdict = size - inUse < threshold ? "Skipping defragmentation" : "defragmenting";
    LOG.info(
        verdict,
        "current-db-size-bytes",
        size,
        "current-db-size-in-use-bytes",
        inUse,
        "bootstrap-defrag-threshold-bytes",
        threshold);
    if (size - inUse < threshold) {
      return;
    }
    CompletableFuture<Throwable> done = new CompletableFuture<>();
    maintenance.defragment(done::complete);
    Throwable failure = done.join();
    if (failure != null) {
      LOG.warn("cannot defragment", failure);
    } else {
      LOG.info(
          "finished defragmenting directory",
          "current-db-size-bytes",
          maintenance.storeSizeBytes());
    }
  }
}
