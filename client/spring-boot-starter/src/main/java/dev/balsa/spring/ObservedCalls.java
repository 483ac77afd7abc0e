package dev.balsa.spring;

import dev.balsa.api.CallerContext;
import dev.balsa.client.BalsaClient;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import io.micrometer.core.instrument.binder.grpc.ObservationGrpcClientInterceptor;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.Set;
import org.springframework.util.ClassUtils;

/**
 * Observes each call as a child of its caller's observation, whichever thread sends it. It leaves
 * out the client's probes, and its tickets, which etcd answers with an error.
 */
final class ObservedCalls implements ClientInterceptor, CallerContext {
  private static final String TICKET = "balsa.Writes/Ticket";

  /** A request that is made when a probe ends inherits its context, so the method matters, too. */
  private static final Set<String> PROBES =
      Set.of(
          "etcdserverpb.Maintenance/Status",
          "etcdserverpb.Cluster/MemberList",
          "etcdserverpb.KV/Range");

  private final Context.Key<Observation> parents = Context.key("balsa-observation");
  private final ObservationRegistry registry;
  private final ClientInterceptor observer;

  ObservedCalls(ObservationRegistry registry) {
    this.registry = registry;
    if (!ClassUtils.hasMethod(
        BalsaClient.Builder.class, "interceptors", ClientInterceptor[].class)) {
      throw new IllegalStateException(
          "balsa-testkit has its own copy of balsa-client, which takes no interceptors of the"
              + " application's gRPC: replace dev.balsa:balsa-testkit with dev.balsa:balsa-server");
    }
    observer = new ObservationGrpcClientInterceptor(registry);
  }

  @Override
  public Context capture(Context current) {
    Observation parent = registry.getCurrentObservation();
    return parent == null ? current : current.withValue(parents, parent);
  }

  @Override
  public <Q, A> ClientCall<Q, A> interceptCall(
      MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
    String name = method.getFullMethodName();
    if (name.equals(TICKET) || (PROBES.contains(name) && PROBE.get())) {
      return next.newCall(method, options);
    }
    Observation parent = parents.get();
    return parent == null || parent.equals(registry.getCurrentObservation())
        ? observer.interceptCall(method, options, next)
        : parent.scoped(() -> observer.interceptCall(method, options, next));
  }
}
