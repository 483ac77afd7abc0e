package dev.balsa.api;

import io.grpc.MethodDescriptor;

/**
 * The gRPC service {@code balsa.Observers}, which Balsa servers offer in addition to etcd's API.
 * Java programs use {@link dev.balsa.client.Cluster#addObserver}; clients in other languages call:
 *
 * <pre>
 *   service Observers {
 *     rpc MemberAdd(etcdserverpb.MemberAddRequest) returns (etcdserverpb.MemberAddResponse);
 *   }
 * </pre>
 */
public final class ObserverMethods {

  /** The full name of the service. */
  public static final String SERVICE_NAME = "balsa.Observers";

  private static final MethodDescriptor<MemberAddRequest, MemberAddResponse> ADD =
      WireExtension.method(
          SERVICE_NAME,
          "MemberAdd",
          MemberAddRequest.getDefaultInstance(),
          MemberAddResponse.getDefaultInstance());

  private ObserverMethods() {}

  /**
   * Adds a member that does not vote unless it is promoted, and does not count towards the limit on
   * learners.
   */
  public static MethodDescriptor<MemberAddRequest, MemberAddResponse> getMemberAddMethod() {
    return ADD;
  }
}
