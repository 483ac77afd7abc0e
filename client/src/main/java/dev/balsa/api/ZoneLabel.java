package dev.balsa.api;

import com.google.protobuf.ByteString;

/**
 * The zone that a member reports in its {@link StatusResponse}. etcd has no such field: its clients
 * ignore it, and its members have no zone.
 */
public final class ZoneLabel {

  private ZoneLabel() {}

  /** Adds the zone of the responding member; does nothing if it has none. */
  public static void add(StatusResponse.Builder status, String zone) {
    if (!zone.isEmpty()) {
      WireExtension.ZONE.set(status, ByteString.copyFromUtf8(zone));
    }
  }

  /** Returns the zone of the member that responded; empty if it has none. */
  public static String of(StatusResponse status) {
    return WireExtension.ZONE.bytesIn(status).orElse(ByteString.EMPTY).toStringUtf8();
  }
}
