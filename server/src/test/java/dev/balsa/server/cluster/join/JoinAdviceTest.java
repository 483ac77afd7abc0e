package dev.balsa.server.cluster.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.server.cluster.join.JoinProto.Envelope;
import dev.balsa.server.cluster.join.JoinProto.Peer;
import dev.balsa.server.cluster.join.JoinProto.Reply;
import dev.balsa.server.cluster.join.JoinProto.Report;
import dev.balsa.server.platform.env.ManualEnvironment;
import dev.balsa.wal.disk.MemoryDisk;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an empty member advises while the only member with data has no leader. */
class JoinAdviceTest {

  private static final String OTHER = "http://m2:2380";

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "it restores a backup, 0, 0, false",
    "it is the only voter, 7, 1, false",
    "it is one of three voters, 7, 3, true"
  })
  void forceIsAdvisedOnlyIfTheMembersThatAnswerCannotElectALeader(
      String what, long clusterId, int voters, boolean advised) throws Exception {
    Report.Builder report =
        Report.newBuilder()
            .setClusterName(JoinFuzzTest.CONFIG.clusterName())
            .setProcess(2)
            .setSelf(peer(2))
            .setHasData(true)
            .setClusterId(clusterId);
    for (int id = 2; id < 2 + voters; id++) {
      report.addMembers(peer(id).setVoter(true));
    }
    ManualEnvironment environment = new ManualEnvironment(new MemoryDisk(), 1);
    try (Joiner joiner =
        Joiner.start(
            JoinFuzzTest.CONFIG,
            environment,
            new OneAnswer(report.build()),
            Backups.NONE,
            JoinRules.SAFE)) {
      for (int turn = 0; turn < 20; turn++) {
        environment.step();
        environment.advance(25_000_000);
      }
      assertTrue(joiner.waitingFor().contains("members with data"), joiner.waitingFor());
      assertEquals(advised, joiner.waitingFor().contains("--force-new-cluster"), what);
    }
  }

  private static Peer.Builder peer(int id) {
    return Peer.newBuilder().setId(id).setName("m" + id).addUrls("http://m" + id + ":2380");
  }

  private record OneAnswer(Report report) implements JoinNetwork {
    @Override
    public void resolve(Consumer<Resolution> whenDone) {
      whenDone.accept(new Resolution(List.of(OTHER), List.of()));
    }

    @Override
    public void call(
        String url,
        byte[] request,
        long timeoutMillis,
        Consumer<byte[]> onReply,
        Consumer<String> onFailure) {
      if (url.equals(OTHER)) {
        Reply reply = Reply.newBuilder().setFrom(report).build();
        onReply.accept(Envelope.newBuilder().setBody(reply.toByteString()).build().toByteArray());
      } else {
        onFailure.accept("connection refused");
      }
    }
  }
}
