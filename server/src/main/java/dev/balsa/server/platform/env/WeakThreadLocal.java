package dev.balsa.server.platform.env;

import java.lang.ref.WeakReference;
import java.util.function.Supplier;

/**
 * A reusable object for each thread, which the garbage collector may take while it is not in use.
 * Requests to an embedded member run on the application's threads, which outlive the member: a
 * plain {@link ThreadLocal} would keep its objects, and with them its classes, in memory.
 *
 * @param <T> the type of the objects
 */
public final class WeakThreadLocal<T> {

  @SuppressWarnings("ThreadLocalUsage") // one for each member
  private final ThreadLocal<WeakReference<T>> values = new ThreadLocal<>();

  private final Supplier<T> factory;

  /** Takes the factory for a thread that has no object. */
  public WeakThreadLocal(Supplier<T> factory) {
    this.factory = factory;
  }

  /** Returns the current thread's object. */
  public T get() {
    WeakReference<T> kept = values.get();
    T value = kept == null ? null : kept.get();
    if (value == null) {
      value = factory.get();
      values.set(new WeakReference<>(value));
    }
    return value;
  }
}
