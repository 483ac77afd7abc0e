package dev.balsa.server.api.calls;

import dev.balsa.server.api.audit.AuditLog;
import dev.balsa.server.api.wire.MessageMarshallers;
import dev.balsa.server.api.wire.WireMessage;
import dev.balsa.server.platform.errors.StatusNames;
import dev.balsa.server.state.auth.Credentials;
import io.grpc.Attributes;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.util.Set;

/**
 * Answers calls of unknown methods with the same text as grpc-go, which etcd uses, and adds them to
 * the audit log.
 */
public final class UnknownMethods extends HandlerRegistry {

  private final ApiContext context;
  private final Set<String> services;

  /**
   * @param services full names of the services that have methods here
   */
  public UnknownMethods(ApiContext context, Set<String> services) {
    this.context = context;
    this.services = Set.copyOf(services);
  }

  @Override
  public ServerMethodDefinition<?, ?> lookupMethod(String fullMethodName, String authority) {
    MethodDescriptor<byte[], WireMessage> descriptor =
        MethodDescriptor.<byte[], WireMessage>newBuilder(
                MessageMarshallers.request(), MessageMarshallers.response())
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .setFullMethodName(fullMethodName)
            .build();
    return ServerMethodDefinition.create(descriptor, new Refusal(fullMethodName));
  }

  private String textFor(String fullMethodName) {
    int slash = fullMethodName.lastIndexOf('/');
    if (slash < 0) {
      return "malformed method name: \"/" + fullMethodName + "\"";
    }
    String service = fullMethodName.substring(0, slash);
    return services.contains(service)
        ? "unknown method " + fullMethodName.substring(slash + 1) + " for service " + service
        : "unknown service " + service;
  }

  /** Adds a call to the audit log. */
  public void log(String method, Metadata headers, Attributes connection, Status.Code code) {
    AuditLog log = context.observers().audit();
    if (log != null) {
      log.refused(
          method,
          context.authority(),
          Credentials.of(headers, connection),
          ReplyLoop.clientOf(connection),
          StatusNames.of(code));
    }
  }

  private final class Refusal implements ServerCallHandler<byte[], WireMessage> {
    private final String method;

    Refusal(String method) {
      this.method = method;
    }

    @Override
    public ServerCall.Listener<byte[]> startCall(
        ServerCall<byte[], WireMessage> call, Metadata headers) {
      log(method, headers, call.getAttributes(), Status.Code.UNIMPLEMENTED);
      call.close(Status.UNIMPLEMENTED.withDescription(textFor(method)), new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }
}
