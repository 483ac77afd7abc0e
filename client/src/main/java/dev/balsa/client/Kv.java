package dev.balsa.client;

import dev.balsa.api.CompactionRequest;
import dev.balsa.api.KVGrpc;
import java.util.Optional;

/**
 * Reads and writes keys and values. Thread-safe; every method returns a {@link Reply} without
 * waiting for the response.
 *
 * <pre>{@code
 * long revision = client.kv().put("greeting", "hello").await().revision();
 * client.kv().put(Put.of("greeting", "hi").idempotent()).await();
 * String now = client.kv().get("greeting").await().orElseThrow().valueText();
 * GetResult then = client.kv().get(Get.prefix("greet").atRevision(revision)).await();
 * }</pre>
 *
 * <p>The client retries reads on other servers until one succeeds or the request times out. It
 * retries a write only if the previous attempt certainly had no effect, or if the write is marked
 * {@code idempotent()}; otherwise a lost response leads to an {@link OutcomeUnknownException}.
 */
public final class Kv {

  private final ClientRuntime calls;
  private final KeyPrefix keys;
  private final ProtoConverter wire;

  Kv(ClientRuntime calls, KeyPrefix keys) {
    this.calls = calls;
    this.keys = keys;
    wire = new ProtoConverter(keys);
  }

  /** Returns the current value of a key; empty if the key does not exist. */
  public Reply<Optional<KeyValue>> get(String key) {
    return get(Bytes.of(key));
  }

  /** Returns the current value of a key; empty if the key does not exist. */
  public Reply<Optional<KeyValue>> get(Bytes key) {
    return calls.unary(
        KVGrpc.getRangeMethod(),
        keys.stored(Get.key(key).request()),
        RetrySafety.READ,
        response -> wire.result(response).first());
  }

  /** Reads keys with options. */
  public Reply<GetResult> get(Get get) {
    return calls.unary(
        KVGrpc.getRangeMethod(), keys.stored(get.request()), RetrySafety.READ, wire::result);
  }

  /** Stores a value under a key. */
  public Reply<PutResult> put(String key, String value) {
    return put(Put.of(key, value));
  }

  /** Stores a value under a key. */
  public Reply<PutResult> put(Bytes key, Bytes value) {
    return put(Put.of(key, value));
  }

  /** Stores a value with options. */
  public Reply<PutResult> put(Put put) {
    return calls.unary(
        KVGrpc.getPutMethod(),
        keys.stored(put.request()),
        RetrySafety.ofWrite(put.isIdempotent()),
        wire::result);
  }

  /** Deletes a key. */
  public Reply<DeleteResult> delete(String key) {
    return delete(Delete.key(key));
  }

  /** Deletes keys with options. */
  public Reply<DeleteResult> delete(Delete delete) {
    return calls.unary(
        KVGrpc.getDeleteRangeMethod(),
        keys.stored(delete.request()),
        RetrySafety.ofWrite(delete.isIdempotent()),
        wire::result);
  }

  /** Executes a transaction. */
  public Reply<TxnResult> commit(Txn txn) {
    return calls.unary(
        KVGrpc.getTxnMethod(),
        wire.request(txn),
        txn.readsOnly() ? RetrySafety.READ : RetrySafety.ofWrite(txn.isIdempotent()),
        wire::result);
  }

  /** Compacts the history before a revision. The server frees the space in the background. */
  public Reply<Header> compact(long revision) {
    return compact(revision, false);
  }

  /**
   * Compacts the history before a revision.
   *
   * @param physical whether the reply completes only when the server has removed the data
   */
  public Reply<Header> compact(long revision, boolean physical) {
    return calls.unary(
        KVGrpc.getCompactMethod(),
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(physical).build(),
        RetrySafety.ONCE,
        response -> Header.of(response.getHeader()));
  }
}
