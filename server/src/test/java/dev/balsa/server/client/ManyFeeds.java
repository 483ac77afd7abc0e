package dev.balsa.server.client;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.HeldLock;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** The application of {@link ManyFeedsTest}: writes to a map that has many feeds. */
final class ManyFeeds implements MapFeed.Listener<String> {

  private final AtomicLong resets = new AtomicLong();
  private final AtomicLong entered = new AtomicLong();
  private final AtomicLong counted = new AtomicLong();
  private final CompletableFuture<Void> gate = new CompletableFuture<>();

  private ManyFeeds() {}

  /** Takes the source, the listeners, and the numbers of feeds, records, bytes and rounds. */
  public static void main(String[] arguments) {
    boolean ofCache = arguments[0].equals("cache");
    boolean blocks = arguments[1].equals("blocked");
    int feeds = Integer.parseInt(arguments[2]);
    int records = Integer.parseInt(arguments[3]);
    int bytes = Integer.parseInt(arguments[4]);
    int rounds = Integer.parseInt(arguments[5]);
    ManyFeeds all = new ManyFeeds();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
        BalsaClient client = connect(balsa, blocks)) {
      SharedMap<String> map = client.kv().map("m/", ValueCodec.text());
      MapCache<String> cache = ofCache ? map.cache().await() : null;
      for (int i = 0; i < feeds; i++) {
        var unused = ofCache ? cache.feed(0, all) : map.feed(0, all);
      }
      Eventually.equal((long) feeds, all.resets::get);
      if (!blocks) {
        all.gate.complete(null);
      }
      for (int round = 0; round < rounds; round++) {
        Map<String, String> next = new HashMap<>();
        for (int i = 0; i < records; i++) {
          next.put("id" + i, round + "x".repeat(bytes));
        }
        map.putAll(next).await();
      }
      Eventually.until("every listener", () -> all.entered.get() >= feeds);
      useTheRest(client);
      all.gate.complete(null);
      Eventually.equal((long) feeds * records * rounds, all.counted::get);
      Eventually.equal((long) feeds, all.resets::get);
    }
  }

  /** Only over the network does each watch get its own copy of the values. */
  private static BalsaClient connect(EmbeddedBalsa balsa, boolean remote) {
    BalsaClient.Builder builder =
        remote
            ? BalsaClient.builder().endpoints(balsa.endpoints().getFirst())
            : balsa.clientBuilder();
    return builder.requestTimeout(Duration.ofMinutes(2)).build();
  }

  private static void useTheRest(BalsaClient client) {
    SharedMap<Integer> stock = Stock.of(client);
    FeedLog<Integer> log = new FeedLog<>();
    var unused = stock.cache().await().feed(0, log);
    log.await("reset");
    try (HeldLock _ = client.locks().acquire("lock", Duration.ofSeconds(60)).await()) {
      stock.put("bolt", 1).await();
    }
    log.await("reset", "[bolt:null>1]");
  }

  @Override
  public void changed(long revision, List<MapFeed.Change<String>> changes) {
    entered.incrementAndGet();
    gate.join();
    counted.addAndGet(changes.size());
  }

  @Override
  public void reset(long revision) {
    resets.incrementAndGet();
  }
}
