package dev.balsa.jepsen.apps;

import io.grpc.MethodDescriptor;
import io.grpc.Status;

/**
 * The behaviours in which gRPC proxies differ.
 *
 * @param routesBalsa whether it passes on the services that etcd does not have
 * @param translates whether it is etcd's own proxy; see {@link GrpcProxyStream}
 */
record ProxyModel(Outage outage, boolean routesBalsa, boolean translates) {

  static final ProxyModel ETCD = new ProxyModel(Outage.BAD_GATEWAY, false, true);

  /** What a proxy answers for a member that is down. */
  enum Outage {
    /** As nginx does. */
    BAD_GATEWAY,
    /** As HAProxy does, also if the member had the request. */
    REFUSED_STREAM,
    /** As Traefik does once the route is withdrawn, also to its own retry of a request. */
    NOT_FOUND;

    /**
     * Returns what gRPC makes of the answer.
     *
     * @param forwarded whether the member died during the call
     */
    Status answer(boolean forwarded) {
      return switch (this) {
        case BAD_GATEWAY -> page(Status.UNAVAILABLE, 502);
        case NOT_FOUND -> page(Status.UNIMPLEMENTED, 404);
        case REFUSED_STREAM ->
            forwarded
                ? Status.UNAVAILABLE.withDescription(
                    "RST_STREAM closed stream. HTTP/2 error code: REFUSED_STREAM")
                : page(Status.UNAVAILABLE, 503);
      };
    }
  }

  static Status page(Status code, int httpStatus) {
    return code.withDescription(
        "HTTP status code " + httpStatus + "\ninvalid content-type: text/html");
  }

  boolean routes(MethodDescriptor<?, ?> method) {
    return routesBalsa || !method.getFullMethodName().startsWith("balsa.");
  }

  Status missingRoute(MethodDescriptor<?, ?> method) {
    return translates
        ? Status.UNIMPLEMENTED.withDescription("unknown service " + method.getServiceName())
        : page(Status.UNIMPLEMENTED, 404);
  }
}
