package dev.balsa.api;

import com.google.protobuf.BytesValue;
import com.google.protobuf.Empty;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The gRPC service {@code balsa.Writes}, for writes that take effect exactly once. For Balsa's own
 * use; the server's package {@code state.retry} has the design.
 *
 * <pre>
 *   service Writes {
 *     rpc Ticket(google.protobuf.Empty) returns (google.protobuf.BytesValue);
 *     // Put, DeleteRange, Txn, LeaseGrant and LeaseRevoke, with etcd's messages and a WriteId
 *   }
 * </pre>
 *
 * <p>The five writes are aliases of etcd's methods. They exist so that a server that would ignore
 * the {@link WriteId} refuses the call.
 */
public final class WriteMethods {
  /** The full name of the service. */
  public static final String SERVICE_NAME = "balsa.Writes";

  private static final MethodDescriptor<Empty, BytesValue> TICKET =
      WireExtension.method(
          SERVICE_NAME, "Ticket", Empty.getDefaultInstance(), BytesValue.getDefaultInstance());

  private static final Map<MethodDescriptor<?, ?>, MethodDescriptor<?, ?>> ALIASES =
      Stream.<MethodDescriptor<?, ?>>of(
              KVGrpc.getPutMethod(),
              KVGrpc.getDeleteRangeMethod(),
              KVGrpc.getTxnMethod(),
              LeaseGrpc.getLeaseGrantMethod(),
              LeaseGrpc.getLeaseRevokeMethod())
          .collect(Collectors.toUnmodifiableMap(method -> method, WriteMethods::renamed));

  private WriteMethods() {}

  /**
   * Returns a {@link WriteId} with the current epoch and position, and a unique number as its slot;
   * nothing if the cluster's format is too old. Linearizable.
   */
  public static MethodDescriptor<Empty, BytesValue> getTicketMethod() {
    return TICKET;
  }

  /** All methods of the service. */
  public static List<MethodDescriptor<?, ?>> all() {
    return Stream.concat(Stream.of(TICKET), ALIASES.values().stream()).toList();
  }

  /** The alias of one of etcd's methods; null if it has none. */
  @SuppressWarnings("unchecked") // an alias has the marshallers of its method
  public static <Q, A> MethodDescriptor<Q, A> aliasOf(MethodDescriptor<Q, A> method) {
    return (MethodDescriptor<Q, A>) ALIASES.get(method);
  }

  /** The method of this service that has the name and the marshallers of another. */
  public static <Q, A> MethodDescriptor<Q, A> renamed(MethodDescriptor<Q, A> method) {
    return method.toBuilder()
        .setFullMethodName(SERVICE_NAME + "/" + method.getBareMethodName())
        .build();
  }
}
