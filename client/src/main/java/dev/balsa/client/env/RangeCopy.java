package dev.balsa.client.env;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the recipes use the client's follower of a range, which is not public. {@code KeyRangeCache}
 * describes the methods.
 */
public interface RangeCopy<K, V> extends AutoCloseable {

  /** Starts a copy. A client registers one with {@link ClientEnvironment#shared}. */
  interface Factory {
    RangeCopy<?, ?> follow(Object range);
  }

  /** Receives changes. Either value is null if the key does not exist on that side. */
  interface Listener<K, V> {
    void changed(K key, @Nullable V before, @Nullable V after);
  }

  @Nullable V get(String key);

  @Nullable V get(K key);

  /** Returns the values of one revision, in the order of their keys. */
  List<V> values();

  long revision();

  CompletionStage<@Nullable Void> awaitRevision(long revision);

  CompletionStage<@Nullable Void> sync();

  <T> CompletionStage<T> ready(T result);

  CompletionStage<@Nullable Void> ended();

  void listen(Listener<K, V> listener);

  <T> T betweenRevisions(Supplier<T> read);

  @Override
  void close();
}
