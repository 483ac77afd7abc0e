package dev.balsa.mvcc;

import java.util.List;
import java.util.Objects;

/**
 * An operation on the store. Immutable; arrays are passed on without a copy and must not be
 * modified.
 */
public sealed interface Op {

  /**
   * Reads keys.
   *
   * @param range the keys
   * @param limit the maximum number of keys to return; 0 or less for all
   * @param revision the state to read; 0 or less for the current one
   * @param order direction of the sort
   * @param target what to sort by
   * @param keysOnly omit the values
   * @param countOnly return only the count
   * @param minModRevision omit keys modified before this revision; 0 for no bound
   * @param maxModRevision omit keys modified after this revision; 0 for no bound
   * @param minCreateRevision omit keys created before this revision; 0 for no bound
   * @param maxCreateRevision omit keys created after this revision; 0 for no bound
   */
  record Range(
      KeyRange range,
      long limit,
      long revision,
      SortOrder order,
      SortTarget target,
      boolean keysOnly,
      boolean countOnly,
      long minModRevision,
      long maxModRevision,
      long minCreateRevision,
      long maxCreateRevision)
      implements Op {

    public Range {
      Objects.requireNonNull(range, "range");
      Objects.requireNonNull(order, "order");
      Objects.requireNonNull(target, "target");
    }

    /** All keys in {@code range} at {@code revision} (0: the current one), in key order. */
    public static Range of(KeyRange range, long revision) {
      return page(range, revision, 0);
    }

    /**
     * The first {@code limit} keys of {@code range} at {@code revision} (0: the current one), in
     * key order.
     */
    public static Range page(KeyRange range, long revision, long limit) {
      return new Range(
          range, limit, revision, SortOrder.NONE, SortTarget.KEY, false, false, 0, 0, 0, 0);
    }

    /** Whether this reads a range of keys with their values in key order, without filters. */
    public boolean isPlainList() {
      return !range.isSingle()
          && target == SortTarget.KEY
          && order != SortOrder.DESCEND
          && !keysOnly
          && !countOnly
          && !hasRevisionFilters();
    }

    /** The same request in ascending order of keys. */
    Range inKeyOrder() {
      return new Range(
          range,
          limit,
          revision,
          SortOrder.NONE,
          SortTarget.KEY,
          keysOnly,
          countOnly,
          minModRevision,
          maxModRevision,
          minCreateRevision,
          maxCreateRevision);
    }

    boolean hasRevisionFilters() {
      return minModRevision != 0
          || maxModRevision != 0
          || minCreateRevision != 0
          || maxCreateRevision != 0;
    }

    boolean passes(long createRevision, long modRevision) {
      return (maxModRevision == 0 || modRevision <= maxModRevision)
          && (minModRevision == 0 || modRevision >= minModRevision)
          && (maxCreateRevision == 0 || createRevision <= maxCreateRevision)
          && (minCreateRevision == 0 || createRevision >= minCreateRevision);
    }
  }

  /**
   * Writes a key. The value is a part of a larger array, such as a request, so that it is copied
   * only into the store's record.
   *
   * @param key the key; not empty
   * @param source contains the value
   * @param valueOffset where the value starts
   * @param valueLength length of the value; may be 0
   * @param lease the lease to attach the key to; 0 detaches it
   * @param prevKv return the version that the put replaces
   * @param ignoreValue keep the current value
   * @param ignoreLease keep the current lease
   */
  record Put(
      byte[] key,
      byte[] source,
      int valueOffset,
      int valueLength,
      long lease,
      boolean prevKv,
      boolean ignoreValue,
      boolean ignoreLease)
      implements Op {

    public Put {
      Objects.requireNonNull(key, "key");
      Objects.requireNonNull(source, "source");
    }

    /** A put with an array that is the value. */
    public Put(
        byte[] key,
        byte[] value,
        long lease,
        boolean prevKv,
        boolean ignoreValue,
        boolean ignoreLease) {
      this(key, value, 0, value.length, lease, prevKv, ignoreValue, ignoreLease);
    }

    /** A plain put without a lease. */
    public static Put of(byte[] key, byte[] value) {
      return new Put(key, value, 0, false, false, false);
    }
  }

  /**
   * Deletes every key in a range.
   *
   * @param range the keys
   * @param prevKv return the versions that were deleted
   */
  record Delete(KeyRange range, boolean prevKv) implements Op {

    public Delete {
      Objects.requireNonNull(range, "range");
    }
  }

  /**
   * Runs one of two lists of operations, atomically and at one main revision.
   *
   * @param compares conditions, all evaluated on the state before the transaction; without
   *     conditions it succeeds
   * @param success the operations to run if all conditions hold
   * @param failure the operations to run otherwise
   */
  record Txn(List<Compare> compares, List<Op> success, List<Op> failure) implements Op {

    public Txn {
      compares = List.copyOf(compares);
      success = List.copyOf(success);
      failure = List.copyOf(failure);
    }

    /**
     * Whether the transaction can be answered from a view: it contains only ranges, without nested
     * transactions.
     */
    public boolean isReadOnly() {
      return success.stream().allMatch(Range.class::isInstance)
          && failure.stream().allMatch(Range.class::isInstance);
    }
  }
}
