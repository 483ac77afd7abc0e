package dev.balsa.client;

import com.google.protobuf.ByteString;
import dev.balsa.api.WatchCreateRequest;
import dev.balsa.api.WatchCreateRequest.FilterType;
import java.util.OptionalLong;

/**
 * A request to watch one key or a range of keys. Immutable: each method returns a new instance.
 *
 * <pre>{@code
 * Watch.prefix("config/").fromRevision(revision + 1).withPrevious()
 * }</pre>
 */
public final class Watch {

  private final WatchCreateRequest request;
  private final boolean progress;
  private final OptionalLong lossesAtRead;

  private Watch(WatchCreateRequest request, boolean progress, OptionalLong lossesAtRead) {
    this.request = request;
    this.progress = progress;
    this.lossesAtRead = lossesAtRead;
  }

  /** Watches one key. */
  public static Watch key(String key) {
    return range(KeyRange.key(key));
  }

  /** Watches one key. */
  public static Watch key(Bytes key) {
    return range(KeyRange.key(key));
  }

  /** Watches every key with this prefix. */
  public static Watch prefix(String prefix) {
    return range(KeyRange.prefix(prefix));
  }

  /** Watches every key of a range. */
  public static Watch range(KeyRange range) {
    ByteString end = range.wireEnd();
    return new Watch(
        WatchCreateRequest.newBuilder().setKey(range.wireKey()).setRangeEnd(end).build(),
        false,
        OptionalLong.empty());
  }

  /**
   * Starts at this revision, which may be in the past; 0 for new changes only.
   *
   * <p>To follow a read without a gap, start at the read's revision plus one.
   */
  public Watch fromRevision(long revision) {
    return new Watch(
        request.toBuilder().setStartRevision(revision).build(), progress, lossesAtRead);
  }

  /** Includes the previous value in each event. */
  public Watch withPrevious() {
    return new Watch(request.toBuilder().setPrevKv(true).build(), progress, lossesAtRead);
  }

  /** Leaves out deletions. */
  public Watch putsOnly() {
    return new Watch(
        request.toBuilder().addFilters(FilterType.NODELETE).build(), progress, lossesAtRead);
  }

  /** Leaves out puts. */
  public Watch deletesOnly() {
    return new Watch(
        request.toBuilder().addFilters(FilterType.NOPUT).build(), progress, lossesAtRead);
  }

  /**
   * Reports progress while there are no changes: the revision up to which all events have been
   * delivered; see {@link WatchListener#onProgress}.
   */
  public Watch withProgress() {
    return new Watch(request, true, lossesAtRead);
  }

  /**
   * Makes the watch end with a {@link CompactedException} where it would start or resume after a
   * loss of contact, so that its owner reads the keys again. It could otherwise skip changes after
   * a restore that the client has missed, and its owner would wait for one of them for ever.
   *
   * @param contactLosses {@link Watches#contactLosses} from before the owner's read
   */
  Watch whileInContact(long contactLosses) {
    return new Watch(request, progress, OptionalLong.of(contactLosses));
  }

  boolean isOutdated(long contactLosses) {
    return lossesAtRead.orElse(contactLosses) != contactLosses;
  }

  WatchCreateRequest request() {
    return request;
  }

  boolean wantsProgress() {
    return progress;
  }
}
