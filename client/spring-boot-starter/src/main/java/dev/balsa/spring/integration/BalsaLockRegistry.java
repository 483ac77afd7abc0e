package dev.balsa.spring.integration;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.FencedLock;
import dev.balsa.client.env.KeyClaims;
import java.time.Duration;
import org.springframework.integration.support.locks.LockRegistry;

/**
 * A {@link LockRegistry} of {@link FencedLock}s. It keeps nothing for locks that are not held, so
 * any number of keys can be used. The starter's bean has the key prefix {@code locks/} and a time
 * to live of 10 s; define your own for others. Thread-safe.
 */
public final class BalsaLockRegistry implements LockRegistry {

  private final BalsaClient client;
  private final String prefix;
  private final Duration ttl;

  /** Creates a registry with the prefix {@code locks/} and a time to live of 10 s. */
  public BalsaLockRegistry(BalsaClient client) {
    this(client, "locks/", Duration.ofSeconds(10));
  }

  /**
   * Creates a registry.
   *
   * @param prefix comes before each key in the name of its lock
   * @param ttl how long a lock stays held after its owner's process died
   * @throws IllegalArgumentException if the prefix ends in a letter or digit
   */
  public BalsaLockRegistry(BalsaClient client, String prefix, Duration ttl) {
    KeyClaims.requireSeparator(
        "lock registry",
        prefix,
        "keep the locks' names: pass an empty prefix, and begin each key with this one");
    this.client = client;
    this.prefix = prefix;
    this.ttl = ttl;
  }

  /**
   * Returns the lock for a key.
   *
   * @throws IllegalArgumentException if the key is not a string; the text of other objects may
   *     differ between instances of the application
   */
  @Override
  public FencedLock obtain(Object key) {
    if (!(key instanceof String name)) {
      throw new IllegalArgumentException("the key of a lock must be a String: " + key);
    }
    return client.locks().reentrant(prefix + name, ttl);
  }
}
