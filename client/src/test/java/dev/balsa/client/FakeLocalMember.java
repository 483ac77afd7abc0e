package dev.balsa.client;

import io.grpc.ManagedChannelBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Presents the first member of a {@link FakeCluster} as one that runs in this JVM. */
final class FakeLocalMember implements LocalChannelFactory {

  private final List<Runnable> listeners = new ArrayList<>();
  private Optional<Outage> outage = Optional.empty();

  void failForGood() {
    outage = Optional.of(new Outage("failed", Optional.empty(), true, List.of()));
    listeners.forEach(Runnable::run);
  }

  @Override
  public List<String> otherMembers() {
    return List.of(FakeCluster.URLS[1], FakeCluster.URLS[2]);
  }

  @Override
  public Optional<Outage> outage() {
    return outage;
  }

  @Override
  public boolean handles(String endpoint) {
    return true;
  }

  @Override
  public ManagedChannelBuilder<?> builderFor(String endpoint) {
    throw new UnsupportedOperationException("the environment opens the channels");
  }

  @Override
  public void addListener(Runnable listener) {
    listeners.add(listener);
  }

  @Override
  public void removeListener(Runnable listener) {
    listeners.remove(listener);
  }
}
