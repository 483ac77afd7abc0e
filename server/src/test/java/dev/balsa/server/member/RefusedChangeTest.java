package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.HardState;
import dev.balsa.raft.Members;
import dev.balsa.raft.SnapshotMetadata;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.wal.Wal;
import dev.balsa.wal.WalConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * A membership change that was refused when it was applied is still in the log, and remains without
 * effect: at once, after every restart, and for {@code --force-new-cluster}.
 */
class RefusedChangeTest {

  private static final List<String> OWN_URL = List.of("http://localhost:2380");
  private static final MemberConfig.Membership LENIENT =
      new MemberConfig.Membership(false, 1, false, List.of());

  private static final MemberInfo SELF = SimulatedMember.info(7, "one");

  private final SimulatedNetwork network = new SimulatedNetwork(new SplittableRandom(1));
  private final SimulatedMember machine =
      new SimulatedMember(20261122, SELF, List.of(SELF), network.port());

  private CommandOutcome ask(MemberChange change) throws Exception {
    List<CommandOutcome> outcomes = new ArrayList<>();
    machine.member.api().membership().changeMembers(change, outcomes::add);
    machine.turnUntil(() -> !outcomes.isEmpty(), "an answer to " + change);
    return outcomes.get(0);
  }

  private void refuses(EtcdError error, MemberChange change) throws Exception {
    assertEquals(new CommandOutcome.Failed(error), ask(change));
  }

  private void serves() throws Exception {
    assertTrue(machine.member.api().cluster().status().leader());
    assertInstanceOf(
        CommandOutcome.Executed.class,
        machine.call(CommandKind.PUT, SimulatedMember.put("k", "v")));
  }

  private void restartAndServe() throws Exception {
    machine.shutDown();
    machine.start();
    serves();
  }

  private List<Long> members() {
    return machine.member.api().cluster().members().stream().map(MemberInfo::id).toList();
  }

  @Test
  void anAddressInUseMakesNoVoterOfNobodyAfterARestart() throws Exception {
    machine.start();
    refuses(EtcdError.PEER_URL_EXIST, new MemberChange.Add(OWN_URL, false));
    restartAndServe();
    restartAndServe();
    assertEquals(List.of(7L), members());
  }

  @Test
  void theMarkOfALaterCheckpointHasNoTraceOfIt() throws Exception {
    machine.start();
    refuses(EtcdError.PEER_URL_EXIST, new MemberChange.Add(OWN_URL, false));
    machine.shutDown();
    machine.start();
    for (int i = 0; i < 120; i++) { // more than two checkpoints
      machine.call(CommandKind.PUT, SimulatedMember.put("k", "v" + i));
    }
    restartAndServe();
  }

  @Test
  void oneLearnerTooManyIsNoneAfterARestart() throws Exception {
    machine.membership = LENIENT;
    machine.start();
    List<String> first = List.of("http://l1:2380");
    List<String> second = List.of("http://l2:2380");
    assertInstanceOf(CommandOutcome.MembersChanged.class, ask(new MemberChange.Add(first, true)));
    refuses(EtcdError.TOO_MANY_LEARNERS, new MemberChange.Add(second, true));
    restartAndServe();
    assertEquals(2, members().size());
    long learner = members().stream().filter(id -> id != 7).findAny().orElseThrow();
    assertInstanceOf(CommandOutcome.MembersChanged.class, ask(new MemberChange.Remove(learner)));
    restartAndServe();
  }

  @Test
  void theLastVoterIsStillThereAfterItsRemovalWasRefused() throws Exception {
    machine.membership = LENIENT;
    machine.start();
    refuses(EtcdError.MEMBER_NOT_ENOUGH_STARTED, new MemberChange.Remove(7));
    restartAndServe();
  }

  @Test
  void aMarkThatNamesAMemberTooManyIsNotBelieved() throws Exception {
    machine.start();
    machine.call(CommandKind.PUT, SimulatedMember.put("k", "v"));
    long index = machine.store.appliedIndex();
    long term = machine.store.appliedTerm();
    machine.shutDown();
    try (Wal wal = Wal.open(machine.disk, SimulatedMember.WAL, WalConfig.DEFAULT).wal()) {
      wal.append(new HardState(term, 7, index), List.of(), true);
      wal.saveSnapshot(new SnapshotMetadata(index, term, Members.ofVoters(7L, 0xbadL)));
    }
    machine.start();
    serves();
    assertEquals(
        List.of(
            "the log's mark at index "
                + index
                + " names the members [7, bad], but the member list takes precedence and has [7]"),
        machine.member.repairs());
    restartAndServe();
  }

  @Test
  void forceNewClusterGoesByTheSameMembers() throws Exception {
    machine.membership = LENIENT;
    machine.start();
    refuses(EtcdError.PEER_URL_EXIST, new MemberChange.Add(OWN_URL, false));
    machine.shutDown();
    machine.membership = new MemberConfig.Membership(true, 1, true, OWN_URL);
    machine.start();
    serves();
    assertEquals(
        List.of(
            "--force-new-cluster: this member is already the only one; the revision is raised;"
                + " omit the flag at the next start"),
        machine.member.repairs());
    machine.membership = MemberConfig.Membership.DEFAULT;
    restartAndServe();
  }
}
