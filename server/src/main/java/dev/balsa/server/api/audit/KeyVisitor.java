package dev.balsa.server.api.audit;

/** Receives the keys of a request. */
@FunctionalInterface
public interface KeyVisitor {

  /**
   * Receives a key or a range.
   *
   * @param end empty for a single key
   * @return whether it matches the visitor's filter
   */
  boolean visit(byte[] key, byte[] end);

  /** Whether the further operations of a transaction are of no interest. */
  default boolean hasEnough() {
    return false;
  }
}
