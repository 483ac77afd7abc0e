package dev.balsa.comparison;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.FencedLock;
import dev.balsa.client.SharedCounter;
import dev.balsa.comparison.process.Place;
import dev.balsa.embedded.EmbeddedBalsa;

/** An embedded member of Balsa with its default settings. */
final class BalsaCoordinator implements Coordinator {

  private final EmbeddedBalsa balsa;
  private final BalsaClient client;
  private final SharedCounter counter;

  BalsaCoordinator(Place place) {
    balsa =
        EmbeddedBalsa.builder()
            .join(String.join(",", place.addresses()))
            .port(place.port(place.index(), 0))
            .clientPort(place.port(place.index(), 1))
            .directory(place.directory())
            .start();
    client = balsa.client();
    counter = client.kv().counter("counter");
  }

  @Override
  public boolean isLeader() {
    return balsa.member(0).isLeader();
  }

  @Override
  public void write() {
    client.kv().put("key", "value").await();
  }

  @Override
  public Mutex mutex(String name) {
    FencedLock lock = client.locks().reentrant(name, SESSION);
    return new Mutex(lock::lock, lock::unlock);
  }

  @Override
  public void increment() {
    counter.incrementAndGet().await();
  }

  @Override
  public long counter() {
    return counter.get().await();
  }

  @Override
  public Records records() {
    return new BalsaRecords(client);
  }
}
