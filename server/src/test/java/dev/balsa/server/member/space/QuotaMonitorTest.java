package dev.balsa.server.member.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.CompactionRequest;
import dev.balsa.raft.node.Agent;
import dev.balsa.raft.node.AgentHandle;
import dev.balsa.server.api.services.Calls;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.member.tasks.TaskRunner;
import dev.balsa.server.platform.env.BackgroundTask;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.env.ForwardingEnvironment;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.command.HealthProto.HealthReport.Disk;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** A store that fills while the monitor pauses after a slow measurement. */
class QuotaMonitorTest {
  private static final long SECOND = 1_000_000_000L;
  private static final int VALUE_BYTES = 10_000;
  private static final long QUOTA_BYTES = 100L * VALUE_BYTES;

  private long nowNanos;
  private long refusedBytes;
  private boolean defragmented;

  @AutoClose
  private final DirectReplica replica =
      new DirectReplica() {
        @Override
        public void defragment(Consumer<Throwable> onDone) {
          defragmented = true;
          onDone.accept(null);
        }
      };

  @AutoClose private final Environment environment = new SlowMachine();
  private final QuotaMonitor monitor =
      new QuotaMonitor(
          replica.api(),
          environment,
          () -> QUOTA_BYTES,
          besideBytes -> besideBytes + refusedBytes < QUOTA_BYTES ? refusedBytes : 0);
  private final TaskRunner runner = new TaskRunner(0);

  QuotaMonitorTest() {
    runner.eachTick(monitor);
  }

  @Test
  void historyThatHasFilledTheStoreSinceItWasMeasuredIsNoReasonForTheAlarm() {
    for (int i = 0; i < 50; i++) {
      put("current/" + i);
    }
    pass(1);
    while (replica.storeSizeBytes() < QUOTA_BYTES) {
      put("rewritten");
    }
    pass(8);
    assertTrue(monitor.makesRoomFor(VALUE_BYTES));
  }

  @Test
  void currentValuesThatFillTheStoreLeadToTheAlarm() {
    for (int i = 0; i < 50; i++) {
      put("current/" + i);
    }
    pass(1);
    for (int i = 50; replica.storeSizeBytes() < QUOTA_BYTES; i++) {
      put("current/" + i);
    }
    pass(8);
    assertFalse(monitor.makesRoomFor(VALUE_BYTES));
  }

  @Test
  void aCompactionThatHasMadeRoomDoesNotDelayALaterAlarm() {
    for (int i = 0; i < 60; i++) {
      put("rewritten");
    }
    pass(1);
    var compaction = CompactionRequest.newBuilder().setRevision(replica.view().revision());
    apply(CommandKind.COMPACTION, compaction.build().toByteArray());
    pass(1);
    for (int i = 0; replica.storeSizeBytes() < QUOTA_BYTES; i++) {
      put("current/" + i);
    }
    pass(8);
    assertFalse(monitor.makesRoomFor(VALUE_BYTES));
  }

  @Test
  void aCompactionThatCanNoLongerMakeRoomIsNotAwaited() {
    for (int i = 0; i < 5; i++) {
      put("rewritten");
    }
    int keys = 0;
    while (replica.storeSizeBytes() < QUOTA_BYTES * 88 / 100) {
      put("current/" + keys++);
    }
    pass(1);
    while (replica.storeSizeBytes() < QUOTA_BYTES) {
      put("current/" + keys++);
    }
    pass(8);
    assertFalse(monitor.makesRoomFor(VALUE_BYTES));
  }

  @Test
  void aRefusedWriteThatNoCompactionMakesRoomForDoesNotFillTheStore() {
    for (int i = 0; i < 20; i++) {
      put("current/" + i);
      put("rewritten");
    }
    refusedBytes = QUOTA_BYTES * 9 / 10;
    pass(1);
    assertEquals(
        replica.storeSizeBytes(), monitor.measured().map(Disk::getSizeBytes).orElseThrow());
  }

  @Test
  void forSuchAWriteTheStoreIsDefragmentedInsteadOfBeingMeasuredWithoutPause() {
    for (int i = 0; i < 20; i++) {
      put("current/" + i);
    }
    refusedBytes = QUOTA_BYTES * 9 / 10;
    for (int i = 0; i < 5; i++) {
      put("rewritten");
      pass(1);
    }
    assertTrue(defragmented);
  }

  private void put(String key) {
    apply(CommandKind.PUT, Calls.putOf(key, "x".repeat(VALUE_BYTES)).build().toByteArray());
  }

  private void apply(CommandKind kind, byte[] request) {
    CompletableFuture<Object> applied = new CompletableFuture<>();
    replica.propose(kind, request, applied::complete);
    applied.join();
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nowNanos += SECOND;
      runner.tick(nowNanos, true);
    }
  }

  /** Runs maintenance at once, and a second passes whenever that reads the clock. */
  private final class SlowMachine extends ForwardingEnvironment implements Clock {
    private boolean maintaining;

    SlowMachine() {
      super(new SystemEnvironment("test"));
    }

    @Override
    public Clock clock() {
      return this;
    }

    @Override
    public long nanoTime() {
      nowNanos += maintaining ? SECOND : 0;
      return nowNanos;
    }

    @Override
    public long wallMillis() {
      return 0;
    }

    @Override
    public boolean maintain(BackgroundTask kind, Runnable task) {
      maintaining = true;
      task.run();
      maintaining = false;
      return true;
    }

    @Override
    public boolean execute(Runnable task) {
      return world.execute(task);
    }

    @Override
    public AgentHandle start(Agent agent) {
      return world.start(agent);
    }
  }
}
