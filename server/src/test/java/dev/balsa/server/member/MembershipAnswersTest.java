package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator can rely on as soon as a change of the membership is answered. */
class MembershipAnswersTest {

  private SimulatedCluster cluster;
  private final List<CommandOutcome> answers = new ArrayList<>();

  private void form(int size) throws Exception {
    cluster = new SimulatedCluster(3, size);
    for (int i = 0; i < size; i++) {
      cluster.machine(i).membership = new MemberConfig.Membership(false, 1, false, List.of());
    }
    cluster.start().agree();
  }

  private void ask(int at, MemberChange change) {
    answers.clear();
    cluster.replica(at).membership().changeMembers(change, answers::add);
  }

  private CommandOutcome.MembersChanged answer() throws Exception {
    cluster.turnUntil(() -> !answers.isEmpty(), "an answer");
    return assertInstanceOf(CommandOutcome.MembersChanged.class, answers.get(0));
  }

  private int addLearner() throws Exception {
    ask(cluster.leader(), new MemberChange.Add(SimulatedMember.info(0, "new").peerUrls(), true));
    int learner = cluster.addMachine(answer().memberId(), "new");
    cluster.start().agree();
    cluster.turns(2_000);
    return learner;
  }

  private ConsensusStatus status(int of) {
    return cluster.replica(of).cluster().status();
  }

  @ParameterizedTest(name = "{0} voters, asked {1} after the leader")
  @CsvSource({"1, 0", "3, 0", "3, 1"})
  void aPromotedLearnerServesClientsWhenThePromotionIsAnswered(int voters, int offset)
      throws Exception {
    form(voters);
    int learner = addLearner();
    int leader = cluster.leader();
    long before = status(leader).appliedIndex();
    cluster.machine(learner).environment.stalledAgent = "balsa-apply";
    ask((leader + offset) % voters, new MemberChange.Promote(cluster.ids.get(learner)));
    cluster.turnUntil(() -> status(leader).appliedIndex() > before, "the promotion");
    cluster.turns(100);
    assertEquals(List.of(), answers);
    cluster.machine(learner).environment.stalledAgent = null;
    var unused = answer();
    assertTrue(status(learner).servesClients());
  }

  @Test
  void aLearnerServesClientsAsSoonAsItHasAppliedItsPromotion() throws Exception {
    form(3);
    int learner = addLearner();
    cluster.stepNanos = 0; // no heartbeat comes to its aid
    for (int i = 0; i < cluster.size(); i++) {
      cluster.machine(i).timeStandsStill = true;
    }
    cluster.machine(learner).environment.stalledAgent = "balsa-apply";
    ask(cluster.leader(), new MemberChange.Promote(cluster.ids.get(learner)));
    cluster.turns(3_000);
    cluster.machine(learner).environment.stalledAgent = null;
    cluster.turns(3_000);
    assertTrue(cluster.replica(learner).cluster().members().stream().noneMatch(m -> m.learner()));
    assertFalse(status(learner).learner());
  }

  @Test
  void aPromotionIsAnsweredAlthoughTheLearnerHangs() throws Exception {
    form(3);
    int learner = addLearner();
    cluster.pause(learner);
    ask(cluster.leader(), new MemberChange.Promote(cluster.ids.get(learner)));
    assertTrue(answer().members().stream().noneMatch(member -> member.learner()));
  }

  @Test
  void theLastVoterLeadsAlthoughTheRemovalReachedTheLogOfTheOtherAsLeader() throws Exception {
    form(2);
    int removed = cluster.leader();
    int last = 1 - removed;
    long before = status(removed).committedIndex();
    cluster.proposeDirectly(removed, new MemberChange.Remove(cluster.ids.get(removed)));
    cluster.turnUntil(() -> status(removed).committedIndex() > before, "the commit");
    cluster.crash(last);
    cluster.crash(removed);
    cluster.boot(last);
    cluster.turnUntil(() -> cluster.leader() == last, "the last voter leads");
  }

  @ParameterizedTest(name = "{0} voters")
  @CsvSource({"2", "3"})
  void aMemberThatMissesTheCommitOfItsOwnRemovalStillAnswersWithSuccess(int voters)
      throws Exception {
    form(voters);
    int leader = cluster.leader();
    int removed = (leader + 1) % voters;
    long id = cluster.ids.get(removed);
    cluster.network.lost =
        message -> message.to() == id && message.commit() > status(removed).committedIndex();
    ask(removed, new MemberChange.Remove(id));
    assertEquals(
        cluster.ids.stream().filter(each -> each != id).collect(Collectors.toSet()),
        answer().members().stream().map(MemberInfo::id).collect(Collectors.toSet()));
  }

  @ParameterizedTest(name = "the leader is removed: {0}, the removed member is asked: {1}")
  @CsvSource({"false, false", "false, true", "true, false", "true, true"})
  void theLastOfTwoVotersLeadsAfterACrashAtTheAnswerToTheRemoval(
      boolean removesLeader, boolean asksRemoved) throws Exception {
    form(2);
    int removed = removesLeader ? cluster.leader() : 1 - cluster.leader();
    int last = 1 - removed;
    ask(asksRemoved ? removed : last, new MemberChange.Remove(cluster.ids.get(removed)));
    var unused = answer();
    cluster.crash(removed);
    cluster.crash(last);
    cluster.boot(last);
    cluster.turnUntil(() -> cluster.leader() == last, "the last voter leads");
  }
}
