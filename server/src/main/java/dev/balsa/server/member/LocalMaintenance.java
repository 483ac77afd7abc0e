package dev.balsa.server.member;

import dev.balsa.mvcc.Store;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.raft.node.RaftNode;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.Metrics;
import java.util.function.Consumer;

/** The {@link MaintenanceApi} of the running member. */
record LocalMaintenance(
    RaftNode<?, ?> node,
    Store store,
    Environment environment,
    Metrics metrics,
    DamageMonitor damage,
    Runnable compactionTasks)
    implements MaintenanceApi {

  private static final double NANOS_PER_SECOND = 1e9;

  @Override
  public long storeSizeBytes() {
    return store.sizeBytes();
  }

  @Override
  public long storeSizeInUseBytes() {
    return store.sizeInUseBytes();
  }

  @Override
  public void compactIfDue(Runnable then) {
    node.awaitRaftStatus(
        any -> true,
        status -> {
          compactionTasks.run();
          then.run();
        });
  }

  @Override
  public BackendSnapshot pin() {
    return store.snapshot();
  }

  @Override
  public boolean isCompacting() {
    return store.view().compactRevision() > store.finishedCompactRevision();
  }

  @Override
  public void defragmentFully(Consumer<Throwable> whenDone) {
    defragment(store::defragmentFully, whenDone);
  }

  @Override
  public void defragment(Consumer<Throwable> whenDone) {
    defragment(store::defragment, whenDone);
  }

  private void defragment(Runnable work, Consumer<Throwable> whenDone) {
    if (node.isStopped()) {
      whenDone.accept(EtcdError.STOPPED.asException());
    } else if (!environment.maintain(
        BackgroundTask.MERGING, () -> whenDone.accept(runDefragmentation(work)))) {
      whenDone.accept(EtcdError.REQUEST_TOO_MANY_REQUESTS.asException());
    }
  }

  /** Runs one defragmentation at a time; returns the cause of a failure, or null. */
  private Throwable runDefragmentation(Runnable work) {
    long began = environment.clock().nanoTime();
    metrics.disk.defragInflight.set(1);
    try {
      work.run();
      return null;
    } catch (RuntimeException e) {
      return e;
    } finally {
      long nanos = environment.clock().nanoTime() - began;
      metrics.disk.backendDefragSeconds.observe(nanos / NANOS_PER_SECOND);
      metrics.disk.defragInflight.set(0);
    }
  }
}
