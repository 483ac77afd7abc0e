package dev.balsa.embedded;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.server.api.services.TestUsers;
import dev.balsa.server.platform.errors.EtcdError;
import io.grpc.Channel;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The log-ins that a starting member applies do not give their tokens a new TTL. */
@Timeout(120)
class TokensAfterCrashTest {
  @AutoClose
  private final EmbeddedBalsa balsa =
      EmbeddedBalsa.builder().flag("bcrypt-cost", "4").breakable().start();

  private final EmbeddedMember member = balsa.member(0);
  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void closeChannels() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void aValidTokenSurvivesACrashAndAnExpiredOneStaysExpired() {
    TestUsers people = new TestUsers(connect());
    people.enable();
    String expired = people.logIn("root");
    balsa.faults().advanceClock(Duration.ofMinutes(4));
    String valid = people.logIn("root");

    balsa.faults().kill(member);
    balsa.faults().advanceClock(Duration.ofMinutes(2));
    member.start();

    assertTrue(reads(valid));
    fails(EtcdError.INVALID_AUTH_TOKEN, () -> reads(expired));
  }

  private Channel connect() {
    ManagedChannel channel = member.channelBuilder().build();
    channels.add(channel);
    return channel;
  }

  private boolean reads(String token) {
    return KVGrpc.newBlockingStub(TestUsers.with("token", token, connect()))
        .range(rangeOf("a").build())
        .hasHeader();
  }
}
