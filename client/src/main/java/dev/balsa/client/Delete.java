package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.DeleteRangeRequest;

/**
 * A request to delete one key or a range of keys. Immutable: each method returns a new instance.
 */
public final class Delete implements Op {

  private final DeleteRangeRequest request;
  private final boolean idempotent;

  private Delete(DeleteRangeRequest request, boolean idempotent) {
    this.request = request;
    this.idempotent = idempotent;
  }

  /** Deletes one key. */
  public static Delete key(String key) {
    return range(KeyRange.key(key));
  }

  /** Deletes one key. */
  public static Delete key(Bytes key) {
    return range(KeyRange.key(key));
  }

  /** Deletes every key with this prefix. */
  public static Delete prefix(String prefix) {
    return range(KeyRange.prefix(prefix));
  }

  /** Deletes every key of a range. */
  public static Delete range(KeyRange range) {
    return new Delete(
        DeleteRangeRequest.newBuilder()
            .setKey(range.wireKey())
            .setRangeEnd(range.wireEnd())
            .build(),
        false);
  }

  /** Includes the deleted keys and values in the result. */
  public Delete returningPrevious() {
    return new Delete(request.toBuilder().setPrevKv(true).build(), idempotent);
  }

  /**
   * Marks the request as safe to repeat, so that the client may resend it when a response is lost.
   * The result may then count no deleted keys although the first attempt deleted some.
   *
   * <p>You need this only where writes do not take effect exactly once; see {@link Kv}.
   */
  public Delete idempotent() {
    return new Delete(request, true);
  }

  boolean covers(ByteString key) {
    return new KeyRange(Bytes.from(request.getKey()), Bytes.from(request.getRangeEnd()))
        .contains(Bytes.from(key));
  }

  boolean isIdempotent() {
    return idempotent;
  }

  DeleteRangeRequest request() {
    return request;
  }
}
