package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys of a partition group, and the requests that change them. Below {@code NAME/#group/}, an
 * instance has the key {@code instances/LEASE}, and {@code NUMBER/LEASE} for each of its
 * partitions. It also has {@code names/INSTANCE/LEASE}, and {@code failed/NUMBER/LEASE} for a
 * partition that keeps failing on it. All have the form of a lock's keys, which a server with a
 * nearly full heap still admits. Every value must be the number of partitions. Each request is safe
 * to repeat, and to arrive late.
 */
record GroupKeys(String name, int partitions, String instanceName) {

  static final String INFIX = "/#group/";

  private static final Pattern KEY =
      Pattern.compile(
          "(?:instances|(\\d{1,9})|names/(.+)|failed/(\\d{1,9}))/\\p{XDigit}+", Pattern.DOTALL);

  /** The kinds of keys. */
  enum Kind {
    INSTANCE,
    OWNER,
    NAME,
    FAILURE
  }

  /**
   * What a key says.
   *
   * @param detail the number of the partition, or the name of the instance
   */
  record Meaning(Kind kind, String detail) {
    int partition() {
      return Integer.parseInt(detail);
    }
  }

  /** Returns empty for a key that a later release may have added. */
  static Optional<Meaning> meaningOf(String group, Bytes key) {
    Matcher parts = KEY.matcher(key.from(Bytes.of(group + INFIX).size()).utf8());
    if (!parts.matches()) {
      return Optional.empty();
    }
    return Optional.of(
        parts.group(1) != null
            ? new Meaning(Kind.OWNER, parts.group(1))
            : parts.group(2) != null
                ? new Meaning(Kind.NAME, parts.group(2))
                : parts.group(3) != null
                    ? new Meaning(Kind.FAILURE, parts.group(3))
                    : new Meaning(Kind.INSTANCE, ""));
  }

  String prefix() {
    return name + INFIX;
  }

  private String named(long lease) {
    return prefix() + "names/" + instanceName + "/" + Long.toHexString(lease);
  }

  private String failure(int partition, long lease) {
    return prefix() + "failed/" + partition + "/" + Long.toHexString(lease);
  }

  private Put put(String key, long lease) {
    return Put.of(key, value()).withLease(lease);
  }

  private String instance(long lease) {
    return prefix() + "instances/" + Long.toHexString(lease);
  }

  private String owner(int partition, long lease) {
    return prefix() + partition + "/" + Long.toHexString(lease);
  }

  private String value() {
    return Integer.toString(partitions);
  }

  private static Compare isEmpty(String prefix) {
    return Compare.createRevision(KeyRange.prefix(prefix)).equalTo(0);
  }

  /** Adds an instance if all keys agree with its number of partitions. */
  Txn join(long lease) {
    Put[] put = {put(named(lease), lease), put(instance(lease), lease)};
    Txn ifAgreed = Txn.when(Compare.value(KeyRange.prefix(prefix())).equalTo(value())).then(put);
    return Txn.when(isEmpty(prefix())).then(put).orElse(ifAgreed).idempotent();
  }

  /** Throws if one of these keys keeps an instance from joining. */
  void checkAgreement(List<KeyValue> found) {
    for (KeyValue each : found) {
      if (isStray(each) || !each.valueText().matches("\\d{1,5}")) {
        throw strayKey(each.key());
      } else if (!each.valueText().equals(value())) {
        throw new IllegalStateException(
            "the live instances of the group %s have %s partitions, but this one has %s; it joins when they have all left"
                .formatted(name, each.valueText(), value()));
      }
    }
  }

  /** Whether no instance has written this key, as with a copy that has lost its lease. */
  static boolean isStray(KeyValue kv) {
    return kv.lease() == 0 || !kv.keyText().endsWith("/" + Long.toHexString(kv.lease()));
  }

  IllegalStateException strayKey(Bytes key) {
    return new IllegalStateException(
        "the key %s belongs to no instance of the group %s; delete it".formatted(key.utf8(), name));
  }

  Txn leave(long lease) {
    return Txn.of(Delete.key(instance(lease)), Delete.key(named(lease)));
  }

  /** Leaves this instance's share to the others, unless the chosen one has done the same. */
  Txn standBy(long lease, long joinedAt, long substitute) {
    return Txn.when(
            Compare.createRevision(instance(lease)).equalTo(joinedAt),
            Compare.exists(instance(substitute)))
        .then(Delete.key(instance(lease)));
  }

  Txn rejoin(long lease) {
    return Txn.when(Compare.exists(named(lease)), Compare.absent(instance(lease)))
        .then(put(instance(lease), lease));
  }

  Txn markFailed(int partition, long lease) {
    return Txn.when(Compare.exists(named(lease))).then(put(failure(partition, lease), lease));
  }

  Txn clearFailed(int partition, long lease) {
    return Txn.of(Delete.key(failure(partition, lease)));
  }

  Txn claim(int partition, long lease) {
    return Txn.when(Compare.exists(instance(lease)), isEmpty(prefix() + partition + "/"))
        .then(put(owner(partition, lease), lease));
  }

  Compare held(int partition, long lease, long fence) {
    return Compare.createRevision(owner(partition, lease)).equalTo(fence);
  }

  Txn release(int partition, long lease, long fence) {
    return Txn.when(held(partition, lease, fence)).then(Delete.key(owner(partition, lease)));
  }
}
