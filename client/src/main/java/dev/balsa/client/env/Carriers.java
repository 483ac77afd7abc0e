package dev.balsa.client.env;

/** The platform threads on which the JVM runs all virtual threads. */
@FunctionalInterface
public interface Carriers {

  /**
   * Starts one more carrier if all are occupied, and a platform thread waits for a lock behind a
   * virtual thread. It may take a few milliseconds to tell.
   *
   * @return whether it has started one
   */
  boolean addOneIfNeeded();
}
