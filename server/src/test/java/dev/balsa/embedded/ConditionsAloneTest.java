package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.TxnRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Compare;
import dev.balsa.client.Get;
import dev.balsa.client.Txn;
import dev.balsa.client.recipes.Stm;
import dev.balsa.programs.Eventually;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member that may be stale checks conditions only for a caller who has asked for that. */
@Timeout(120)
class ConditionsAloneTest {

  private static final Duration BRIEFLY = Duration.ofMillis(300);

  private EmbeddedBalsa balsa;
  private EmbeddedMember follower;
  private BalsaClient client;

  @BeforeEach
  void start() {
    balsa = EmbeddedBalsa.builder().members(3).breakable().start();
    EmbeddedMember leader = Eventually.present("a leader", balsa::leader);
    follower = balsa.members().stream().filter(each -> each != leader).findFirst().orElseThrow();
    client =
        BalsaClient.builder()
            .endpoints(follower.name())
            .channels(_ -> follower.channelBuilder())
            .build();
    client.kv().put("a", "1").await();
  }

  @AfterEach
  void stop() {
    client.close();
    balsa.close();
  }

  @Test
  void anIsolatedMemberConfirmsNoConditionToAnyClient() {
    Txn alone = Txn.when(Compare.absent("b"));
    TxnRequest.Builder raw = TxnRequest.newBuilder();
    raw.addCompareBuilder().setKey(ByteString.copyFromUtf8("b")).setVersion(0);
    ManagedChannel channel = follower.channelBuilder().build();
    try {
      var kv = KVGrpc.newBlockingStub(channel);
      assertTrue(kv.txn(raw.build()).getSucceeded());
      balsa.faults().isolate(follower);

      assertThrows(
          StatusRuntimeException.class,
          () -> kv.withDeadlineAfter(BRIEFLY.toMillis(), TimeUnit.MILLISECONDS).txn(raw.build()));
      assertThrows(BalsaException.class, () -> client.kv().commit(alone).await(BRIEFLY));
      assertThrows(BalsaException.class, () -> client.kv().commit(Txn.of(alone)).await(BRIEFLY));
      assertTrue(client.kv().commit(alone.then(Get.key("b").serializable())).await().succeeded());
      assertFalse(
          client
              .kv()
              .commit(Txn.when(Compare.absent("a")).then(Get.key("a").serializable()))
              .await()
              .succeeded());
    } finally {
      channel.shutdownNow();
    }
  }

  @Test
  void anStmThatOnlyReadsOneSnapshotCommitsWithoutAQuorum() {
    String read =
        Stm.with(client)
            .run(
                tx -> {
                  String both = tx.get("a").orElseThrow() + tx.get("b").orElse("-");
                  balsa.faults().isolate(follower);
                  return both;
                });
    assertEquals("1-", read);
  }
}
