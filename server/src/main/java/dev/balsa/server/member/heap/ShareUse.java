package dev.balsa.server.member.heap;

/** How far a member has used its configured share, which decides whether it grows at a start. */
public enum ShareUse {
  /** The share is new. It grows if the store does not fit, counting kept history twice. */
  NONE,
  /** It grows if the store does not fit, because that store has grown while the member was away. */
  LIGHT,
  /** More than half of the limit for writes. The share holds, however full it is. */
  HEAVY
}
