package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaderRequest;
import dev.balsa.api.Permission;
import dev.balsa.server.api.services.Calls;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The observation of an election is a watch, too. */
class RevokedObservationTest extends ServerCluster {

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder.set(AuthSettings.BCRYPT_COST, 4L);
  }

  @Test
  void itEndsWhenItsUserLosesThePermission() throws Exception {
    start(0, config(0, "new", 0));
    TestUsers people = new TestUsers(channel(0));
    var root = KVGrpc.newBlockingStub(people.enable());
    var ann =
        ElectionGrpc.newBlockingStub(people.add("ann", Permission.Type.READ, "e/", bytes("e0")));
    var leaders = ann.observe(LeaderRequest.newBuilder().setName(bytes("e")).build());
    for (String value : List.of("elected", "proclaimed")) {
      assertTrue(root.put(putOf("e/1", value).build()).hasHeader());
      assertEquals(bytes(value), leaders.next().getKv().getValue());
    }
    people.allow("ann", Permission.Type.WRITE, "e/", bytes("e0"));
    assertTrue(root.put(putOf("e/1", "secret").build()).hasHeader());
    assertEquals(
        EtcdError.PERMISSION_DENIED.text(), Calls.failureOf(leaders::next).getDescription());
  }
}
