package dev.balsa.spring.config;

import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.config.Profiles;

/**
 * The profiles of an application. Spring Boot determines them only after it has read all imports
 * once, because an import may activate profiles.
 */
final class ApplicationProfiles {

  // Guarded by this.
  private final List<Runnable> listeners = new ArrayList<>();

  private volatile Profiles known;

  /** Runs a listener when the profiles are known. */
  synchronized void whenKnown(Runnable listener) {
    listeners.add(listener);
  }

  void set(Profiles profiles) {
    List<Runnable> toNotify;
    synchronized (this) {
      known = profiles;
      toNotify = List.copyOf(listeners);
    }
    toNotify.forEach(Runnable::run);
  }

  /**
   * Whether a document applies.
   *
   * @param expressions of {@code spring.config.activate.on-profile}; empty for a document without a
   *     condition
   */
  boolean match(String... expressions) {
    if (expressions.length == 0) {
      return true;
    }
    Profiles now = known;
    return now != null
        && org.springframework.core.env.Profiles.of(expressions).matches(now::isAccepted);
  }
}
