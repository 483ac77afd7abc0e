package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.balsa.server.cluster.join.JoinProto.Envelope;
import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.cluster.join.JoinProto.Request;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.wal.disk.MemoryDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** How long a member with the election timeout of an embedded one waits for the others. */
class SurveyTest {

  private static final long SECOND = 1_000_000_000L;
  private static final String ALIVE = "http://m2:2380";
  private static final JoinConfig CONFIG = config(3 * SECOND);

  private static JoinConfig config(long electionNanos) {
    return new JoinConfig(
        "cluster",
        "m1",
        List.of("http://m1:2380"),
        "",
        3,
        false,
        0,
        true,
        false,
        10 * SECOND,
        electionNanos,
        JoinSecret.NONE,
        false,
        false,
        false,
        Path.of("/data"),
        Path.of("/data/member/wal"));
  }

  private final ManualEnvironment environment = new ManualEnvironment(new MemoryDisk(), 1);
  private final Peers peers = new Peers();

  /** When each request for admission was made. */
  private final List<Long> admissionNanos = new ArrayList<>();

  private void joinUntilAdmissions(int count) throws Exception {
    try (Joiner joiner = Joiner.start(CONFIG, environment, peers, Backups.NONE, JoinRules.SAFE)) {
      while (admissionNanos.size() < count) {
        assertTrue(peers.nowNanos < 600 * SECOND, joiner::waitingFor);
        peers.pass();
      }
    }
  }

  @Test
  void aDeadAddressHoldsUpTheFirstSurveyForTwoSecondsAndLaterOnesForOne() throws Exception {
    peers.urls = List.of(ALIVE, "http://dead:2380");
    peers.verdict = Reply.Verdict.TRY_AGAIN;
    joinUntilAdmissions(6);
    assertEquals(2, admissionNanos.get(0) / SECOND);
    for (int i = 1; i < admissionNanos.size(); i++) {
      long tookNanos = admissionNanos.get(i) - admissionNanos.get(i - 1);
      assertTrue(tookNanos < 5 * SECOND / 2, tookNanos + " ns for a survey and its pause");
    }
  }

  @Test
  void anUnansweredAdmissionIsRepeatedAfterThreeSecondsAndThenEverLater() throws Exception {
    joinUntilAdmissions(6);
    List<Long> pauses = new ArrayList<>();
    for (int i = 1; i < admissionNanos.size(); i++) {
      pauses.add((admissionNanos.get(i) - admissionNanos.get(i - 1)) / SECOND);
    }
    assertEquals(List.of(3L, 6L, 12L, 24L, 24L), pauses);
  }

  @Test
  void aMemberThatAlwaysAnswersAfterFiveSecondsIsFoundAndItsFirstAdmissionCounts()
      throws Exception {
    peers.delayNanos = 5 * SECOND;
    peers.verdict = Reply.Verdict.ADMITTED;
    try (Joiner joiner = Joiner.start(CONFIG, environment, peers, Backups.NONE, JoinRules.SAFE)) {
      while (!joiner.outcome().isDone()) {
        assertTrue(peers.nowNanos < 600 * SECOND, joiner::waitingFor);
        peers.pass();
      }
      assertFalse(joiner.outcome().isCompletedExceptionally());
    }
    assertEquals(5, (peers.nowNanos - admissionNanos.get(0)) / SECOND);
  }

  @Test
  void withTheElectionTimeoutOfAServerAMemberJoinsOverRoundTripsOfMoreThanASecond()
      throws Exception {
    peers.delayNanos = 6 * 13 * SECOND / 10;
    peers.verdict = Reply.Verdict.ADMITTED;
    try (Joiner joiner =
        Joiner.start(config(SECOND), environment, peers, Backups.NONE, JoinRules.SAFE)) {
      while (!joiner.outcome().isDone()) {
        assertTrue(peers.nowNanos < 30 * SECOND, joiner::waitingFor);
        peers.pass();
      }
      assertFalse(joiner.outcome().isCompletedExceptionally());
    }
  }

  /** One running member; all other addresses are silent. */
  private final class Peers implements JoinNetwork {
    private record Due(long nanos, Runnable action) {}

    private final List<Due> due = new ArrayList<>();
    List<String> urls = List.of(ALIVE);
    long delayNanos;

    /** Null if it does not answer requests for admission. */
    Reply.Verdict verdict;

    long nowNanos;

    void pass() throws Exception {
      nowNanos += SECOND / 50;
      environment.advance(SECOND / 50);
      List<Due> now = due.stream().filter(each -> each.nanos() <= nowNanos).toList();
      due.removeAll(now);
      now.forEach(each -> each.action().run());
      environment.step();
    }

    @Override
    public void resolve(Consumer<Resolution> whenDone) {
      whenDone.accept(new Resolution(urls, List.of()));
    }

    @Override
    public void call(
        String url,
        byte[] request,
        long timeoutMillis,
        Consumer<byte[]> onReply,
        Consumer<String> onFailure) {
      boolean admits = asksForAdmission(request);
      if (admits) {
        admissionNanos.add(nowNanos);
      }
      long timeoutNanos = timeoutMillis * SECOND / 1_000;
      due.add(
          url.equals(ALIVE) && delayNanos < timeoutNanos && (verdict != null || !admits)
              ? new Due(
                  nowNanos + delayNanos,
                  () -> onReply.accept(reply(admits ? verdict : Reply.Verdict.NONE)))
              : new Due(nowNanos + timeoutNanos, () -> onFailure.accept("timed out")));
    }
  }

  private static boolean asksForAdmission(byte[] request) {
    try {
      return Request.parseFrom(Envelope.parseFrom(request).getBody()).getAdmit() != 0;
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private static byte[] reply(Reply.Verdict verdict) {
    Peer self = Peer.newBuilder().setId(2).setName("m2").addUrls(ALIVE).setVoter(true).build();
    Report.Builder report =
        Report.newBuilder()
            .setClusterName("cluster")
            .setClusterId(1)
            .setProcess(2)
            .setVoters(3)
            .setSelf(self)
            .addMembers(self)
            .setHasData(true)
            .setHasLeader(true);
    Reply reply = Reply.newBuilder().setFrom(report).setVerdict(verdict).build();
    return Envelope.newBuilder().setBody(reply.toByteString()).build().toByteArray();
  }
}
