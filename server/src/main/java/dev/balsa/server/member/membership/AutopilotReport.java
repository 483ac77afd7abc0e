package dev.balsa.server.member.membership;

import com.google.protobuf.ByteString;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.WireExtension;
import java.util.Optional;

/**
 * What a member tells other members about its autopilot, in fields of its status. etcd and releases
 * that cannot apply the autopilot's entries send none of them.
 *
 * @param voters its {@code --balsa-voters}; 0 if it runs without {@code --balsa-join}
 * @param waitingFor what the autopilot waits for, if the member leads
 * @param otherClusterId another cluster of the same name that it has found; 0 for none
 */
public record AutopilotReport(int voters, String waitingFor, long otherClusterId) {

  /** Returns a status with this report. */
  public StatusResponse addTo(StatusResponse status) {
    StatusResponse.Builder with = status.toBuilder();
    WireExtension.AUTOPILOT_VOTERS.set(with, voters);
    WireExtension.AUTOPILOT_WAITING_FOR.set(with, ByteString.copyFromUtf8(waitingFor));
    WireExtension.OTHER_CLUSTER_ID.set(with, otherClusterId);
    return with.build();
  }

  /** The report in a status, if it has one. */
  public static Optional<AutopilotReport> of(StatusResponse status) {
    Optional<Long> voters = WireExtension.AUTOPILOT_VOTERS.varintIn(status);
    Optional<ByteString> text = WireExtension.AUTOPILOT_WAITING_FOR.bytesIn(status);
    Optional<Long> other = WireExtension.OTHER_CLUSTER_ID.varintIn(status);
    return voters.isEmpty() || text.isEmpty() || other.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new AutopilotReport(voters.get().intValue(), text.get().toStringUtf8(), other.get()));
  }
}
