package dev.balsa.server.member.health;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.List;
import java.util.Optional;

/** Carries a health report in the status call between members; older releases ignore it. */
public final class HealthField {

  /** The number of the field, in the request and in the response. */
  public static final int NUMBER = 1_066;

  /** Asks for the report alone, which costs the other member no access to its store. */
  public static final StatusRequest REPORT_ONLY =
      StatusRequest.newBuilder().setUnknownFields(fields(ByteString.EMPTY)).build();

  private HealthField() {}

  /** Whether a request is {@link #REPORT_ONLY}. */
  public static boolean isReportOnly(StatusRequest request) {
    return request.getUnknownFields().hasField(NUMBER);
  }

  /** Returns a status with a report. */
  public static StatusResponse add(StatusResponse status, HealthReport report) {
    return status.toBuilder().mergeUnknownFields(fields(report.toByteString())).build();
  }

  /** The report in a status; empty if it has none that can be read. */
  public static Optional<HealthReport> of(StatusResponse status) {
    List<ByteString> values = status.getUnknownFields().getField(NUMBER).getLengthDelimitedList();
    try {
      return values.isEmpty()
          ? Optional.empty()
          : Optional.of(HealthReport.parseFrom(values.get(0)));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // the member is then judged by its progress, as an older one is
    }
  }

  private static UnknownFieldSet fields(ByteString value) {
    return UnknownFieldSet.newBuilder()
        .addField(NUMBER, Field.newBuilder().addLengthDelimited(value).build())
        .build();
  }
}
