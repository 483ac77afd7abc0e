package dev.balsa.tools.mirror;

/** What a mirror does with a key that has a lease. It cannot give the copy one. */
public enum ExpiringKeys {
  /** The mirror stops before it copies the key. */
  refuse,
  /** The key counts as missing in the source. */
  skip,
  /** The copy never expires; it is deleted only if a mirror sees the key's lease end. */
  permanent
}
