package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.config.AuthSettings;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.platform.errors.EtcdError;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A client can take its token to another member, however long ago it has logged in. */
@Tag("extended")
class SharedTokensTest extends ServerCluster {
  private static final long TTL_SECONDS = 10;

  @Override
  protected void adjust(BalsaConfig.Builder builder) {
    builder.set(AuthSettings.AUTH_TOKEN_TTL, TTL_SECONDS);
  }

  @Test
  void aTokenInUseOnOneMemberStaysValidOnAllAndAnIdleOneOnNone() throws Exception {
    form();
    TestUsers people = new TestUsers(channel(0));
    people.enable();
    String idle = people.logIn("root");
    String used = people.logIn("root");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TTL_SECONDS + 2);
    Eventually.until(
        "both log-ins are older than the TTL", () -> reads(0, used) && System.nanoTime() - end > 0);
    for (int member : List.of(0, 1, 2)) {
      assertTrue(reads(member, used));
      fails(EtcdError.INVALID_AUTH_TOKEN, () -> reads(member, idle));
    }
  }

  private boolean reads(int member, String token) {
    return KVGrpc.newBlockingStub(TestUsers.with("token", token, channel(member)))
        .range(rangeOf("a").build())
        .hasHeader();
  }
}
