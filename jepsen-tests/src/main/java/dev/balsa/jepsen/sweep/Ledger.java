package dev.balsa.jepsen.sweep;

import com.google.common.primitives.Bytes;
import dev.balsa.api.KeyValue;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/** What was written to a cluster. A key determines its value, and a trial writes each key once. */
final class Ledger {

  private static final int VALUE_BYTES = 1_000;

  private final Set<String> sent = new HashSet<>();

  /** The revisions of the acknowledged writes. */
  private final Map<String, Long> acknowledged = new HashMap<>();

  Ledger copy() {
    Ledger copy = new Ledger();
    copy.sent.addAll(sent);
    copy.acknowledged.putAll(acknowledged);
    return copy;
  }

  /** Returns a key that is about to be written. */
  String nextKey() {
    String key = "key/" + sent.size();
    sent.add(key);
    return key;
  }

  /** Values cannot be compressed, so that a few of them fill several blocks of a table. */
  static byte[] valueOf(String key) {
    byte[] value = new byte[VALUE_BYTES];
    new Random(key.hashCode()).nextBytes(value);
    return value;
  }

  void acknowledge(String key, long revision) {
    acknowledged.put(key, revision);
  }

  /** Whether a snapshot, which is not compressed, has the values of all acknowledged writes. */
  boolean isContainedIn(byte[] snapshot) {
    return acknowledged.keySet().stream()
        .allMatch(key -> Bytes.indexOf(snapshot, valueOf(key)) >= 0);
  }

  /** Returns what is wrong with the result of a linearizable read of all keys. */
  Optional<String> contradiction(List<KeyValue> found) {
    Map<String, Long> missing = new HashMap<>(acknowledged);
    for (KeyValue each : found) {
      String key = each.getKey().toStringUtf8();
      Long revision = missing.remove(key);
      if (!sent.contains(key) || !Arrays.equals(valueOf(key), each.getValue().toByteArray())) {
        return Optional.of(key + " has a value that was never written");
      } else if (revision != null && revision != each.getModRevision()) {
        return Optional.of(key + " has revision " + each.getModRevision() + ", not " + revision);
      }
      acknowledge(key, each.getModRevision()); // a write with an unknown outcome has to stay, too
    }
    return missing.isEmpty()
        ? Optional.empty()
        : Optional.of(
            missing.size() + " of " + acknowledged.size() + " acknowledged writes are lost");
  }
}
