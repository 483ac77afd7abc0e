package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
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
  private static final JoinConfig CONFIG =
      new JoinConfig(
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
          3 * SECOND,
          JoinSecret.NONE,
          false,
          false,
          Path.of("/data"),
          Path.of("/data/member/wal"));

  private final ManualEnvironment environment = new ManualEnvironment(new MemoryDisk(), 1);
  private final Peers peers = new Peers();

  /** The timeout of each request for admission, and when it was made. */
  private final List<Long> admissionMillis = new ArrayList<>();

  private final List<Long> admissionNanos = new ArrayList<>();

  private void joinUntilAdmissions(int count) throws Exception {
    try (Joiner joiner = Joiner.start(CONFIG, environment, peers, Backups.NONE, JoinRules.SAFE)) {
      while (admissionMillis.size() < count) {
        assertTrue(peers.nowNanos < 600 * SECOND, joiner::waitingFor);
        peers.pass();
      }
    }
  }

  @Test
  void aDeadAddressHoldsUpTheFirstSurveyForTwoSecondsAndLaterOnesForOne() throws Exception {
    peers.urls = List.of(ALIVE, "http://dead:2380");
    peers.answersAdmissions = true;
    joinUntilAdmissions(6);
    assertEquals(2, admissionNanos.get(0) / SECOND);
    for (int i = 1; i < admissionNanos.size(); i++) {
      long tookNanos = admissionNanos.get(i) - admissionNanos.get(i - 1);
      assertTrue(tookNanos < 5 * SECOND / 2, tookNanos + " ns for a survey and its pause");
    }
  }

  @Test
  void anUnansweredAdmissionIsRepeatedAfterThreeSecondsAndThenEverLater() throws Exception {
    joinUntilAdmissions(7);
    assertEquals(
        List.of(3_000L, 6_000L, 12_000L, 24_000L, 48_000L, 72_000L, 72_000L), admissionMillis);
    assertEquals(3, (admissionNanos.get(1) - admissionNanos.get(0)) / SECOND);
  }

  @Test
  void aMemberThatAlwaysAnswersAfterFiveSecondsIsFoundAndGetsLongerForTheAdmission()
      throws Exception {
    peers.delayNanos = 5 * SECOND;
    joinUntilAdmissions(1);
    assertEquals(List.of(9_000L), admissionMillis);
  }

  /** One running member that admits no one yet; all other addresses are silent. */
  private final class Peers implements JoinNetwork {
    private record Due(long nanos, Runnable action) {}

    private final List<Due> due = new ArrayList<>();
    List<String> urls = List.of(ALIVE);
    long delayNanos;
    boolean answersAdmissions;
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
        admissionMillis.add(timeoutMillis);
        admissionNanos.add(nowNanos);
      }
      long timeoutNanos = timeoutMillis * SECOND / 1_000;
      due.add(
          url.equals(ALIVE) && delayNanos < timeoutNanos && (answersAdmissions || !admits)
              ? new Due(nowNanos + delayNanos, () -> onReply.accept(reply()))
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

  private static byte[] reply() {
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
    Reply reply = Reply.newBuilder().setFrom(report).setVerdict(Reply.Verdict.TRY_AGAIN).build();
    return Envelope.newBuilder().setBody(reply.toByteString()).build().toByteArray();
  }
}
