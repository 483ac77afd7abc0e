package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.KeyRange;
import dev.balsa.client.KeyValue;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import java.util.List;

/**
 * The keys of a partition group, and the requests that change them. Below {@code NAME/#group/}, an
 * instance has the key {@code instances/LEASE}, and {@code NUMBER/LEASE} for each of its
 * partitions. They have the form of a lock's keys, which a server with a nearly full heap still
 * admits. Every value is the number of partitions. Each request is safe to repeat, and to arrive
 * late.
 */
record GroupKeys(String name, int partitions) {

  static final String INSTANCES = "instances";

  String prefix() {
    return name + "/#group/";
  }

  private String instance(long lease) {
    return prefix() + INSTANCES + "/" + Long.toHexString(lease);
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
    Put put = Put.of(instance(lease), value()).withLease(lease);
    Txn ifAgreed = Txn.when(Compare.value(KeyRange.prefix(prefix())).equalTo(value())).then(put);
    return Txn.when(isEmpty(prefix())).then(put).orElse(ifAgreed).idempotent();
  }

  /** Throws if one of these keys keeps an instance from joining. */
  void checkAgreement(List<KeyValue> found) {
    for (KeyValue each : found) {
      if (isStray(each)) {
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
    return Txn.when(Compare.exists(instance(lease))).then(Delete.key(instance(lease)));
  }

  Txn claim(int partition, long lease) {
    return Txn.when(Compare.exists(instance(lease)), isEmpty(prefix() + partition + "/"))
        .then(Put.of(owner(partition, lease), value()).withLease(lease));
  }

  Compare held(int partition, long lease, long fence) {
    return Compare.createRevision(owner(partition, lease)).equalTo(fence);
  }

  Txn release(int partition, long lease, long fence) {
    return Txn.when(held(partition, lease, fence)).then(Delete.key(owner(partition, lease)));
  }
}
