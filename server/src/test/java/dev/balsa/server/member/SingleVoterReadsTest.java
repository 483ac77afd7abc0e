package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.EntryType;
import dev.balsa.raft.node.Proposal;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.AutopilotCodec;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.command.AutopilotProto.Change;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The only voter answers reads by itself as soon as it has applied everything that others could
 * have acknowledged while they were voters, but not earlier.
 */
class SingleVoterReadsTest {

  private static final String APPLY = "balsa-apply";
  private static final String LOG = "balsa-wal";

  private SimulatedCluster cluster;
  private int leader;
  private int other;

  /** What other members had applied when the script begins. */
  private long before;

  private final List<CommandOutcome> written = new ArrayList<>();
  private final List<Object> read = new ArrayList<>();

  private void formed(long seed, int size) throws Exception {
    cluster = new SimulatedCluster(seed, size);
    for (int i = 0; i < size; i++) {
      cluster.machine(i).membership = new MemberConfig.Membership(false, 1, false, List.of());
    }
    cluster.start();
    cluster.agree();
    leader = cluster.leader();
    other = 1 - leader;
    before = cluster.replica(leader).cluster().status().committedIndex();
  }

  private void hold(int member, String agent) {
    cluster.machine(member).environment.stalledAgent = agent;
  }

  private void remove(int member) {
    cluster.proposeDirectly(leader, new MemberChange.Remove(cluster.ids.get(member)));
  }

  /**
   * Has the leader commit its own removal, as etcd and older releases do. This release leaves an
   * operator's removal to the other voter, but not an eviction.
   */
  private void evictLeader() {
    LocalWrites writes = (LocalWrites) cluster.replica(leader).writes();
    long requestId = writes.nextRequestId();
    Change eviction =
        Change.newBuilder()
            .setKind(Change.Kind.EVICT)
            .setMember(cluster.ids.get(leader))
            .setRequestId(requestId)
            .build();
    writes.submit(
        new Proposal(requestId, EntryType.CONF_CHANGE_V2, AutopilotCodec.encode(eviction)),
        outcome -> {});
  }

  private void put(int at) {
    cluster.put(at, "k", written::add);
  }

  private void knowsCommitted(int member, long count) throws Exception {
    cluster.turnUntil(
        () -> cluster.replica(member).cluster().status().committedIndex() >= before + count,
        "member " + member + " knows that " + count + " more are committed");
  }

  private void hasApplied(int member, long count) throws Exception {
    cluster.turnUntil(
        () -> cluster.replica(member).cluster().status().appliedIndex() >= before + count,
        "member " + member + " has applied " + count + " more");
  }

  private long acknowledgedRevision() throws Exception {
    cluster.turnUntil(() -> !written.isEmpty(), "an acknowledgement");
    return assertInstanceOf(CommandOutcome.Executed.class, written.get(0)).result().revision();
  }

  /** Reads in every turn, while an agent is held and afterwards. */
  private void readsSee(int member, long revision, String held) throws Exception {
    hold(member, held);
    int asked = 0;
    for (int turn = 0; turn < 600; turn++) {
      if (turn == 300) {
        hold(member, null);
      }
      cluster.replica(member).reads().linearize(new RecordedReplies(read));
      asked++;
      cluster.turn();
    }
    int all = asked;
    cluster.turnUntil(() -> read.size() == all, "answers to all reads");
    assertEquals(List.of(revision), read.stream().distinct().toList());
  }

  /** Checks that the member answers a read at once, without asking another one. */
  private void readsAtOnce(int member) throws Exception {
    cluster.turnUntil(
        () -> {
          int had = read.size();
          cluster.replica(member).reads().linearize(new RecordedReplies(read));
          return read.size() == had + 1;
        },
        "a read without a round");
    assertInstanceOf(Long.class, read.get(read.size() - 1));
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theLeaderReadsWhatTheMemberThatWentHadAcknowledged(long seed) throws Exception {
    formed(seed, 2);
    hold(0, APPLY);
    hold(1, APPLY);
    remove(other);
    knowsCommitted(leader, 1);
    put(other);
    knowsCommitted(leader, 2);
    hold(other, null);
    long revision = acknowledgedRevision();
    hold(leader, null);
    hasApplied(leader, 1); // the removal ends a batch
    readsSee(leader, revision, APPLY);
    readsAtOnce(leader);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theSuccessorReadsWhatTheLeaderThatWentHadAcknowledged(long seed) throws Exception {
    formed(seed, 2);
    hold(0, APPLY);
    hold(1, APPLY);
    evictLeader();
    knowsCommitted(other, 1);
    put(leader);
    knowsCommitted(leader, 2);
    cluster.network.cut(cluster.ids.get(leader), cluster.ids.get(other));
    assertTrue(cluster.replica(other).cluster().status().committedIndex() < before + 2);
    hold(leader, null);
    long revision = acknowledgedRevision();
    cluster.crash(leader);
    hold(other, null);
    hasApplied(other, 1);
    readsSee(other, revision, LOG);
    readsAtOnce(other);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theLeaderReadsWhatAMemberAcknowledgedThatVotesAlready(long seed) throws Exception {
    formed(seed, 1);
    long learner = addLearner();
    cluster.agree();
    hold(leader, APPLY);
    promote(learner);
    cluster.turnUntil(
        () -> !cluster.replica(1).cluster().status().learner(), "it knows that it votes");
    put(1);
    long revision = acknowledgedRevision();
    readsSee(leader, revision, APPLY);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void theLeaderReadsWhatALearnerHasAcknowledged(long seed) throws Exception {
    formed(seed, 1);
    addLearner();
    cluster.agree();
    hold(leader, APPLY);
    put(1);
    long revision = acknowledgedRevision();
    readsSee(leader, revision, APPLY);
  }

  @Test
  void aChangeThatIsRefusedInterruptsItOnly() throws Exception {
    formed(1, 1);
    readsAtOnce(leader);
    List<CommandOutcome> outcomes = new ArrayList<>();
    List<String> inUse = SimulatedMember.info(10, "m0").peerUrls();
    cluster
        .replica(leader)
        .membership()
        .changeMembers(new MemberChange.Add(inUse, false), outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer");
    assertEquals(List.of(new CommandOutcome.Failed(EtcdError.PEER_URL_EXIST)), outcomes);
    readsAtOnce(leader);
  }

  /**
   * Promotes the learner as soon as it is ready, until the entry is committed but not yet
   * announced.
   */
  private void promote(long learner) throws Exception {
    long committed = cluster.replica(leader).cluster().status().committedIndex();
    List<CommandOutcome> refusals = new ArrayList<>();
    List<MemberChange> asked = new ArrayList<>();
    cluster.turnUntil(
        () -> {
          if (refusals.size() == asked.size()) {
            asked.add(new MemberChange.Promote(learner));
            cluster.replica(leader).membership().changeMembers(asked.get(0), refusals::add);
          }
          return cluster.replica(leader).cluster().status().committedIndex() > committed;
        },
        "the promotion");
  }

  private long addLearner() throws Exception {
    List<String> urls = SimulatedMember.info(0, "new0").peerUrls();
    List<CommandOutcome> outcomes = new ArrayList<>();
    cluster
        .replica(leader)
        .membership()
        .changeMembers(new MemberChange.Add(urls, true), outcomes::add);
    cluster.turnUntil(() -> !outcomes.isEmpty(), "an answer");
    long id = assertInstanceOf(CommandOutcome.MembersChanged.class, outcomes.get(0)).memberId();
    cluster.addMachine(id, "new0");
    cluster.start();
    return id;
  }
}
