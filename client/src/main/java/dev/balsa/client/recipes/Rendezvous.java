package dev.balsa.client.recipes;

/**
 * Rendezvous hashing: each job and group ranks the instances in an order of its own, so that work
 * is spread without a coordinator. Instances of different releases must agree on this function.
 */
final class Rendezvous {

  private Rendezvous() {}

  /** Returns the weight of the instance with this lease; the highest one is preferred. */
  static long weight(String name, long lease) {
    return mix(mix(lease) + name.hashCode());
  }

  /** The finalizer of SplitMix64. */
  private static long mix(long value) {
    long mixed = (value ^ (value >>> 30)) * 0xBF58476D1CE4E5B9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94D049BB133111EBL;
    return mixed ^ (mixed >>> 31);
  }
}
