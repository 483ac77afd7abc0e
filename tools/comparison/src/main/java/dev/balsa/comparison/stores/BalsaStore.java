package dev.balsa.comparison.stores;

import dev.balsa.client.Kv;
import dev.balsa.client.SharedMap;
import dev.balsa.client.ValueCodec;
import dev.balsa.comparison.process.Place;
import dev.balsa.embedded.EmbeddedBalsa;
import java.util.concurrent.CompletionStage;

/** An embedded member of Balsa with its default settings. */
final class BalsaStore implements Store {

  private final String value = "x".repeat(VALUE_BYTES);
  private final EmbeddedBalsa balsa;
  private final Kv kv;

  private volatile SharedMap<String> map;

  BalsaStore(Place place) {
    balsa =
        EmbeddedBalsa.builder()
            .join(String.join(",", place.addresses()))
            .port(place.port(place.index(), 0))
            .clientPort(place.port(place.index(), 1))
            .directory(place.directory())
            .start();
    kv = balsa.client().kv();
  }

  @Override
  public boolean isLeader() {
    return balsa.member(0).isLeader();
  }

  @Override
  public long compactRevision() {
    return balsa.member(0).metrics().get("etcd_debugging_mvcc_compact_revision").longValue();
  }

  @Override
  public CompletionStage<?> put(String key) {
    return kv.put(key, value);
  }

  @Override
  public CompletionStage<?> putShared(String key) {
    return map().put(key, value);
  }

  private SharedMap<String> map() {
    if (map == null) { // not before, so that the start is measured without it
      map = kv.map("", ValueCodec.text());
    }
    return map;
  }

  @Override
  public CompletionStage<?> get(String key) {
    return kv.get(key);
  }
}
