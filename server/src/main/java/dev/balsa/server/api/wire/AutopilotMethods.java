package dev.balsa.server.api.wire;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;

/**
 * The gRPC service {@code balsa.Autopilot}, for operators; {@code cluster_status.proto} has its
 * messages. Every user may read the status; the other methods need the root role.
 */
public final class AutopilotMethods {

  /** The full name of the service. */
  public static final String SERVICE_NAME = "balsa.Autopilot";

  /** Describes the cluster; works in every cluster, also without a leader. */
  public static final MethodDescriptor<Empty, ClusterStatus> STATUS =
      method("ClusterStatus", Empty.getDefaultInstance());

  /** Changes the configured number of voters. */
  public static final MethodDescriptor<SetVotersRequest, ClusterStatus> SET_VOTERS =
      method("SetVoters", SetVotersRequest.getDefaultInstance());

  /** Suspends promotions, demotions and removals. */
  public static final MethodDescriptor<Empty, ClusterStatus> PAUSE =
      method("PauseAutopilot", Empty.getDefaultInstance());

  /** Ends a pause. */
  public static final MethodDescriptor<Empty, ClusterStatus> RESUME =
      method("ResumeAutopilot", Empty.getDefaultInstance());

  /** Raises the cluster format to the latest; works in every cluster. */
  public static final MethodDescriptor<Empty, ClusterStatus> FINISH_UPGRADE =
      method("FinishUpgrade", Empty.getDefaultInstance());

  private AutopilotMethods() {}

  private static <Q extends Message> MethodDescriptor<Q, ClusterStatus> method(
      String name, Q request) {
    return MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(request),
            ProtoUtils.marshaller(ClusterStatus.getDefaultInstance()))
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE_NAME, name))
        .build();
  }
}
