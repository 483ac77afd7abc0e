package dev.balsa.embedded;

import static dev.balsa.server.api.services.Calls.fails;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.KVGrpc;
import dev.balsa.programs.Eventually;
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

/** A member that was frozen during a log-in does not bring its token back for the others. */
@Timeout(120)
class LateLogInTest {
  @AutoClose
  private final EmbeddedBalsa balsa =
      EmbeddedBalsa.builder().members(3).flag("bcrypt-cost", "4").breakable().start();

  private final List<ManagedChannel> channels = new ArrayList<>();

  @AfterEach
  void closeChannels() {
    channels.forEach(ManagedChannel::shutdownNow);
  }

  @Test
  void anExpiredTokenStaysExpiredOnTheOtherMembers() {
    EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
    EmbeddedMember frozen =
        balsa.members().stream().filter(member -> member != leader).findAny().orElseThrow();
    Channel other = connect(leader);
    Channel late = connect(frozen);
    TestUsers people = new TestUsers(other);
    people.enable();
    balsa.faults().pause(frozen);
    String expired = people.logIn("root");
    balsa.faults().advanceClock(Duration.ofMinutes(6));
    balsa.faults().resume(frozen);
    String valid = people.logIn("root");
    assertTrue(reads(late, valid)); // so it has caught up

    balsa.faults().advanceClock(Duration.ofMinutes(1));
    long applied = appliedBy(leader);
    assertTrue(reads(late, expired));
    assertTrue(reads(late, valid));
    Eventually.value("the uses are reported", () -> appliedBy(leader), seen -> seen != applied);

    fails(EtcdError.INVALID_AUTH_TOKEN, () -> reads(other, expired));
  }

  private static long appliedBy(EmbeddedMember member) {
    return member.serving().orElseThrow().memberApi().cluster().status().appliedIndex();
  }

  private Channel connect(EmbeddedMember member) {
    ManagedChannel channel = member.channelBuilder().build();
    channels.add(channel);
    return channel;
  }

  private static boolean reads(Channel member, String token) {
    return KVGrpc.newBlockingStub(TestUsers.with("token", token, member))
        .range(rangeOf("a").build())
        .hasHeader();
  }
}
