package dev.balsa.server.member.membership;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import dev.balsa.api.StatusResponse;
import java.util.List;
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

  private static final int VOTERS_FIELD = 1_010;
  private static final int WAITING_FIELD = 1_011;
  private static final int OTHER_CLUSTER_FIELD = 1_012;

  /** Returns a status with this report. */
  public StatusResponse addTo(StatusResponse status) {
    ByteString text = ByteString.copyFromUtf8(waitingFor);
    UnknownFieldSet fields =
        UnknownFieldSet.newBuilder()
            .addField(VOTERS_FIELD, Field.newBuilder().addVarint(voters).build())
            .addField(WAITING_FIELD, Field.newBuilder().addLengthDelimited(text).build())
            .addField(OTHER_CLUSTER_FIELD, Field.newBuilder().addVarint(otherClusterId).build())
            .build();
    return status.toBuilder().mergeUnknownFields(fields).build();
  }

  /** The report in a status, if it has one. */
  public static Optional<AutopilotReport> of(StatusResponse status) {
    List<Long> voters = status.getUnknownFields().getField(VOTERS_FIELD).getVarintList();
    List<ByteString> text =
        status.getUnknownFields().getField(WAITING_FIELD).getLengthDelimitedList();
    List<Long> other = status.getUnknownFields().getField(OTHER_CLUSTER_FIELD).getVarintList();
    return voters.isEmpty() || text.isEmpty() || other.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new AutopilotReport(
                voters.get(0).intValue(), text.get(0).toStringUtf8(), other.get(0)));
  }
}
