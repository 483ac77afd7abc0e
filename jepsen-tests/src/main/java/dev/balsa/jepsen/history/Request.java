package dev.balsa.jepsen.history;

import java.util.List;
import java.util.stream.Stream;

/**
 * A client's request. Fields have the same meaning as in etcd's API; an interval is {@code key} and
 * {@code end}, see {@link ByteText#covers}.
 */
public sealed interface Request {

  /** This request; for a transaction the requests of both branches. */
  default Stream<Request> parts() {
    return this instanceof Txn txn
        ? Stream.of(txn.success(), txn.failure()).flatMap(List::stream).flatMap(Request::parts)
        : Stream.of(this);
  }

  /**
   * Whether any member may answer from its local, possibly stale state: true if it consists of one
   * or more serializable ranges.
   */
  default boolean isSerializable() {
    return switch (this) {
      case Range range -> range.serializable();
      case Txn txn ->
          txn.readOnly()
              && txn.parts().findAny().isPresent()
              && txn.parts().allMatch(Request::isSerializable);
      case Put _, Delete _, Compact _, Grant _, Revoke _, KeepAlive _, TimeToLive _ -> false;
    };
  }

  /** The puts among its parts. */
  default Stream<Put> puts() {
    return parts().filter(Put.class::isInstance).map(Put.class::cast);
  }

  /**
   * Reads an interval, in key order.
   *
   * @param revision 0 for the current one
   * @param limit maximum number of keys in the answer, 0 for no limit
   */
  record Range(
      String key,
      String end,
      long revision,
      long limit,
      boolean serializable,
      boolean keysOnly,
      boolean countOnly)
      implements Request {

    /** A linearizable read of the current state. */
    public static Range of(String key, String end) {
      return new Range(key, end, 0, 0, false, false, false);
    }
  }

  /** Writes a key; lease 0 for none. */
  record Put(String key, String value, long lease, boolean prevKv) implements Request {

    /** A put without a lease that does not request the previous version. */
    public static Put of(String key, String value) {
      return new Put(key, value, 0, false);
    }
  }

  record Delete(String key, String end, boolean prevKv) implements Request {}

  /** A transaction; branches hold {@link Range}, {@link Put}, {@link Delete} and {@link Txn}. */
  record Txn(List<TxnCondition> compares, List<Request> success, List<Request> failure)
      implements Request {

    /** Whether it consists only of ranges: then it is a read and not written to the log. */
    public boolean readOnly() {
      return success.stream().allMatch(Range.class::isInstance)
          && failure.stream().allMatch(Range.class::isInstance);
    }
  }

  /** Compacts the history up to a revision, which itself stays readable. */
  record Compact(long revision) implements Request {}

  /** Grants a lease; id 0 lets the server choose. */
  record Grant(long id, long ttlSeconds) implements Request {}

  record Revoke(long id) implements Request {}

  record KeepAlive(long id) implements Request {}

  /** Asks for the remaining TTL of a lease. */
  record TimeToLive(long id, boolean keys) implements Request {}
}
