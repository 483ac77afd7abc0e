package dev.balsa.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.raft.ConfChangeType;
import dev.balsa.raft.Members;
import dev.balsa.raft.RaftConfig;
import dev.balsa.raft.RaftStatus;
import dev.balsa.raft.SnapshotMetadata;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A replicated counter on real threads, with nothing but the public API. */
@Timeout(120)
class CounterTest {

  private static final byte[] ONE = {1};

  private final CounterCluster cluster = new CounterCluster();

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void foundThree() throws IOException {
    for (long id = 1; id <= 3; id++) {
      cluster.found(id, Members.ofVoters(1L, 2L, 3L));
    }
  }

  private void countTo(long from, long to, long member) throws Exception {
    for (long value = from + 1; value <= to; value++) {
      assertEquals(value, cluster.node(member).propose(ONE).get());
    }
  }

  @Test
  void aReadOnAnyMemberSeesEveryAcknowledgedCommand() throws Exception {
    foundThree();
    for (long value = 1; value <= 30; value++) {
      assertEquals(value, cluster.node(1 + value % 3).propose(ONE).get());
      assertEquals(value, cluster.node(1 + (value + 1) % 3).read().get());
    }
  }

  @Test
  void aNewMemberStartsFromASnapshotAndReplacesAnOldOne() throws Exception {
    foundThree();
    countTo(0, 25, 1);
    cluster.join(4);
    cluster.node(1).changeMembers(ConfChangeType.ADD_NODE, 4).get();
    assertEquals(25, cluster.node(4).read().get());
    cluster.node(4).changeMembers(ConfChangeType.REMOVE_NODE, 1).get();
    assertEquals(
        Members.ofVoters(2L, 3L, 4L), cluster.counters.get(4L).snapshot().mark().members());
    cluster.stop(1);
    countTo(25, 30, 4);
    assertEquals(30, cluster.restart(4).read().get());
  }

  @Test
  void aCommandForAStoppedLeaderWaitsForTheNextOneHoweverLongTheElectionTakes() throws Exception {
    foundThree();
    long leader = awaitStatus(1, status -> status.leaderId() != 0).leaderId();
    long follower = leader % 3 + 1;
    long third = follower % 3 + 1;
    countTo(0, 1, follower);
    cluster.stop(third);
    cluster.stop(leader);
    var waiting = cluster.node(follower).propose(ONE);
    awaitStatus(follower, status -> status.leaderId() == 0);
    cluster.restart(third);
    assertEquals(2, waiting.get());
  }

  private RaftStatus awaitStatus(long member, Predicate<RaftStatus> condition) throws Exception {
    CompletableFuture<RaftStatus> reached = new CompletableFuture<>();
    cluster.node(member).awaitRaftStatus(condition, reached::complete);
    RaftStatus status = reached.get();
    assertTrue(condition.test(status), () -> "the wait timed out at " + status);
    return status;
  }

  @Test
  void theCountSurvivesARestartOfAllMembers() throws Exception {
    foundThree();
    countTo(0, 25, 2);
    cluster.close();
    for (long id = 1; id <= 3; id++) {
      cluster.restart(id);
    }
    assertEquals(25, cluster.node(3).read().get());
    countTo(25, 26, 1);
  }

  @Test
  void aSingleMemberCannotBeRemovedAndGrowsIntoACluster() throws Exception {
    RaftNode<Long, Long> first = cluster.found(1, Members.ofVoters(1L));
    countTo(0, 3, 1);
    first.changeMembers(ConfChangeType.REMOVE_NODE, 1).get();
    countTo(3, 4, 1);
    cluster.join(2);
    first.changeMembers(ConfChangeType.ADD_LEARNER_NODE, 2).get();
    countTo(4, 5, 1);
    first.changeMembers(ConfChangeType.ADD_NODE, 2).get();
    countTo(5, 6, 1);
    assertEquals(6, cluster.node(2).read().get());
  }

  @Test
  void aClosedNodeFailsItsRequests() throws Exception {
    RaftNode<Long, Long> node = cluster.found(1, Members.ofVoters(1L, 2L, 3L));
    var waiting = node.propose(ONE);
    node.close();
    for (var request : List.of(waiting, node.propose(ONE), node.read())) {
      Throwable cause = assertThrows(ExecutionException.class, request::get).getCause();
      assertEquals(
          Failure.STOPPED, assertInstanceOf(RequestFailedException.class, cause).failure());
    }
  }

  @Test
  void refusesALogThatDoesNotBelongToTheMemberAndItsState() throws Exception {
    cluster.found(1, Members.ofVoters(1L)).close();
    SnapshotMetadata ahead = new SnapshotMetadata(50, 2, Members.ofVoters(1L));
    assertRefused(2, "/1", ahead, "belongs to member 1");
    assertRefused(1, "/1", ahead, "the log reaches from 1");
    assertRefused(1, "/empty", ahead, "is missing");
  }

  private void assertRefused(long id, String directory, SnapshotMetadata position, String reason) {
    var builder = RaftNode.builder(RaftConfig.of(id), cluster.counters.get(1L));
    IOException refusal =
        assertThrows(
            IOException.class,
            () -> builder.open(cluster.disk, Path.of(directory), index -> position));
    assertTrue(refusal.getMessage().contains(reason), refusal::getMessage);
  }

  @Test
  void thePackageDocumentationShowsThisCounter() throws IOException {
    String source = Files.readString(Path.of("src/test/java/dev/balsa/raft/node/Counter.java"));
    String page = Files.readString(Path.of("src/main/java/dev/balsa/raft/node/package-info.java"));
    String code = source.substring(source.indexOf("final class")).replace("@Override", "");
    assertTrue(page.replaceAll("[\\s*]", "").contains(code.replaceAll("\\s", "")));
  }
}
