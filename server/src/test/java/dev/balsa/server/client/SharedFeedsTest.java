package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.api.WatchRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.MapCache;
import dev.balsa.client.MapFeed;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.MethodDescriptor;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the feeds of a cache cost the server, the codec and the log. */
@Timeout(60)
class SharedFeedsTest implements ClientInterceptor {

  private final AtomicInteger created = new AtomicInteger();
  private final AtomicInteger cancelled = new AtomicInteger();
  private final AtomicInteger decoded = new AtomicInteger();
  private final EmbeddedBalsa balsa = EmbeddedBalsa.start();
  private BalsaClient client;
  private SharedMap<String> map;

  private MapCache<String> openCache() {
    client = balsa.clientBuilder().interceptors(this).build();
    map = client.kv().map("m/", ValueCodec.ofText(text -> text, this::decode));
    return map.cache().await();
  }

  private String decode(String text) {
    decoded.incrementAndGet();
    return text;
  }

  @AfterEach
  void close() {
    client.close();
    balsa.close();
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      private long lastId;

      @Override
      public void sendMessage(Q message) {
        if (message instanceof WatchRequest watch && watch.hasCancelRequest()) {
          cancelled.incrementAndGet();
        } else if (message instanceof WatchRequest watch
            && watch.getCreateRequest().getWatchId() > lastId) { // a check repeats an ID
          lastId = watch.getCreateRequest().getWatchId();
          created.incrementAndGet();
        }
        super.sendMessage(message);
      }
    };
  }

  @Test
  void theFeedsOfACacheShareItsWatchAndItsValues() {
    MapCache<String> cache = openCache();
    List<FeedLog<String>> logs = Stream.generate(FeedLog<String>::new).limit(100).toList();
    logs.forEach(each -> cache.feed(0, each));
    logs.forEach(each -> each.await("reset"));
    map.put("a", "1").await();
    map.put("a", "2").await();
    logs.forEach(each -> each.await("reset", "[a:null>1]", "[a:1>2]"));
    assertEquals(1, created.get());
    assertEquals(2, decoded.get());
  }

  @Test
  void aFeedThatResumesHasAWatchOnlyUntilItHasCaughtUp() {
    long first = balsa.client().kv().put("m/a", "1").await().revision();
    balsa.client().kv().put("m/a", "2").await();
    balsa.client().kv().put("elsewhere", "").await(); // so only progress shows that it has
    FeedLog<String> log = new FeedLog<>();
    var unused = openCache().feed(first, log);
    log.await("[a:1>2]");
    balsa.client().kv().put("elsewhere", "").await(); // no progress while a watch is in the future
    Eventually.equal(1, cancelled::get);
    map.put("a", "3").await();
    log.await("[a:1>2]", "[a:2>3]");
    assertEquals(2, created.get());
  }

  @Test
  void aListenerThatEndsWithAnIoExceptionIsNoWarning() {
    MapCache<String> cache = openCache();
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger(MapFeed.class.getName());
    logger.setFilter(line -> !warnings.add(line.getMessage()));
    try {
      Failing closedTab = new Failing(true);
      assertThrows(UncheckedIOException.class, cache.feed(0, closedTab).ended()::await);
      Failing bug = new Failing(false);
      assertThrows(IllegalStateException.class, cache.feed(0, bug).ended()::await);
      Eventually.until("both ends", () -> closedTab.ended && bug.ended);
      assertEquals(1, warnings.size(), warnings::toString);
    } finally {
      logger.setFilter(null);
    }
  }

  private static final class Failing implements MapFeed.Listener<String> {
    private final boolean writes;
    private volatile boolean ended;

    Failing(boolean writes) {
      this.writes = writes;
    }

    @Override
    public void changed(long revision, List<MapFeed.Change<String>> changes) {}

    @Override
    public void reset(long revision) throws IOException {
      if (writes) {
        throw new IOException("Broken pipe");
      }
      throw new IllegalStateException("a bug");
    }

    @Override
    public void onEnd(RuntimeException reason) {
      MapFeed.Listener.super.onEnd(reason);
      ended = true;
    }
  }
}
