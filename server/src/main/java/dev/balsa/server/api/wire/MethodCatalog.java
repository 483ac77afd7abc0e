package dev.balsa.server.api.wire;

import com.google.protobuf.Message;
import dev.balsa.api.AuthGrpc;
import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.HistoryMethods;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LockGrpc;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MoveMethods;
import dev.balsa.api.ObserverMethods;
import dev.balsa.api.WatchGrpc;
import dev.balsa.api.WriteMethods;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.health.v1.HealthGrpc;
import java.util.Collection;
import java.util.List;

/**
 * The methods of the protocol files, with their message types. They are looked up by name when the
 * types are needed: loading all of them takes hundreds of classes, which the server's start avoids.
 */
public final class MethodCatalog {

  private MethodCatalog() {}

  /**
   * The descriptor of a method.
   *
   * @param name the full name, such as {@code etcdserverpb.KV/Put}
   */
  public static MethodDescriptor<?, ?> method(String name) {
    return methods(name.substring(0, name.indexOf('/'))).stream()
        .filter(method -> method.getFullMethodName().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown method " + name));
  }

  /** An empty request of a method. */
  public static Message request(String name) {
    return (Message)
        ((PrototypeMarshaller<?>) method(name).getRequestMarshaller()).getMessagePrototype();
  }

  private static Collection<? extends MethodDescriptor<?, ?>> methods(String service) {
    return switch (service) {
      case KVGrpc.SERVICE_NAME -> KVGrpc.getServiceDescriptor().getMethods();
      case WatchGrpc.SERVICE_NAME -> WatchGrpc.getServiceDescriptor().getMethods();
      case LeaseGrpc.SERVICE_NAME -> LeaseGrpc.getServiceDescriptor().getMethods();
      case ClusterGrpc.SERVICE_NAME -> ClusterGrpc.getServiceDescriptor().getMethods();
      case AuthGrpc.SERVICE_NAME -> AuthGrpc.getServiceDescriptor().getMethods();
      case MaintenanceGrpc.SERVICE_NAME -> MaintenanceGrpc.getServiceDescriptor().getMethods();
      case LockGrpc.SERVICE_NAME -> LockGrpc.getServiceDescriptor().getMethods();
      case ElectionGrpc.SERVICE_NAME -> ElectionGrpc.getServiceDescriptor().getMethods();
      case HealthGrpc.SERVICE_NAME -> HealthGrpc.getServiceDescriptor().getMethods();
      case HistoryMethods.SERVICE_NAME ->
          List.of(HistoryMethods.getRevisionAtMethod(), HistoryMethods.getTimeOfMethod());
      case ConsoleMethods.SERVICE_NAME -> List.of(ConsoleMethods.CALL);
      case WriteMethods.SERVICE_NAME -> WriteMethods.all();
      case ObserverMethods.SERVICE_NAME -> List.of(ObserverMethods.getMemberAddMethod());
      case MoveMethods.SERVICE_NAME ->
          List.of(MoveMethods.getCheckMoveMethod(), MoveMethods.getFinishMoveMethod());
      case AutopilotMethods.SERVICE_NAME ->
          List.of(
              AutopilotMethods.STATUS,
              AutopilotMethods.SET_VOTERS,
              AutopilotMethods.VERIFY,
              AutopilotMethods.FINISH_UPGRADE,
              AutopilotMethods.SHRINK_TO,
              AutopilotMethods.PAUSE,
              AutopilotMethods.RESUME);
      default -> List.of();
    };
  }
}
