package dev.balsa.server.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.raft.node.RequestSource;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.pages.HttpQuery;
import dev.balsa.server.api.pages.HttpRequestIn;
import dev.balsa.server.member.leases.LeaseReply;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.metrics.Metrics;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import io.grpc.netty.shaded.io.netty.handler.codec.http.DefaultHttpHeaders;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Members whose clients have so many requests in progress that further ones are refused. What keeps
 * the cluster together does not wait for them.
 */
class BusyMembersTest {

  private static final long LEASE = 77;
  private static final int MAX_READS = 65_536;
  private static final int WRITES = 5_000;

  private final List<String> answers = new ArrayList<>();
  private final RequestSource busy = new RequestSource("busy", "busy");
  private SimulatedCluster cluster;
  private int leader;
  private long term;
  private int refusedReads;
  private int written;

  @BeforeEach
  void makeAllMembersBusy() throws Exception {
    cluster = SimulatedCluster.formed(11, 3);
    leader = cluster.leader();
    byte[] grant = LeaseGrantRequest.newBuilder().setID(LEASE).setTTL(600).build().toByteArray();
    cluster
        .replica(leader)
        .writes()
        .propose(CommandKind.LEASE_GRANT, grant, outcome -> answers.add("granted"));
    cluster.turnUntil(() -> !answers.isEmpty() && cluster.isEven(), "a lease");
    answers.clear();
    term = cluster.replica(leader).cluster().status().term();
    for (int i = 0; i < cluster.size(); i++) {
      MemberApi replica = cluster.replica(i);
      for (int read = 0; read <= MAX_READS; read++) {
        replica.reads().linearize(ReadReply.of(view -> {}, error -> refusedReads++));
      }
      for (int put = 0; put < WRITES; put++) {
        byte[] body = SimulatedMember.put("busy" + put, "v".repeat(400)).toByteArray();
        replica.writes().propose(CommandKind.PUT, body, new BusyReply());
      }
    }
    assertTrue(refusedReads >= cluster.size(), "every member has as many reads as it takes");
  }

  private final class BusyReply implements CommandReply {
    @Override
    public void done(CommandOutcome outcome) {
      written++;
    }

    @Override
    public RequestSource source() {
      return busy;
    }
  }

  /** No member lost its leader over the load. */
  private void finishWithoutElection() throws Exception {
    cluster.turnUntil(() -> written == cluster.size() * WRITES && cluster.isEven(), "all answers");
    assertEquals(leader, cluster.leader());
    assertEquals(term, cluster.replica(leader).cluster().status().term());
  }

  @Test
  void stayHealthy() throws Exception {
    for (int i = 0; i < cluster.size(); i++) {
      HttpPages pages = new HttpPages(cluster.replica(i), ApiSettings.DEFAULT, new Metrics());
      for (String path : List.of("/health", "/readyz")) {
        pages.serve(
            new HttpRequestIn(
                HttpQuery.of("GET", path, ""),
                new DefaultHttpHeaders(),
                "",
                true,
                false,
                false,
                ""),
            answer -> answers.add(path + " " + answer.status()));
      }
    }
    cluster.turnUntil(() -> answers.size() == 2 * cluster.size(), "health checks");
    assertEquals(3, answers.stream().filter("/health 200"::equals).count(), answers::toString);
    assertEquals(3, answers.stream().filter("/readyz 200"::equals).count(), answers::toString);
    finishWithoutElection();
  }

  @Test
  void renewLeasesBeforeTheyServeTheirQueues() throws Exception {
    for (int i = 0; i < cluster.size(); i++) {
      cluster.replica(i).leases().keepAlive(LEASE, new RenewalReply());
    }
    cluster.turnUntil(() -> answers.size() == cluster.size(), "renewals");
    assertEquals(List.of("600 s", "600 s", "600 s"), answers);
    assertTrue(written < cluster.size() * WRITES / 2, () -> written + " writes were served before");
    finishWithoutElection();
  }

  private final class RenewalReply implements LeaseReply {
    @Override
    public void lease(long revision, long ttlSeconds, long grantedTtlSeconds, List<byte[]> keys) {
      answers.add(ttlSeconds + " s");
    }

    @Override
    public void failed(EtcdError error) {
      answers.add(error.text());
    }
  }
}
