package dev.balsa.embedded;

import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.PutResponse;
import dev.balsa.server.api.calls.Accounts;
import io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** More writes at once from the member's own JVM than it has room for. They wait, in order. */
@Timeout(120)
class InProcessBurstsTest {
  private static final int WRITES = 60;
  private static final String LARGE = "v".repeat(500_000);
  private static final PutRequest LARGE_PUT = putOf("a", LARGE).build();

  @AutoClose
  private final EmbeddedBalsa balsa =
      EmbeddedBalsa.builder()
          .flag("balsa-memory-budget-bytes", String.valueOf(32 << 20))
          .flag("balsa-heap-share-bytes", String.valueOf(1 << 20))
          .start();

  private final ManagedChannel channel = balsa.member(0).channelBuilder().build();

  /** Calls that are started before a channel has connected can overtake each other. */
  @BeforeEach
  void connect() {
    assertEquals(0, KVGrpc.newBlockingStub(channel).range(rangeOf("a").build()).getCount());
  }

  @AfterEach
  void nothingIsLeftInTheAccount() {
    channel.shutdownNow();
    Accounts.assertEmpties(balsa.member(0).serving().orElseThrow().memory());
  }

  @Test
  void smallPutsOfAStubDoNotOvertakeLargeOnes() throws Exception {
    List<Future<PutResponse>> puts = burst();
    for (int i = 0; i < WRITES; i++) {
      assertEquals(i + 2, puts.get(i).get().getHeader().getRevision());
    }
  }

  @Test
  void putsOfTheEmbeddedClientKeepTheirOrder() {
    long first = balsa.client().kv().put("a", "").await().revision() + 1;
    var puts =
        IntStream.range(0, WRITES)
            .mapToObj(i -> balsa.client().kv().put("a", i % 2 == 0 ? LARGE : "small"))
            .toList();
    for (int i = 0; i < WRITES; i++) {
      assertEquals(first + i, puts.get(i).await().revision());
    }
  }

  @Test
  void cancelledPutsGiveUpTheirTurns() throws Exception {
    burst().forEach(put -> put.cancel(true));
    assertFalse(KVGrpc.newFutureStub(channel).put(LARGE_PUT).get().hasPrevKv());
  }

  private List<Future<PutResponse>> burst() {
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(channel);
    return IntStream.range(0, WRITES)
        .<Future<PutResponse>>mapToObj(
            i -> kv.put(i % 2 == 0 ? LARGE_PUT : putOf("a", "small").build()))
        .toList();
  }
}
