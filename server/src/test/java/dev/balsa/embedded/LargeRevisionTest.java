package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.InvalidRequestException;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import dev.balsa.client.Watcher;
import dev.balsa.programs.ChildJvm;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Revisions that the member reads in pieces, for the embedded client and for a remote one. */
@Timeout(120)
class LargeRevisionTest {
  private static final int KEYS = 60;
  private static final String VALUE = "v".repeat(100_000);

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeRevisionArrivesWholeAndInOrderBesideOtherWatchers(boolean remote) throws Exception {
    try (EmbeddedBalsa balsa =
            EmbeddedBalsa.builder().listen().flag("auto-compaction-retention", "0").start();
        BalsaClient client =
            (remote
                    ? BalsaClient.builder().endpoints(balsa.endpoints().get(0))
                    : balsa.clientBuilder())
                .build()) {
      for (int i = 0; i < KEYS; i++) {
        balsa.client().kv().put("d/" + i, VALUE).await();
      }
      Watch all = Watch.prefix("d/").withPrevious();
      BlockingQueue<WatchBatch> synced = listen(client, all);
      BlockingQueue<WatchBatch> puts = listen(client, all.putsOnly());
      long revision = client.kv().delete(Delete.prefix("d/")).await().revision();
      client.kv().put("d/next", "").await();

      for (BlockingQueue<WatchBatch> batches :
          List.of(synced, listen(client, all.fromRevision(revision)))) {
        WatchBatch deletions = batches.take();
        assertEquals(KEYS, deletions.events().size());
        assertTrue(
            deletions.events().stream()
                .allMatch(
                    event -> event.previous().orElseThrow().value().size() == VALUE.length()));
        assertEquals(revision + 1, batches.take().revision());
      }
      assertEquals(revision + 1, puts.take().revision());
    }
  }

  @Test
  @Tag("extended")
  @Timeout(600)
  void aRevisionThatIsTooLargeForTheHostEndsOnlyItsWatch(@TempDir Path directory) throws Exception {
    ChildJvm.Result host =
        ChildJvm.quick("-Xmx128m", "-XX:+ExitOnOutOfMemoryError").run(SmallHost.class, directory);
    assertEquals(0, host.exitCode(), host.output());
  }

  /** Watches the deletion of more values than its heap holds. */
  static final class SmallHost {
    private SmallHost() {}

    public static void main(String[] args) throws InterruptedException {
      try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(Path.of(args[0])).start()) {
        BalsaClient client = balsa.client();
        for (int i = 0; i < 1_500; i++) {
          client.kv().put("d/" + i, VALUE).await();
        }
        Watcher large = client.watches().listen(Watch.prefix("d/").withPrevious(), batch -> {});
        large.started().await();
        BlockingQueue<WatchBatch> keys = listen(client, Watch.prefix("d/"));
        client.kv().delete(Delete.prefix("d/")).await();
        String reason =
            assertThrows(InvalidRequestException.class, large.ended()::await).getMessage();
        assertTrue(reason.contains("watch without previous values"), reason);
        assertEquals(1_500, keys.take().events().size());
      }
    }
  }

  private static BlockingQueue<WatchBatch> listen(BalsaClient client, Watch watch) {
    BlockingQueue<WatchBatch> batches = new LinkedBlockingQueue<>();
    client.watches().listen(watch, batches::add).started().await();
    return batches;
  }
}
