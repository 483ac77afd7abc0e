package dev.balsa.client;

import dev.balsa.api.ServerError;
import dev.balsa.client.Get.SortBy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/**
 * Tells the keys of a queue from other keys with its prefix. A key of the queue {@code name} has a
 * lease, and is called {@code name/<lease id>}, perhaps followed by a hyphen and a suffix. So the
 * lock {@code orders} is concerned neither by the lock {@code orders/7} nor by an order {@code
 * orders/1}.
 *
 * <p>Such neighbours may be large, so queues are read without values. Values follow only for the
 * keys that need them, and for possible keys of the queue if the server omits their leases, as etcd
 * 3.7 does.
 */
final class QueueKeys {

  private static final int PAGE_KEYS = 500;

  private static final Pattern LEASE_NAME = Pattern.compile("-?[0-9a-f]{1,19}(-[^/]*)?");

  private QueueKeys() {}

  /** Leaves out the keys that do not belong to the queue. */
  static List<KeyValue> own(List<KeyValue> found, Bytes prefix) {
    return found.stream().filter(each -> isOwn(each, prefix)).toList();
  }

  /** Whether a key with the prefix of a queue belongs to that queue. */
  static boolean isOwn(KeyValue found, Bytes prefix) {
    long lease = found.lease();
    if (lease == 0) {
      return false;
    }
    String name = found.key().from(prefix.size()).utf8();
    // Go prints a negative id with a sign, and some clients print ids in decimal.
    return name.indexOf('/') < 0
        && (isNamed(name, Long.toHexString(lease))
            || isNamed(name, Long.toString(lease, 16))
            || isNamed(name, Long.toString(lease)));
  }

  /** Whether a key belongs to the queue if it has the right lease. */
  private static boolean mayBeOwn(KeyValue found, Bytes prefix) {
    return LEASE_NAME.matcher(found.key().from(prefix.size()).utf8()).matches();
  }

  private static boolean isNamed(String name, String id) {
    return name.startsWith(id) && (name.length() == id.length() || name.charAt(id.length()) == '-');
  }

  /** Reads the oldest key of a queue; the result begins with it, or is empty. */
  static Reply<GetResult> first(Kv kv, Bytes prefix) {
    return (Reply<GetResult>) oldest(kv, prefix).thenCompose(found -> first(kv, prefix, found));
  }

  /** The same, after {@link #oldest}. */
  static Reply<GetResult> first(Kv kv, Bytes prefix, GetResult oldest) {
    return oldest.kvs().stream().allMatch(each -> isOwn(each, prefix))
        ? Reply.of(oldest)
        : all(kv, prefix, null, true);
  }

  /** Reads the oldest key with the prefix of a queue, which need not belong to it. */
  static Reply<GetResult> oldest(Kv kv, Bytes prefix) {
    return kv.get(Get.prefix(prefix).ascending(SortBy.CREATE_REVISION).limit(1));
  }

  /**
   * Reads a queue, oldest key first. It reads in pages, because there may be many other keys.
   *
   * @param leased a key with a lease, which shows whether the server omits leases; null for none
   * @param withValues whether the values are needed
   */
  static Reply<GetResult> all(Kv kv, Bytes prefix, Bytes leased, boolean withValues) {
    return new Pages(kv, prefix, leased, withValues)
        .rest(KeyRange.prefix(prefix), null, new ArrayList<>());
  }

  private record Pages(Kv kv, Bytes prefix, Bytes leased, boolean withValues) {
    /**
     * @param first the header of the first page; null if that is the one to read
     */
    Reply<GetResult> rest(KeyRange range, Header first, List<KeyValue> keys) {
      Get page =
          Get.range(range)
              .atRevision(first == null ? 0 : first.revision())
              .keysOnly()
              .limit(PAGE_KEYS);
      Reply<TxnResult> reading =
          kv.commit(leased == null ? Txn.of(page) : Txn.of(page, Get.key(leased).keysOnly()));
      return (Reply<GetResult>)
          reading
              .thenCompose(
                  read -> withRest(range, read, first == null ? read.header() : first, keys))
              .exceptionallyCompose(
                  failure ->
                      first == null && isRevisionGone(failure)
                          ? all(kv, prefix, leased, withValues)
                          : Reply.failed(failure));
    }

    private CompletableFuture<GetResult> withRest(
        KeyRange range, TxnResult read, Header header, List<KeyValue> keys) {
      GetResult page = read.get(0);
      boolean hasLeases = showsLeases(page) || (leased != null && showsLeases(read.get(1)));
      List<KeyRange> missing = incomplete(page.kvs(), prefix, hasLeases, withValues);
      return completed(kv, page.kvs(), missing, header.revision())
          .thenCompose(
              kvs -> {
                keys.addAll(own(kvs, prefix));
                if (page.more()) {
                  Bytes last = page.kvs().get(page.kvs().size() - 1).key();
                  return rest(KeyRange.between(last.plus("\0"), range.end()), header, keys);
                }
                keys.sort(Comparator.comparingLong(KeyValue::createRevision));
                return Reply.of(new GetResult(header, List.copyOf(keys), false, keys.size()));
              });
    }
  }

  /** Whether a compaction or a restore has removed the revision of an earlier response. */
  static boolean isRevisionGone(Throwable failure) {
    Throwable reason = Reply.reason(failure);
    return reason instanceof CompactedException || ServerError.FUTURE_REV.is(reason);
  }

  /** Whether a read of keys alone proves that its server does not omit leases. */
  static boolean showsLeases(GetResult read) {
    return read.kvs().stream().anyMatch(each -> each.lease() != 0);
  }

  /** The ranges that have to be read with values: runs of keys that lack what the caller needs. */
  static List<KeyRange> incomplete(
      List<KeyValue> keys, Bytes prefix, boolean hasLeases, boolean withValues) {
    List<KeyRange> runs = new ArrayList<>();
    Bytes start = null;
    for (KeyValue each : keys) {
      if (hasLeases ? withValues && isOwn(each, prefix) : mayBeOwn(each, prefix)) {
        if (start != null) {
          runs.remove(runs.size() - 1);
        }
        start = start == null ? each.key() : start;
        runs.add(KeyRange.between(start, each.key().plus("\0")));
      } else {
        start = null;
      }
    }
    return runs;
  }

  /** Reads ranges with values, and puts them in the place of their keys. */
  static CompletableFuture<List<KeyValue>> completed(
      Kv kv, List<KeyValue> keys, List<KeyRange> ranges, long revision) {
    Map<Bytes, KeyValue> all = new LinkedHashMap<>();
    keys.forEach(each -> all.put(each.key(), each));
    CompletableFuture<Void> done = Reply.of(null);
    for (KeyRange range : ranges) {
      done =
          done.thenCompose(
              before -> {
                Reply<GetResult> reading = kv.get(Get.range(range).atRevision(revision));
                return reading.thenAccept(
                    read -> read.kvs().forEach(each -> all.put(each.key(), each)));
              });
    }
    return done.thenApply(last -> List.copyOf(all.values()));
  }
}
