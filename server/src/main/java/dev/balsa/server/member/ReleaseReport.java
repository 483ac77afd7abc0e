package dev.balsa.server.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.command.FormatProto.Release;
import java.util.Optional;

/** Carries a member's {@link Release} in its status for other members. */
public final class ReleaseReport {

  /** Stands for etcd, and for the releases that report nothing. */
  private static final Release EARLY =
      Release.newBuilder().setSupportedFormat(ClusterFormat.FIRST).build();

  private ReleaseReport() {}

  /** Returns a status with the report. */
  public static StatusResponse add(StatusResponse status, Release release) {
    StatusResponse.Builder with = status.toBuilder();
    WireExtension.RELEASE.set(with, release.toByteString());
    return with.build();
  }

  /** The release of the member that sent a status. */
  public static Release of(StatusResponse status) {
    Optional<ByteString> found = WireExtension.RELEASE.bytesIn(status);
    try {
      return found.isEmpty() ? EARLY : Release.parseFrom(found.get());
    } catch (InvalidProtocolBufferException e) {
      return EARLY; // the safe assumption: nothing is enabled for such a member
    }
  }
}
