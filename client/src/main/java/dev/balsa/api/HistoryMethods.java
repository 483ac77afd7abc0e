package dev.balsa.api;

import com.google.protobuf.Int64Value;
import com.google.protobuf.Timestamp;
import io.grpc.MethodDescriptor;

/**
 * The gRPC service {@code balsa.History}, which Balsa servers offer in addition to etcd's API. Java
 * programs use {@link dev.balsa.client.History}; clients in other languages call:
 *
 * <pre>
 *   service History {
 *     rpc RevisionAt(google.protobuf.Timestamp) returns (google.protobuf.Int64Value);
 *     rpc TimeOf(google.protobuf.Int64Value) returns (google.protobuf.Timestamp);  // 0: not known
 *   }
 * </pre>
 */
public final class HistoryMethods {

  /** The full name of the service. */
  public static final String SERVICE_NAME = "balsa.History";

  private static final MethodDescriptor<Timestamp, Int64Value> REVISION_AT =
      WireExtension.method(
          SERVICE_NAME,
          "RevisionAt",
          Timestamp.getDefaultInstance(),
          Int64Value.getDefaultInstance());
  private static final MethodDescriptor<Int64Value, Timestamp> TIME_OF =
      WireExtension.method(
          SERVICE_NAME, "TimeOf", Int64Value.getDefaultInstance(), Timestamp.getDefaultInstance());

  private HistoryMethods() {}

  /** Returns the revision that was current at a point in time. */
  public static MethodDescriptor<Timestamp, Int64Value> getRevisionAtMethod() {
    return REVISION_AT;
  }

  /** Returns the time at which a revision was written. */
  public static MethodDescriptor<Int64Value, Timestamp> getTimeOfMethod() {
    return TIME_OF;
  }
}
