package dev.balsa.server.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.ServerError;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Lease;
import dev.balsa.client.Locks;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.Reply;
import dev.balsa.client.RetryLaterException;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an acquisition reports, and what it leaves behind, when its requests fail. */
@Timeout(60)
class FailedAcquisitionsTest extends OnEachServer {

  private static final Duration TTL = Duration.ofMinutes(10);
  private static final Status FULL =
      Status.RESOURCE_EXHAUSTED.withDescription(ServerError.NO_SPACE.text());

  private RequestTap tap;
  private BalsaClient mine;

  @BeforeEach
  void connectThroughTheTap() {
    tap = new RequestTap();
    mine =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(MAX_REQUEST)
            .interceptors(tap)
            .build();
  }

  @AfterEach
  void disconnectMine() {
    mine.close();
  }

  @Test
  void anOutageThatOutlastsTheTimeoutDoesNotLookLikeAnotherOwner() {
    Lease lease = client.leases().grant(TTL).await();
    try (BalsaClient cutOff =
        BalsaClient.builder()
            .endpoints(server.endpoints())
            .requestTimeout(Duration.ofMillis(100))
            .interceptors(tap)
            .build()) {
      tap.refuseTransactions(Status.UNAVAILABLE.withDescription("etcdserver: no leader"));
      Locks locks = cutOff.locks();
      Duration timeout = Duration.ofMillis(1);
      List<Reply<? extends Optional<?>>> timed =
          List.of(
              locks.tryAcquire("a", TTL, timeout),
              locks.tryAcquire("b", lease, timeout),
              cutOff.elections().tryCampaign("c", lease, "me", timeout));
      List<Reply<?>> others =
          List.of(locks.tryAcquire("d", lease, TTL), locks.tryAcquire("e", lease));
      timed.forEach(each -> assertThrows(BalsaException.class, each::await));
      for (Reply<?> each : others) {
        assertTrue(each.handle((lock, failure) -> failure != null).join());
      }
    }
  }

  @Test
  void aRefusalIsReportedHoweverShortTheTimeout() {
    tap.replaceTransactionResponses(
        Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"));
    assertThrows(
        NotAllowedException.class, mine.locks().tryAcquire("a", TTL, Duration.ZERO)::await);
    tap.replaceTransactionResponses(FULL);
    assertThrows(
        RetryLaterException.class, mine.locks().tryAcquire("b", TTL, Duration.ZERO)::await);
  }

  @Test
  void attemptsThatAFullStoreExecutesAndRefusesLeaveNeitherKeysNorWatches() {
    Lease lease = mine.leases().grant(TTL).await();
    tap.replaceTransactionResponses(FULL);
    for (int i = 0; i < 10; i++) {
      assertThrows(RetryLaterException.class, mine.locks().acquire("job", lease)::await);
    }
    assertTrue(client.locks().tryAcquire("job", TTL, TIMEOUT).await().isPresent());
    assertEquals(0, tap.keyWatchesCreated());
  }
}
