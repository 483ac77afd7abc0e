package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Delete;
import dev.balsa.client.Watch;
import dev.balsa.client.WatchBatch;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Timeout;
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

  private static BlockingQueue<WatchBatch> listen(BalsaClient client, Watch watch) {
    BlockingQueue<WatchBatch> batches = new LinkedBlockingQueue<>();
    client.watches().listen(watch, batches::add).started().await();
    return batches;
  }
}
