package dev.balsa.server.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.balsa.api.AlarmType;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.HashKVRequest;
import dev.balsa.api.HashKVResponse;
import dev.balsa.api.LeaseGrantRequest;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.mvcc.HashKv;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Program;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.ApplyRules;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.EtcdRelease;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * A Balsa member that applies the log of a real etcd ends with the etcd's data. {@code
 * -Dinterop.seed=} repeats a failure; to test another release of etcd, put it first on the {@code
 * PATH}.
 */
@Needs(Program.ETCD)
class EtcdLogTest {
  private static final int REQUESTS = Integer.getInteger("interop.log-requests", 1_200);
  private static final int QUOTA_BYTES = 1_000_000;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  private final long seed = Long.getLong("interop.seed", ThreadLocalRandom.current().nextLong());
  private EtcdProcess etcd;
  private WireClient client;

  @BeforeEach
  void start() {
    start("--bcrypt-cost=4");
  }

  private void start(String... flags) {
    List<String> all = new ArrayList<>(List.of(flags));
    all.add("--heartbeat-interval=" + Subjects.HEARTBEAT.toMillis());
    all.add("--election-timeout=" + Subjects.ELECTION_TIMEOUT.toMillis());
    etcd = EtcdProcess.start(all.toArray(String[]::new));
    client = new WireClient(etcd.clientPort());
  }

  @AfterEach
  void stop() {
    client.close();
    etcd.close();
  }

  /** Stops the etcd and compares its data with what its log means here. */
  private EtcdLog replayed(WireClient root) {
    Reply reply = WireClient.await(root.send(HashKVRequest.getDefaultInstance()));
    HashKVResponse theirs = (HashKVResponse) reply.message();
    ApplyRules rules = ApplyRules.ofEtcd(EtcdRelease.of(etcd.version()), 1, 1);
    etcd.kill();
    EtcdLog log = EtcdLog.replay(etcd.data(), rules);
    long asked = theirs.getHeader().getRevision();
    // A lease may have run out between the answer and the end.
    assertTrue(
        log.makers.tailMap(asked, false).values().stream()
            .allMatch(CommandKind.LEASE_REVOKE::equals),
        () -> "-Dinterop.seed=" + seed + " " + log.makers.tailMap(asked, false));
    HashKv ours = log.store.view().hashKv(Math.min(asked, log.store.revision()));
    assertEquals(
        asked
            + " / "
            + Integer.toUnsignedLong(theirs.getHash())
            + " / "
            + theirs.getCompactRevision(),
        Math.min(asked, ours.currentRevision())
            + " / "
            + Integer.toUnsignedLong(ours.hash())
            + " / "
            + ours.compactRevision(),
        "-Dinterop.seed=" + seed);
    return log;
  }

  private void send(Message request) {
    Reply reply = WireClient.await(client.send(request));
    assertTrue(reply.isOk(), reply.toString());
  }

  @Test
  void anonymousRequestsHaveTheSameResultAsInEtcd() {
    RandomLoad load = new RandomLoad(seed, List.of(client));
    load.run(REQUESTS);
    assertTrue(load.refused() > 0);
    try (EtcdLog log = replayed(client)) {
      List<MemberInfo> members = log.cluster.snapshot().members();
      assertEquals(1, members.size());
      assertEquals("default", members.get(0).name());
      assertEquals(List.of("http://127.0.0.1:" + etcd.clientPort()), members.get(0).clientUrls());
      assertNotNull(log.cluster.snapshot().version());
    }
  }

  @Test
  void authenticatedRequestsHaveTheSameResultAsInEtcd() {
    try (EtcdUsers users = EtcdUsers.make(etcd)) {
      RandomLoad load = new RandomLoad(seed, users.clients());
      load.run(REQUESTS);
      assertTrue(load.refused() > REQUESTS / 10, "hardly anybody was refused anything");
      replayed(users.root()).close();
    }
  }

  @Test
  void aTransactionWithARangeWithoutKeysIsAllowedWhereTheEtcdAllowedIt() {
    ByteString first = ByteString.copyFromUtf8("a"); // where the writer's permission begins
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder().setKey(first).setRangeEnd(first)))
            .addSuccess(RequestOp.newBuilder().setRequestPut(PutRequest.newBuilder().setKey(first)))
            .build();
    try (EtcdUsers users = EtcdUsers.make(etcd)) {
      Reply reply = WireClient.await(users.clients().get(1).send(txn));
      assertTrue(reply.isOk(), reply.toString());
      replayed(users.root()).close();
    }
  }

  @Test
  void anAlarmRaisedByTheServerTakesEffectWhenTheLogIsApplied() {
    stop();
    // etcd counts only what it has committed to its file, by default every 100 ms.
    start("--bcrypt-cost=4", "--quota-backend-bytes=" + QUOTA_BYTES, "--backend-batch-limit=1");
    try (EtcdUsers users = EtcdUsers.make(etcd)) {
      PutRequest put =
          PutRequest.newBuilder()
              .setKey(KEY)
              .setValue(ByteString.copyFrom(new byte[QUOTA_BYTES / 10]))
              .build();
      Reply reply = WireClient.await(users.root().send(put));
      for (int i = 0; i < 100 && reply.isOk(); i++) {
        reply = WireClient.await(users.root().send(put));
      }
      assertEquals("etcdserver: mvcc: database space exceeded", reply.text());
      try (EtcdLog log = replayed(users.root())) {
        assertEquals(
            List.of(AlarmType.NOSPACE_VALUE),
            log.cluster.snapshot().alarms().stream().map(Alarm::type).toList());
      }
    }
  }

  @Test
  void aLeaseThatIsTooLongIsRejectedWhenTheLogIsApplied() {
    LeaseGrantRequest grant =
        LeaseGrantRequest.newBuilder().setID(7).setTTL(ApplyRules.MAX_LEASE_SECONDS + 1).build();
    assertFalse(WireClient.await(client.send(grant)).isOk());
    PutRequest put = PutRequest.newBuilder().setKey(KEY).setLease(7).build();
    assertFalse(WireClient.await(client.send(put)).isOk());
    IntStream.range(0, 5).forEach(i -> send(PutRequest.newBuilder().setKey(KEY).build()));
    send(CompactionRequest.newBuilder().setRevision(3).setPhysical(true).build());
    try (EtcdLog log = replayed(client)) {
      assertTrue(log.store.leases().all().isEmpty());
    }
  }

  @Test
  @Needs(Program.ETCDCTL)
  void theSecondLearnerIsRejectedWhenTheLogIsApplied() {
    Etcdctl etcdctl = new Etcdctl(etcd.endpoint());
    Etcdctl.Output first = etcdctl.run(addLearner("first", 18998));
    assertEquals(0, first.exit(), first.err());
    Etcdctl.Output second = etcdctl.run(addLearner("second", 18999));
    assertTrue(second.err().contains("too many learner members in cluster"), second.err());
    try (EtcdLog log = replayed(client)) {
      assertEquals(
          1, log.cluster.snapshot().members().stream().filter(MemberInfo::learner).count());
    }
  }

  private static String[] addLearner(String name, int port) {
    return new String[] {
      "member", "add", name, "--learner", "--peer-urls=http://127.0.0.1:" + port
    };
  }
}
