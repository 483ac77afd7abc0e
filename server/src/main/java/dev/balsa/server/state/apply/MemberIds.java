package dev.balsa.server.state.apply;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.List;

/**
 * Derives the ids of members and clusters by etcd's formulas, so that the same flags give the same
 * ids, and tells observers by a mark in their ids.
 */
public final class MemberIds {

  private static final long MARK_BITS = 0xffffff_0000000000L;
  private static final long OBSERVER_MARK = 0xa0b5e7_0000000000L;

  private MemberIds() {}

  /**
   * A member's id: the first 8 bytes of SHA-1 over its sorted peer URLs, the cluster token and, for
   * a member added to a running cluster, the time when it was added.
   *
   * @param added when it was added, in any unit, or null for a member of the first configuration
   */
  public static long memberId(Collection<String> peerUrls, String clusterToken, Long added) {
    StringBuilder text = new StringBuilder();
    peerUrls.stream().sorted().forEach(text::append);
    text.append(clusterToken);
    if (added != null) {
      text.append(added.longValue());
    }
    return firstEight(text.toString().getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Turns an id into that of an observer. Only the id shows that a member is an observer, because
   * every release and every etcd keeps ids unchanged.
   */
  public static long ofObserver(long id) {
    return OBSERVER_MARK | (id & ~MARK_BITS);
  }

  /** Returns an id that does not look like an observer's; one in 16 million would by chance. */
  public static long ofOther(long id) {
    return isObserver(id) ? ~id : id;
  }

  /** Whether a member was added as an observer; it may have become a voter since. */
  public static boolean isObserver(long id) {
    return (id & MARK_BITS) == OBSERVER_MARK;
  }

  /** A cluster's id: the first 8 bytes of SHA-1 over the sorted ids of its first members. */
  public static long clusterId(Collection<Long> memberIds) {
    List<Long> sorted = memberIds.stream().sorted(Long::compareUnsigned).toList();
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * sorted.size());
    sorted.forEach(bytes::putLong);
    return firstEight(bytes.array());
  }

  /** The first 8 bytes of the SHA-1. */
  public static long firstEight(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java has no SHA-1, which every Java must have", e);
    }
  }
}
