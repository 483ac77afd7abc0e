package dev.balsa.comparison.stores;

import com.alipay.sofa.jraft.rhea.client.DefaultRheaKVStore;
import com.alipay.sofa.jraft.rhea.options.configured.PlacementDriverOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.RheaKVStoreOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.RocksDBOptionsConfigured;
import com.alipay.sofa.jraft.rhea.options.configured.StoreEngineOptionsConfigured;
import com.alipay.sofa.jraft.rhea.util.Constants;
import com.alipay.sofa.jraft.util.Endpoint;
import dev.balsa.comparison.process.Place;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletionStage;

/** A member of RheaKV with its default settings: one region, RocksDB and a synced log. */
final class RheaKvStore implements Store {

  private final byte[] value = "x".repeat(VALUE_BYTES).getBytes(StandardCharsets.UTF_8);
  private final DefaultRheaKVStore store;

  RheaKvStore(Place place) {
    System.setProperty("logging.path", place.directory().toString()); // instead of ~/logs
    var engine =
        StoreEngineOptionsConfigured.newConfigured()
            .withRocksDBOptions(
                RocksDBOptionsConfigured.newConfigured()
                    .withDbPath(place.directory().resolve("db").toString())
                    .config())
            .withRaftDataPath(place.directory().resolve("raft").toString())
            .withServerAddress(new Endpoint(Place.HOST, place.port(place.index(), 0)));
    var options =
        RheaKVStoreOptionsConfigured.newConfigured()
            .withClusterName("comparison")
            .withInitialServerList(String.join(",", place.addresses()))
            .withStoreEngineOptions(engine.config())
            .withPlacementDriverOptions(
                PlacementDriverOptionsConfigured.newConfigured().withFake(true).config());
    store = new DefaultRheaKVStore();
    if (!store.init(options.config())) {
      throw new IllegalStateException("RheaKV did not start");
    }
  }

  @Override
  public boolean isLeader() {
    return store.isLeader(Constants.DEFAULT_REGION_ID);
  }

  @Override
  public CompletionStage<?> put(String key) {
    return store.put(key, value).thenAccept(RheaKvStore::requireWritten);
  }

  private static void requireWritten(boolean written) {
    if (!written) {
      throw new IllegalStateException("RheaKV refused a put");
    }
  }

  @Override
  public CompletionStage<?> get(String key) {
    return store.get(key);
  }
}
