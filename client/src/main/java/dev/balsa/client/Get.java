package dev.balsa.client;

import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeRequest.SortOrder;
import dev.balsa.api.RangeRequest.SortTarget;
import dev.balsa.api.StalenessBound;
import java.time.Duration;

/**
 * A request to read one key or a range of keys. Immutable: each method returns a new instance.
 *
 * <pre>{@code
 * Get.prefix("config/").limit(10).keysOnly()
 * }</pre>
 */
public final class Get implements Op {

  /** The field by which results are sorted. */
  public enum SortBy {
    /** The key itself. */
    KEY,
    /** The version: how often the key was put since it was created. */
    VERSION,
    /** The revision at which the key was created. */
    CREATE_REVISION,
    /** The revision of the key's last change. */
    MOD_REVISION,
    /** The value. */
    VALUE
  }

  private final RangeRequest request;

  private Get(RangeRequest request) {
    this.request = request;
  }

  /** Reads one key. */
  public static Get key(String key) {
    return range(KeyRange.key(key));
  }

  /** Reads one key. */
  public static Get key(Bytes key) {
    return range(KeyRange.key(key));
  }

  /** Reads every key with this prefix. */
  public static Get prefix(String prefix) {
    return range(KeyRange.prefix(prefix));
  }

  /** Reads every key with this prefix. */
  public static Get prefix(Bytes prefix) {
    return range(KeyRange.prefix(prefix));
  }

  /** Reads every key of a range. */
  public static Get range(KeyRange range) {
    return new Get(
        RangeRequest.newBuilder().setKey(range.wireKey()).setRangeEnd(range.wireEnd()).build());
  }

  /** Reads the state as of a revision; 0 for the latest. */
  public Get atRevision(long revision) {
    return new Get(request.toBuilder().setRevision(revision).build());
  }

  /** Returns at most this many keys; 0 for all. */
  public Get limit(long keys) {
    return new Get(request.toBuilder().setLimit(keys).build());
  }

  /**
   * Makes this a serializable read, which needs no quorum: a member answers from its local state,
   * which may be stale.
   */
  public Get serializable() {
    return new Get(request.toBuilder().setSerializable(true).build());
  }

  /**
   * Lets a member answer from its local state if that lacks only writes of at most this age;
   * otherwise the member first asks the leader, as for a linearizable read. So most reads need no
   * network, and a member that is cut off does not return older data. etcd ignores the bound: all
   * its reads that are not {@link #serializable} are linearizable.
   */
  public Get maxStaleness(Duration bound) {
    RangeRequest.Builder bounded = request.toBuilder().setSerializable(false);
    StalenessBound.set(bounded, bound);
    return new Get(bounded.build());
  }

  /** Leaves out the values. */
  public Get keysOnly() {
    return new Get(request.toBuilder().setKeysOnly(true).build());
  }

  /** Returns only the number of keys. */
  public Get countOnly() {
    return new Get(request.toBuilder().setCountOnly(true).build());
  }

  /** Sorts the results in ascending order. */
  public Get ascending(SortBy by) {
    return sorted(by, SortOrder.ASCEND);
  }

  /** Sorts the results in descending order. */
  public Get descending(SortBy by) {
    return sorted(by, SortOrder.DESCEND);
  }

  private Get sorted(SortBy by, SortOrder order) {
    SortTarget target =
        switch (by) {
          case KEY -> SortTarget.KEY;
          case VERSION -> SortTarget.VERSION;
          case CREATE_REVISION -> SortTarget.CREATE;
          case MOD_REVISION -> SortTarget.MOD;
          case VALUE -> SortTarget.VALUE;
        };
    return new Get(request.toBuilder().setSortTarget(target).setSortOrder(order).build());
  }

  /**
   * Returns only keys whose last change is within these revisions, both inclusive; 0 for no bound.
   */
  public Get modifiedWithin(long from, long to) {
    return new Get(request.toBuilder().setMinModRevision(from).setMaxModRevision(to).build());
  }

  /** Returns only keys that were created within these revisions, both inclusive; 0 for no bound. */
  public Get createdWithin(long from, long to) {
    return new Get(request.toBuilder().setMinCreateRevision(from).setMaxCreateRevision(to).build());
  }

  RangeRequest request() {
    return request;
  }
}
