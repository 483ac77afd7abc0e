package dev.balsa.server.member;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.balsa.api.StatusResponse;
import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.command.FormatProto.Release;
import java.util.List;

/** Carries a member's {@link Release} in its status for other members. */
public final class ReleaseReport {

  static final int FIELD = 1_064;

  /** Stands for etcd, and for the releases that report nothing. */
  private static final Release EARLY =
      Release.newBuilder().setSupportedFormat(ClusterFormat.FIRST).build();

  private ReleaseReport() {}

  /** Returns a status with the report. */
  static StatusResponse add(StatusResponse status, Release release) {
    Field field = Field.newBuilder().addLengthDelimited(release.toByteString()).build();
    return status.toBuilder()
        .mergeUnknownFields(UnknownFieldSet.newBuilder().addField(FIELD, field).build())
        .build();
  }

  /** The release of the member that sent a status. */
  public static Release of(StatusResponse status) {
    List<ByteString> found = status.getUnknownFields().getField(FIELD).getLengthDelimitedList();
    try {
      return found.isEmpty() ? EARLY : Release.parseFrom(found.get(0));
    } catch (InvalidProtocolBufferException e) {
      return EARLY; // the safe assumption: nothing is enabled for such a member
    }
  }
}
