package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.client.Auth;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.client.Bytes;
import dev.balsa.client.ClientClosedException;
import dev.balsa.client.Get;
import dev.balsa.client.KeyRange;
import dev.balsa.client.Kv;
import dev.balsa.client.NotAllowedException;
import dev.balsa.client.OutcomeUnknownException;
import dev.balsa.client.Put;
import dev.balsa.client.PutResult;
import dev.balsa.client.Reply;
import dev.balsa.client.UnavailableException;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Requests that an embedded member serves on the caller's thread behave like all others. */
@Timeout(120)
class DirectCallsTest {

  /** Notes the thread that received the last response to a read. */
  private static final class ResponseThread implements ClientInterceptor {
    volatile Thread last;

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> listener, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(listener) {
                @Override
                public void onMessage(A message) {
                  if (method == KVGrpc.getRangeMethod()) {
                    last = Thread.currentThread();
                  }
                  super.onMessage(message);
                }
              },
              headers);
        }
      };
    }
  }

  private static String value(Kv kv, Get get) {
    return kv.get(get).await().first().orElseThrow().valueText();
  }

  private static void assertAnsweredAtOnce(Kv kv, Get get) {
    assertEquals("1", value(kv, get));
    for (int i = 0; i < 200; i++) {
      var reply = kv.get(get);
      assertTrue(reply.isDone());
      assertEquals("1", reply.await().first().orElseThrow().valueText());
    }
  }

  private static BalsaClient clientOf(EmbeddedMember member, Duration timeout) {
    return BalsaClient.builder()
        .endpoints(member.name())
        .channels(name -> member.channelBuilder())
        .requestTimeout(timeout)
        .build();
  }

  @Test
  void aSingleMemberAnswersOnTheCallersThreadUnlessThatIsInterrupted() {
    ResponseThread responses = new ResponseThread();
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start();
        BalsaClient client = balsa.clientBuilder().interceptors(responses).build()) {
      client.kv().put("a", "1").await();
      assertAnsweredAtOnce(client.kv(), Get.key("a"));
      assertEquals(Thread.currentThread(), responses.last);
      Thread.currentThread().interrupt();
      var reply = client.kv().get("a");
      assertTrue(Thread.interrupted());
      assertEquals("1", reply.await().orElseThrow().valueText());
      assertFalse(Thread.currentThread().equals(responses.last));
    }
  }

  @Test
  void resultsAreTheSameAsThroughAPort() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().listen().start();
        BalsaClient remote = BalsaClient.connect(balsa.endpoints().get(0))) {
      Kv kv = balsa.client().kv();
      for (String value : List.of("", "x", "y".repeat(1_000))) {
        kv.put("a", value).await();
        kv.put("ab", value, Duration.ofHours(1)).await();
        for (Get get :
            List.of(
                Get.key("a"),
                Get.key("ab"),
                Get.key("absent"),
                Get.key("a").keysOnly(),
                Get.key("a").atRevision(2),
                Get.prefix("a"),
                Get.prefix("a").countOnly(),
                Get.prefix("a").descending(Get.SortBy.KEY).limit(1))) {
          assertEquals(remote.kv().get(get).await(), kv.get(get).await());
        }
      }
    }
  }

  @Test
  void permissionsAuditAndMetricsApply(@TempDir Path directory) throws Exception {
    Path audit = directory.resolve("audit.log");
    String metrics;
    try (EmbeddedBalsa balsa =
        EmbeddedBalsa.builder()
            .listen()
            .flag("bcrypt-cost", "4")
            .flag("balsa-audit-log", audit.toString())
            .flag("balsa-audit-methods", "all")
            .start()) {
      Auth auth = balsa.client().auth();
      auth.addUser("root", "secret").await();
      auth.grantRole("root", "root").await();
      auth.addUser("ada", "secret").await();
      auth.addRole("a").await();
      auth.allow("a", new Auth.Grant(Auth.Access.READ_WRITE, KeyRange.key("a"))).await();
      auth.grantRole("ada", "a").await();
      auth.enable().await();
      try (BalsaClient ada = balsa.clientBuilder().user("ada", "secret").build()) {
        ada.kv().put("a", "1").await();
        assertAnsweredAtOnce(ada.kv(), Get.key("a"));
        assertThrows(NotAllowedException.class, ada.kv().get("b")::await);
        assertThrows(NotAllowedException.class, ada.kv().put("b", "1")::await);
        try (InputStream page =
            URI.create(balsa.endpoints().get(0) + "/metrics").toURL().openStream()) {
          metrics = new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
      }
      assertThrows(NotAllowedException.class, balsa.client().kv().get("a")::await);
    }
    List<String> ada = Files.readAllLines(audit);
    assertEquals(201, count(ada, "\"Range\"", "\"ada\"", "in-process", "\"OK\""));
    assertEquals(1, count(ada, "\"Range\"", "\"ada\"", "PermissionDenied"));
    assertEquals(1, count(ada, "\"Put\"", "\"ada\"", "\"OK\""));
    assertEquals(
        1, count(metrics.lines().toList(), "grpc_server_handled", "\"Range\"", "\"OK\"", "} 201"));
  }

  private static long count(List<String> lines, String... parts) {
    return lines.stream().filter(line -> List.of(parts).stream().allMatch(line::contains)).count();
  }

  private static CompletableFuture<Integer> readAgain(Kv kv, int left) {
    return left == 0
        ? CompletableFuture.completedFuture(0)
        : kv.get("a").thenCompose(found -> readAgain(kv, left - 1));
  }

  @Test
  void loopsOfRequestsKeepTheirOrderAndTheirStack() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.start()) {
      Kv kv = balsa.client().kv();
      kv.get("a").await();
      assertEquals(0, readAgain(kv, 20_000).join());
      List<Reply<PutResult>> puts = new ArrayList<>();
      for (int i = 0; i < 3_000; i++) {
        puts.add(kv.put("a", "" + i));
      }
      List<Long> revisions = puts.stream().map(put -> put.await().revision()).toList();
      assertEquals(revisions.stream().sorted().toList(), revisions);
    }
  }

  @Test
  void aMemberCanBeClosedWhileThreadsReadItsFilesAndAreInterrupted(@TempDir Path directory)
      throws Exception {
    Bytes large = Bytes.of(new byte[100_000]);
    List<FutureTask<BalsaException>> readers = new ArrayList<>();
    List<Thread> threads = new ArrayList<>();
    CountDownLatch reading = new CountDownLatch(300);
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().directory(directory).start()) {
      Kv kv = balsa.client().kv();
      kv.put(Bytes.of("a"), large).await();
      for (int i = 0; i < 3; i++) {
        readers.add(new FutureTask<>(() -> readUntilClosed(kv, large, reading)));
        threads.add(new Thread(readers.get(i)));
        threads.get(i).start();
      }
      for (long left = reading.getCount(); left > 0; left = reading.getCount()) {
        assertEquals(large, kv.get("a").await().orElseThrow().value());
        threads.get((int) left % 3).interrupt();
      }
      balsa.member(0).stop();
    }
    for (FutureTask<BalsaException> reader : readers) {
      assertTrue(reader.get() instanceof ClientClosedException);
    }
  }

  private static BalsaException readUntilClosed(Kv kv, Bytes expected, CountDownLatch reading) {
    while (true) {
      try {
        reading.countDown();
        assertEquals(expected, kv.get("a").await().orElseThrow().value());
      } catch (ClientClosedException closed) {
        return closed;
      } catch (UnavailableException interruptedOrStopped) {
        boolean ignored = Thread.interrupted();
      }
    }
  }

  @Test
  void withoutAQuorumLocalReadsGoOnAndPendingWritesEnd() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).start()) {
      EmbeddedMember member = balsa.member(0);
      BalsaClient closing = clientOf(member, Duration.ofMinutes(1));
      try (BalsaClient client = clientOf(member, Duration.ofMinutes(1))) {
        closing.kv().put(Put.of("a", "1").idempotent()).await();
        assertEquals("1", value(client.kv(), Get.key("a").maxStaleness(Duration.ofHours(1))));
        balsa.member(1).lifecycle().stopWithCluster();
        balsa.member(2).lifecycle().stopWithCluster();
        // Losing the leader later would fail the pending writes.
        Eventually.until(
            "the leader is lost", () -> !member.memberApi().cluster().status().hasLeader());
        assertAnsweredAtOnce(client.kv(), Get.key("a").serializable());
        assertAnsweredAtOnce(client.kv(), Get.key("a").maxStaleness(Duration.ofHours(1)));

        Reply<?> closed = putWithoutFailover(closing);
        Reply<?> stopped = putWithoutFailover(client);
        closing.close();
        assertThrows(ClientClosedException.class, closed::await);
        member.lifecycle().stopWithCluster();
        assertThrows(OutcomeUnknownException.class, stopped::await);
      }
    }
  }

  /** An ordinary write would wait in the client for a member with a leader. */
  private static Reply<?> putWithoutFailover(BalsaClient client) {
    PutRequest put = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    return client
        .raw()
        .writeAt(client.endpoints().get(0), KVGrpc.getPutMethod(), put, Duration.ofMinutes(1));
  }
}
