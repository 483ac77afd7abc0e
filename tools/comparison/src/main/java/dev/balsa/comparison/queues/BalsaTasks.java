package dev.balsa.comparison.queues;

import dev.balsa.client.recipes.QueueStatus;
import dev.balsa.client.recipes.WorkQueue;
import dev.balsa.comparison.process.Place;
import dev.balsa.embedded.EmbeddedBalsa;
import java.util.function.Consumer;

/** A work queue on an embedded member, both with their default settings. */
final class BalsaTasks implements TaskSystem {

  private final WorkQueue<String> queue;

  BalsaTasks(Place place, boolean alone) {
    EmbeddedBalsa.Builder member = EmbeddedBalsa.builder().directory(place.directory());
    if (!alone) {
      member
          .join(String.join(",", place.addresses()))
          .port(place.port(place.index(), 0))
          .clientPort(place.port(place.index(), 1));
    }
    queue = WorkQueue.of(member.start().client(), "queues/bench", String.class);
  }

  @Override
  public void add(String value) {
    queue.add(value).await();
  }

  @Override
  public void work(int threads, Consumer<String> handler) {
    queue.work(threads, task -> handler.accept(task.value())).ready().toCompletableFuture().join();
  }

  @Override
  public long unfinished() {
    QueueStatus status = queue.status();
    return status.backlog() + status.running();
  }
}
