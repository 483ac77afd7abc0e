package dev.balsa.server.api.wire;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import com.google.protobuf.StringValue;
import dev.balsa.server.state.command.ClusterStatusProto.ClusterStatus;
import dev.balsa.server.state.command.ClusterStatusProto.SetVotersRequest;
import dev.balsa.server.state.command.ClusterStatusProto.ShrinkToRequest;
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

  /**
   * Makes one member the only one. If that takes more than a few seconds, it fails with {@code
   * DEADLINE_EXCEEDED}, and has to be repeated.
   */
  public static final MethodDescriptor<ShrinkToRequest, ClusterStatus> SHRINK_TO =
      method("ShrinkTo", ShrinkToRequest.getDefaultInstance());

  /** Suspends promotions, demotions and removals. */
  public static final MethodDescriptor<Empty, ClusterStatus> PAUSE =
      method("PauseAutopilot", Empty.getDefaultInstance());

  /** Ends a pause. */
  public static final MethodDescriptor<Empty, ClusterStatus> RESUME =
      method("ResumeAutopilot", Empty.getDefaultInstance());

  /** Raises the cluster format to the latest; works in every cluster. */
  public static final MethodDescriptor<Empty, ClusterStatus> FINISH_UPGRADE =
      method("FinishUpgrade", Empty.getDefaultInstance());

  /** Verifies the responding member's files; the response describes the damage, or is empty. */
  public static final MethodDescriptor<Empty, StringValue> VERIFY =
      method("Verify", Empty.getDefaultInstance(), StringValue.getDefaultInstance());

  private AutopilotMethods() {}

  private static <Q extends Message> MethodDescriptor<Q, ClusterStatus> method(
      String name, Q request) {
    return method(name, request, ClusterStatus.getDefaultInstance());
  }

  private static <Q extends Message, A extends Message> MethodDescriptor<Q, A> method(
      String name, Q request, A response) {
    return MethodDescriptor.newBuilder(
            ProtoUtils.marshaller(request), ProtoUtils.marshaller(response))
        .setType(MethodDescriptor.MethodType.UNARY)
        .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE_NAME, name))
        .build();
  }
}
