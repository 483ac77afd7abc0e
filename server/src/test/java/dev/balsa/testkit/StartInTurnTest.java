package dev.balsa.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.embedded.EmbeddedMember;
import dev.balsa.embedded.EmbeddedState;
import dev.balsa.embedded.Faults;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A test stops a whole cluster, and starts its members one after another. */
@BalsaTest(members = 3)
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StartInTurnTest {

  @Test
  void membersServeOnceAMajorityHasBeenStarted(EmbeddedBalsa balsa, Faults faults) {
    balsa.client().kv().put("a", "1").await();
    balsa.member(0).stop();
    balsa.members().forEach(faults::kill);

    balsa.member(2).start();
    balsa.member(2).stop(); // so it no longer counts
    balsa.member(0).start();
    assertEquals(EmbeddedState.STARTING, balsa.member(0).state());
    balsa.member(1).start();
    assertEquals(
        List.of(true, true, false),
        balsa.members().stream().map(EmbeddedMember::isRunning).toList());
    balsa.member(2).start();

    assertEquals("1", balsa.client().kv().get("a").await().orElseThrow().valueText());
  }

  @Test
  @Tag("extended") // a starved machine may hold up the second thread for too long
  void startsOfSeveralThreadsReturnWhenTheirMembersServe(EmbeddedBalsa balsa) throws Exception {
    balsa.members().forEach(EmbeddedMember::stop);
    List<FutureTask<Boolean>> starts =
        balsa.members().stream()
            .map(
                member ->
                    new FutureTask<>(
                        () -> {
                          member.start();
                          return member.isRunning();
                        }))
            .toList();
    starts.forEach(start -> new Thread(start).start());

    for (FutureTask<Boolean> start : starts) {
      assertTrue(start.get());
    }
  }
}
