package dev.balsa.server.api.transport;

import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.netty.util.AsciiString;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The methods that the {@link GrpcFastPath} serves. */
final class FastMethodRegistry {

  private final Map<AsciiString, ServerMethodDefinition<?, ?>> byPath = new HashMap<>();

  /** The names of the metadata that the methods read; null for all. */
  private final AsciiString[] metadata;

  private final long maxRequestBytes;

  /**
   * Registers all methods of some services.
   *
   * @param metadataRead as returned by {@link
   *     dev.balsa.server.api.services.ApiServices#metadataRead}
   * @param maxRequestBytes the maximum size of a client's message
   */
  FastMethodRegistry(
      List<ServerServiceDefinition> services,
      Optional<Set<String>> metadataRead,
      long maxRequestBytes) {
    this.maxRequestBytes = maxRequestBytes;
    for (ServerServiceDefinition service : services) {
      for (ServerMethodDefinition<?, ?> method : service.getMethods()) {
        String name = method.getMethodDescriptor().getFullMethodName();
        byPath.put(AsciiString.cached("/" + name), method);
      }
    }
    this.metadata = metadataRead.map(FastMethodRegistry::ascii).orElse(null);
  }

  private static AsciiString[] ascii(Set<String> names) {
    return names.stream().map(AsciiString::cached).toArray(AsciiString[]::new);
  }

  /** The method with this path; null if it is not registered. */
  ServerMethodDefinition<?, ?> at(CharSequence path) {
    return path instanceof AsciiString known ? byPath.get(known) : null;
  }

  AsciiString[] metadata() {
    return metadata;
  }

  long maxRequestBytes() {
    return maxRequestBytes;
  }
}
