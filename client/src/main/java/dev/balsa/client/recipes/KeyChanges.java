package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.Compare;
import dev.balsa.client.Delete;
import dev.balsa.client.Op;
import dev.balsa.client.Put;
import dev.balsa.client.Txn;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Puts and deletions that can go into a {@link Txn} or an {@link Stm}. The last change of a key
 * counts. Not thread-safe.
 */
final class KeyChanges {

  private final Map<String, Optional<Bytes>> values = new LinkedHashMap<>();

  KeyChanges put(String key, Bytes value) {
    values.put(key, Optional.of(value));
    return this;
  }

  KeyChanges delete(String key) {
    values.put(key, Optional.empty());
    return this;
  }

  Set<String> keys() {
    return values.keySet();
  }

  boolean onlyDelete() {
    return values.values().stream().allMatch(Optional::isEmpty);
  }

  Op[] ops() {
    Op[] ops = new Op[values.size()];
    int next = 0;
    for (Map.Entry<String, Optional<Bytes>> each : values.entrySet()) {
      Bytes key = Bytes.of(each.getKey());
      ops[next++] = each.getValue().<Op>map(it -> Put.of(key, it)).orElseGet(() -> Delete.key(key));
    }
    return ops;
  }

  Txn when(Compare... conditions) {
    return Txn.when(conditions).then(ops());
  }

  void applyTo(Attempt attempt) {
    values.forEach(
        (key, value) ->
            value.ifPresentOrElse(
                it -> attempt.putBytes(Bytes.of(key), it, 0),
                () -> attempt.deleteBytes(Bytes.of(key))));
  }
}
