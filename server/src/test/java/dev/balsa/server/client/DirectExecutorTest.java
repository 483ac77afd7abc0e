package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Lease;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.WatchListener;
import dev.balsa.client.Watcher;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.testkit.BalsaTest;
import java.lang.management.ManagementFactory;
import java.lang.management.MonitorInfo;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/**
 * A callback may take a lock that another thread holds while it closes a watch or a lease. So even
 * a direct executor must not run it under a monitor of the client.
 */
@BalsaTest
class DirectExecutorTest {

  private final BlockingQueue<List<String>> held = new LinkedBlockingQueue<>();

  @Test
  void aWatchListenerRunsUnderNoMonitorOfTheClient(EmbeddedBalsa balsa) throws Exception {
    try (BalsaClient client = balsa.clientBuilder().executor(Runnable::run).build()) {
      Watcher watcher =
          client
              .watches()
              .listen(
                  Watch.key("k"),
                  new WatchListener() {
                    @Override
                    public void onBatch(WatchBatch batch) {
                      recordMonitors();
                    }

                    @Override
                    public void onEnd(RuntimeException reason) {
                      recordMonitors();
                    }
                  });
      var unused = watcher.started().thenRun(this::recordMonitors);
      assertNoneWasHeld();
      balsa.client().kv().put("k", "v").await();
      assertNoneWasHeld();
    }
    assertNoneWasHeld();
  }

  @Test
  void theThreadThatClosesAClientEndsItsWatches(EmbeddedBalsa balsa) {
    CompletableFuture<Thread> ender = new CompletableFuture<>();
    try (BalsaClient client = balsa.clientBuilder().executor(Runnable::run).build()) {
      Watcher watcher = client.watches().listen(Watch.key("k"), batch -> {});
      long unused = watcher.started().await();
      var ignored = watcher.ended().handle((done, why) -> ender.complete(Thread.currentThread()));
    }
    assertEquals(Thread.currentThread(), ender.getNow(null));
  }

  @Test
  void theLossOfALeaseIsReportedUnderNoMonitorOfTheClient(EmbeddedBalsa balsa) throws Exception {
    try (BalsaClient client = balsa.clientBuilder().executor(Runnable::run).build();
        Lease lease = client.leases().grant(Duration.ofSeconds(3)).await()) {
      var unused = lease.lost().thenRun(this::recordMonitors);
      balsa.client().leases().revoke(lease.id()).await();
      assertNoneWasHeld();
    }
  }

  private void recordMonitors() {
    long[] self = {Thread.currentThread().threadId()};
    MonitorInfo[] monitors =
        ManagementFactory.getThreadMXBean().getThreadInfo(self, true, false)[0].getLockedMonitors();
    held.add(
        Arrays.stream(monitors)
            .map(MonitorInfo::getClassName)
            .filter(name -> name.startsWith("dev.balsa.client."))
            .toList());
  }

  private void assertNoneWasHeld() throws InterruptedException {
    assertEquals(List.of(), held.poll(30, TimeUnit.SECONDS));
  }
}
