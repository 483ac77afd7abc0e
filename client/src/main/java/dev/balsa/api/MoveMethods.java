package dev.balsa.api;

import com.google.protobuf.BoolValue;
import com.google.protobuf.Empty;
import io.grpc.MethodDescriptor;

/**
 * The gRPC service {@code balsa.Move}, which finishes a cluster's move from etcd. Both methods need
 * the root role, and fail with {@code FAILED_PRECONDITION} if a member is not ready.
 *
 * <pre>
 *   service Move {
 *     rpc CheckMove(google.protobuf.Empty) returns (google.protobuf.BoolValue);
 *     rpc FinishMove(google.protobuf.Empty) returns (google.protobuf.BoolValue);
 *   }
 * </pre>
 *
 * <p>Until then, members set {@link WireExtension#MOVE_UNFINISHED} in their {@link StatusResponse}.
 * It is not among the errors there, which make cluster managers replace a member.
 */
public final class MoveMethods {

  /** The full name of the service. */
  public static final String SERVICE_NAME = "balsa.Move";

  private static final MethodDescriptor<Empty, BoolValue> CHECK = method("CheckMove");
  private static final MethodDescriptor<Empty, BoolValue> FINISH = method("FinishMove");

  private MoveMethods() {}

  private static MethodDescriptor<Empty, BoolValue> method(String name) {
    return WireExtension.method(
        SERVICE_NAME, name, Empty.getDefaultInstance(), BoolValue.getDefaultInstance());
  }

  /** Checks that the move can be finished; returns false if there is nothing to finish. */
  public static MethodDescriptor<Empty, BoolValue> getCheckMoveMethod() {
    return CHECK;
  }

  /** Finishes the move; returns false if there was nothing to finish. */
  public static MethodDescriptor<Empty, BoolValue> getFinishMoveMethod() {
    return FINISH;
  }

  /** Notes in a member's status that the move is unfinished. */
  public static void markUnfinished(StatusResponse.Builder status) {
    WireExtension.MOVE_UNFINISHED.set(status, 1);
  }

  /** Whether the member that responded reports an unfinished move. */
  public static boolean isUnfinished(StatusResponse status) {
    return WireExtension.MOVE_UNFINISHED.varintIn(status).isPresent();
  }
}
