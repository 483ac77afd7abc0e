package dev.balsa.server.client;

import dev.balsa.client.MapFeed;
import dev.balsa.programs.Eventually;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Notes the calls of a feed as text. */
final class FeedLog<V> implements MapFeed.Listener<V> {

  final List<String> calls = new CopyOnWriteArrayList<>();
  private final Function<MapFeed.Change<V>, String> text;

  FeedLog() {
    this(it -> it.id() + ":" + it.before().orElse(null) + ">" + it.after().orElse(null));
  }

  FeedLog(Function<MapFeed.Change<V>, String> text) {
    this.text = text;
  }

  @Override
  public void changed(long revision, List<MapFeed.Change<V>> changes) {
    calls.add(changes.stream().map(text).toList().toString());
  }

  @Override
  public void reset(long revision) {
    calls.add("reset");
  }

  @Override
  public void onEnd(RuntimeException reason) {
    calls.add(reason.getClass().getSimpleName());
  }

  void await(String... expected) {
    Eventually.equal(List.of(expected), () -> List.copyOf(calls));
  }
}
