package dev.balsa.client.recipes;

import dev.balsa.client.Bytes;
import dev.balsa.client.GetResult;
import dev.balsa.client.TxnResult;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Some keys as they were at one revision, from which an {@link Attempt} can start. */
record StmSnapshot(Map<Bytes, Optional<Version>> keys, long revision) {

  static final StmSnapshot NONE = new StmSnapshot(Map.of(), 0);

  /** What a transaction can see of a key that exists. */
  record Version(Bytes value, long modRevision, long lease) {

    static Optional<Version> of(GetResult read) {
      return read.first().map(kv -> new Version(kv.value(), kv.modRevision(), kv.lease()));
    }
  }

  /** Returns what a transaction has read whose first operations are reads of these keys. */
  static StmSnapshot of(Collection<Bytes> keys, TxnResult result) {
    Map<Bytes, Optional<Version>> found = new LinkedHashMap<>();
    for (Bytes key : keys) {
      found.put(key, Version.of(result.get(found.size())));
    }
    return new StmSnapshot(found, result.revision());
  }
}
