package dev.balsa.server.api.services;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.DowngradeRequest;
import dev.balsa.api.DowngradeRequest.DowngradeAction;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.server.api.transport.ServerFixture;
import io.grpc.StatusRuntimeException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Downgrades by one minor version, with etcd's errors. */
class DowngradeTest {

  @AutoClose private ServerFixture server;
  private MaintenanceGrpc.MaintenanceBlockingStub maintenance;

  @BeforeEach
  void start() {
    server = new ServerFixture();
    maintenance = MaintenanceGrpc.newBlockingStub(server.channel);
  }

  @ParameterizedTest
  @ValueSource(strings = {"3.6", "3.6.0", "3.6.9"})
  void oneMinorVersionBackIsAllowedWhateverThePatch(String version) {
    assertEquals("3.7", request(DowngradeAction.VALIDATE, version));
    assertFalse(status().getDowngradeInfo().getEnabled(), "asking changes nothing");
  }

  @ParameterizedTest
  @CsvSource({
    "3.5.0, etcdserver: invalid downgrade target version",
    "3.7.0, etcdserver: invalid downgrade target version",
    "3.8.0, etcdserver: invalid downgrade target version",
    "2.6.0, etcdserver: invalid downgrade target version",
    "3, etcdserver: wrong downgrade target version format",
    "three.six, etcdserver: wrong downgrade target version format",
    "'', etcdserver: wrong downgrade target version format",
  })
  void otherTargetsAreRefused(String version, String text) {
    assertEquals(text, refusal(DowngradeAction.VALIDATE, version));
    assertEquals(text, refusal(DowngradeAction.ENABLE, version));
  }

  @Test
  void aDowngradeIsEnabledOnceAndCanBeCancelled() {
    assertEquals("3.7", request(DowngradeAction.CANCEL, ""), "there is nothing to leave");
    assertEquals("3.7", request(DowngradeAction.ENABLE, "3.6.0"));
    StatusResponse status = status();
    assertTrue(status.getDowngradeInfo().getEnabled());
    assertEquals("3.6.0", status.getDowngradeInfo().getTargetVersion());
    assertEquals("3.6.0", status.getStorageVersion());
    String inProcess = "etcdserver: cluster has a downgrade job in progress";
    assertEquals(inProcess, refusal(DowngradeAction.ENABLE, "3.6.0"));
    assertEquals(inProcess, refusal(DowngradeAction.VALIDATE, "3.6.0"));
    request(DowngradeAction.CANCEL, "");
    assertFalse(status().getDowngradeInfo().getEnabled());
    assertEquals("3.7.0", status().getStorageVersion());
    assertEquals("3.7", request(DowngradeAction.ENABLE, "3.6"));
  }

  private StatusResponse status() {
    return maintenance.status(StatusRequest.getDefaultInstance());
  }

  private String request(DowngradeAction action, String version) {
    return maintenance
        .downgrade(DowngradeRequest.newBuilder().setAction(action).setVersion(version).build())
        .getVersion();
  }

  private String refusal(DowngradeAction action, String version) {
    return assertThrows(StatusRuntimeException.class, () -> request(action, version))
        .getStatus()
        .getDescription();
  }
}
