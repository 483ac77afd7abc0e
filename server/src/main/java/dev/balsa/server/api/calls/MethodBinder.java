package dev.balsa.server.api.calls;

import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.api.audit.MethodAudit;
import dev.balsa.server.api.wire.MessageMarshallers;
import dev.balsa.server.api.wire.MethodCatalog;
import dev.balsa.server.api.wire.WireMessage;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerServiceDefinition;
import java.util.function.UnaryOperator;

/**
 * Binds methods to gRPC, each with the checks and counters that every call has. Method names are
 * those of {@link MethodCatalog}.
 */
public final class MethodBinder {

  private final ApiContext context;
  private final CallPolicy policy;
  private final OpenStreams streams;

  public MethodBinder(ApiContext context, OpenStreams streams) {
    this.context = context;
    this.policy = new CallPolicy(context.cluster(), context.metrics().rpc);
    this.streams = streams;
  }

  /** Starts a service with this full name. */
  public Service service(String name) {
    return new Service(name);
  }

  /** Builds one service. */
  public final class Service {
    private final String service;
    private final ServerServiceDefinition.Builder builder;

    private Service(String name) {
      service = name;
      builder = ServerServiceDefinition.builder(name);
    }

    /** A unary method that a learner refuses. */
    public Service unary(String name, UnaryMethod method) {
      return unary(name, method, false);
    }

    /** A unary method that a learner serves, or whose handler refuses calls on a learner. */
    public Service unaryOnLearners(String name, UnaryMethod method) {
      return unary(name, method, true);
    }

    /** A unary method of another service, as which its calls are counted, traced and audited. */
    public Service alias(
        ServerServiceDefinition other, String name, UnaryOperator<UnaryMethod> wrapper) {
      String original = other.getServiceDescriptor().getName() + "/" + name;
      Object handler = other.getMethod(original).getServerCallHandler();
      builder.addMethod(
          describe(MethodType.UNARY, name), ((UnaryHandler) handler).wrapped(wrapper));
      return this;
    }

    /** A streaming method that a learner refuses. */
    public Service stream(MethodType type, String name, StreamHandler.Method method) {
      return stream(type, name, method, false);
    }

    /** A streaming method that a learner serves. */
    public Service streamOnLearners(MethodType type, String name, StreamHandler.Method method) {
      return stream(type, name, method, true);
    }

    public ServerServiceDefinition build() {
      return builder.build();
    }

    private Service stream(
        MethodType type, String name, StreamHandler.Method method, boolean servedByLearner) {
      MethodDescriptor<byte[], WireMessage> descriptor = describe(type, name);
      builder.addMethod(
          descriptor,
          new StreamHandler(
              policy,
              context.authorizer(),
              meter(descriptor),
              streams,
              context.settings().maxReceiveBytes(),
              servedByLearner,
              method));
      return this;
    }

    private Service unary(String name, UnaryMethod method, boolean servedByLearner) {
      MethodDescriptor<byte[], WireMessage> descriptor = describe(MethodType.UNARY, name);
      builder.addMethod(
          descriptor,
          new UnaryHandler(
              policy,
              context.authorizer(),
              meter(descriptor),
              context.settings().maxReceiveBytes(),
              context.settings().quotaBytes(),
              servedByLearner,
              method));
      return this;
    }

    private MethodDescriptor<byte[], WireMessage> describe(MethodType type, String name) {
      return MessageMarshallers.raw(type, MethodDescriptor.generateFullMethodName(service, name));
    }

    private MethodAudit audit(MethodDescriptor<?, ?> descriptor) {
      AuditLog log = context.observers().audit();
      return log == null
          ? null
          : log.of(service, descriptor.getBareMethodName(), context.authority());
    }

    private CallMeter meter(MethodDescriptor<?, ?> descriptor) {
      return new CallMeter(
          descriptor,
          context.metrics(),
          context.clock(),
          context.settings().slowCallNanos(),
          context.background()::execute,
          context.observers().tracing(),
          audit(descriptor),
          context.usage());
    }
  }
}
