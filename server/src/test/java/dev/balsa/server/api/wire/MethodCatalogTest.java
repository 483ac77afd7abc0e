package dev.balsa.server.api.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.util.List;
import org.junit.jupiter.api.Test;

class MethodCatalogTest {

  @Test
  void everyServedMethodMatchesItsProtoDefinition() {
    try (DirectReplica replica = new DirectReplica()) {
      List<? extends MethodDescriptor<?, ?>> served =
          new ApiServices(
                  replica.api(), ApiSettings.DEFAULT, new Metrics(), SystemEnvironment.SYSTEM_CLOCK)
              .services().stream()
                  .map(ServerServiceDefinition::getMethods)
                  .flatMap(
                      methods -> methods.stream().map(ServerMethodDefinition::getMethodDescriptor))
                  .toList();
      assertFalse(served.isEmpty());
      for (MethodDescriptor<?, ?> method : served) {
        String name = method.getFullMethodName();
        assertEquals(MethodCatalog.method(name).getType(), method.getType(), name);
        assertNotNull(MethodCatalog.request(name).getParserForType(), name);
      }
    }
  }

  @Test
  void reportsAnUnknownMethod() {
    assertEquals(
        "unknown method etcdserverpb.KV/Push",
        assertThrows(
                IllegalArgumentException.class, () -> MethodCatalog.method("etcdserverpb.KV/Push"))
            .getMessage());
  }
}
