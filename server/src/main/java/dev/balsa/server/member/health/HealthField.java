package dev.balsa.server.member.health;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.Optional;

/** Carries a health report in the status call between members. */
public final class HealthField {

  /** Asks for the report alone, which costs the other member no access to its store. */
  public static final StatusRequest REPORT_ONLY = reportOnly();

  private HealthField() {}

  /** Whether a request is {@link #REPORT_ONLY}. */
  public static boolean isReportOnly(StatusRequest request) {
    return WireExtension.HEALTH_ONLY.bytesIn(request).isPresent();
  }

  /** Returns a status with a report. */
  public static StatusResponse add(StatusResponse status, HealthReport report) {
    StatusResponse.Builder with = status.toBuilder();
    WireExtension.HEALTH.set(with, report.toByteString());
    return with.build();
  }

  /** The report in a status; empty if it has none that can be read. */
  public static Optional<HealthReport> of(StatusResponse status) {
    Optional<ByteString> value = WireExtension.HEALTH.bytesIn(status);
    try {
      return value.isEmpty() ? Optional.empty() : Optional.of(HealthReport.parseFrom(value.get()));
    } catch (InvalidProtocolBufferException e) {
      return Optional.empty(); // the member is then judged by its progress, as an older one is
    }
  }

  private static StatusRequest reportOnly() {
    StatusRequest.Builder request = StatusRequest.newBuilder();
    WireExtension.HEALTH_ONLY.set(request, ByteString.EMPTY);
    return request.build();
  }
}
