package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.programs.cluster.Relay;
import java.time.Duration;

/** A program that caches 45 MB of records, all of which change while it is cut off. */
final class ReloadingCache {

  private static final int BATCHES = 45;
  private static final int RECORDS = 500;
  private static final int BYTES = 2_000;

  private ReloadingCache() {}

  public static void main(String[] args) {
    try (Relay relay = new Relay(Integer.parseInt(args[0]));
        BalsaClient near = BalsaClient.connect("127.0.0.1:" + args[0]);
        BalsaClient far =
            BalsaClient.builder()
                .endpoints(relay.endpoint())
                .requestTimeout(Duration.ofMinutes(1))
                .build()) {
      fill(near, "a");
      MapCache<String> cache = far.kv().map("m/", ValueCodec.text()).cache().await();
      relay.cut();
      long last = fill(near, "b");
      near.kv().compact(last).await();
      relay.restore();
      cache.awaitRevision(last).await();
      long fresh = cache.snapshot().values().stream().filter(it -> it.startsWith("b")).count();
      if (fresh != BATCHES * RECORDS) {
        throw new AssertionError("only " + fresh + " records are new");
      }
    }
  }

  private static long fill(BalsaClient client, String letter) {
    SharedMap<String> map = client.kv().map("m/", ValueCodec.text());
    for (int i = 0; i < BATCHES; i++) {
      map.putAll(LargeMapsTest.records(i + "/", RECORDS, letter.repeat(BYTES))).await();
    }
    return client.kv().put("last", "").await().revision();
  }
}
