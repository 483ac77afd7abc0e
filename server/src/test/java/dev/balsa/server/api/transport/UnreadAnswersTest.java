package dev.balsa.server.api.transport;

import static dev.balsa.server.api.services.Calls.bytes;
import static dev.balsa.server.api.services.Calls.putOf;
import static dev.balsa.server.api.services.Calls.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.DeleteRangeResponse;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.api.RangeRequest;
import dev.balsa.api.RangeResponse;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.programs.Eventually;
import dev.balsa.server.api.calls.Accounts;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.calls.CallObservers;
import dev.balsa.server.api.calls.MemoryAccount;
import dev.balsa.server.api.calls.UnreadResponseLimit;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.services.DirectReplica;
import dev.balsa.server.platform.env.SystemEnvironment;
import dev.balsa.server.platform.memory.MemoryPlan;
import dev.balsa.server.platform.metrics.Metrics;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that read their responses late or never. */
class UnreadAnswersTest {

  private static final long LIMIT_BYTES = 17 << 20; // eight responses, and eight more
  private static final int VALUE_BYTES = 1 << 20;

  private final DirectReplica replica = new DirectReplica();
  private MemoryAccount memory = Accounts.forUnread(LIMIT_BYTES);
  private UnreadResponseLimit.Total unread;
  private int windowBytes = 65_535;
  private ClientPort port;
  private ManagedChannel reader;
  private ManagedChannel sleeper;

  @BeforeEach
  void start() throws IOException {
    unread = memory.unread();
    Metrics metrics = new Metrics();
    port =
        ClientPort.open(
            ListenSettings.on(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)),
            new ApiServices(
                replica.api(),
                ApiSettings.DEFAULT,
                metrics,
                SystemEnvironment.SYSTEM_CLOCK,
                CallObservers.NONE,
                memory),
            new HttpPages(replica.api(), ApiSettings.DEFAULT, metrics),
            Optional.empty());
    reader = channel();
    sleeper = channel();
    KVGrpc.newBlockingStub(reader).put(put(false));
    // Calls that are started before a channel has connected can overtake each other.
    KVGrpc.newBlockingStub(sleeper).range(rangeOf("none").build());
  }

  private ManagedChannel channel() {
    return NettyChannelBuilder.forAddress(port.addresses().get(0))
        .usePlaintext()
        .maxInboundMessageSize(Integer.MAX_VALUE)
        .flowControlWindow(windowBytes) // and no more, however fast the connection
        .build();
  }

  @AfterEach
  void stop() {
    closePort();
    replica.close();
    Accounts.assertEmpties(memory);
  }

  private void closePort() {
    sleeper.shutdownNow();
    reader.shutdownNow();
    port.close();
  }

  private static PutRequest put(boolean prevKv) {
    return putOf("a", "x".repeat(VALUE_BYTES)).setPrevKv(prevKv).build();
  }

  private static RangeRequest get() {
    return rangeOf("a").setSerializable(true).build();
  }

  /**
   * Starts a call without reading its response; a status that arrives nevertheless goes to {@code
   * ends}.
   */
  private <Q, A> ClientCall<Q, A> request(
      MethodDescriptor<Q, A> method, Q request, BlockingQueue<Status> ends) {
    ClientCall<Q, A> call = sleeper.newCall(method, CallOptions.DEFAULT);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onClose(Status status, Metadata trailers) {
            ends.add(status);
          }
        },
        new Metadata());
    call.sendMessage(request);
    call.halfClose();
    return call;
  }

  private void putLargeValues(int count) {
    for (int i = 0; i < count; i++) {
      KVGrpc.newBlockingStub(reader).put(putOf("list/" + i, "x".repeat(VALUE_BYTES)).build());
    }
  }

  private static RangeRequest list() {
    return rangeOf("list/").setRangeEnd(bytes("list0")).build();
  }

  private static List<Status> take(int count, BlockingQueue<Status> ends) throws Exception {
    List<Status> taken = new ArrayList<>();
    while (taken.size() < count) {
      Status end = ends.poll(60, TimeUnit.SECONDS);
      assertNotNull(end, () -> "only " + taken);
      taken.add(end);
    }
    return taken;
  }

  @Test
  void readsWaitUntilTheirClientHasReadAndOtherClientsAreServed() throws Exception {
    BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
    List<ClientCall<RangeRequest, RangeResponse>> calls = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      calls.add(request(KVGrpc.getRangeMethod(), get(), ends));
    }
    // Half of the limit is this connection's.
    Eventually.value("eight unread values", unread::bytes, seen -> seen > 8 * VALUE_BYTES);
    KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(reader);
    kv.put(putOf("b", "").build());
    assertEquals(1, kv.range(get()).getCount(), "a response of 1 MiB, too");
    Eventually.value("half the limit", unread::bytes, seen -> seen <= LIMIT_BYTES / 2);

    calls.forEach(call -> call.request(2));
    take(40, ends).forEach(end -> assertTrue(end.isOk(), end.toString()));
    Eventually.value("nothing unread", unread::bytes, seen -> seen == 0);
  }

  @Test
  void aSlowListGivesBackTheRoomOfItsStartSoThatOtherListsGoOn() throws Exception {
    closePort();
    memory = new MemoryAccount(MemoryPlan.ofServer(128 << 20), 200 << 20); // starts of 4 MiB
    windowBytes = 7 << 20;
    start();
    putLargeValues(12);
    ClientCall<?, ?> slow = request(KVGrpc.getRangeMethod(), list(), new LinkedBlockingQueue<>());
    Eventually.value("an unread list", unread::bytes, seen -> seen > 0);

    assertEquals(12, KVGrpc.newBlockingStub(sleeper).range(list()).getKvsCount());
    Eventually.value("the room of a few pieces", unread::bytes, seen -> seen < 3 * VALUE_BYTES);
    assertTrue(unread.bytes() > 0, "the slow list was given up");
    slow.cancel("no longer needed", null);
    Eventually.value("nothing unread", unread::bytes, seen -> seen == 0);
  }

  @Test
  void aClientThatReadsGetsListsAndADeleteThatEachExceedItsLimit() throws Exception {
    putLargeValues(10);
    KVGrpc.KVFutureStub kv = KVGrpc.newFutureStub(reader);
    RangeRequest list = list().toBuilder().setRevision(replica.view().revision()).build();
    List<Future<RangeResponse>> lists = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      lists.add(kv.range(list));
    }
    Future<DeleteRangeResponse> delete =
        kv.deleteRange(
            DeleteRangeRequest.newBuilder()
                .setKey(list.getKey())
                .setRangeEnd(list.getRangeEnd())
                .setPrevKv(true)
                .build());
    assertEquals(10, delete.get(60, TimeUnit.SECONDS).getPrevKvsCount());
    for (Future<RangeResponse> each : lists) {
      assertEquals(10, each.get(60, TimeUnit.SECONDS).getKvsCount());
    }
  }

  @Test
  void writesOfAClientThatReadsLateAreAllAnswered() throws Exception {
    BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
    List<ClientCall<?, ?>> calls = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      calls.add(
          request(
              KVGrpc.getPutMethod(),
              putOf("a", "").setIgnoreValue(true).setPrevKv(true).build(),
              ends));
    }
    Eventually.value("eight unread values", unread::bytes, seen -> seen > 8 * VALUE_BYTES);
    calls.forEach(call -> call.request(2));
    take(20, ends).forEach(end -> assertTrue(end.isOk(), end.toString()));
  }

  @Test
  void writesOfAClientThatNeverReadsWaitAndAreNotApplied() throws Exception {
    putLargeValues(10);
    BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
    request(KVGrpc.getRangeMethod(), list(), ends);
    Eventually.value("ten unread values", unread::bytes, seen -> seen > 10 * VALUE_BYTES);
    long revision = replica.view().revision();
    for (int i = 0; i < 20; i++) {
      request(KVGrpc.getPutMethod(), put(true), ends);
    }
    Eventually.value("20 waiting calls", unread::waitingCalls, seen -> seen == 20);
    assertEquals(List.of(), List.copyOf(ends));
    assertEquals(revision, replica.view().revision());
    KVGrpc.newBlockingStub(reader).put(putOf("b", "").build());
    sleeper.shutdownNow();
    Eventually.until(
        "nothing unread or waiting", () -> unread.bytes() == 0 && unread.waitingCalls() == 0);
  }

  @Test
  @Tag("extended")
  void responsesOfAppliedWritesWaitBeyondTwiceTheLimitWithoutTakingMemory() throws Exception {
    putLargeValues(10);
    TxnRequest txn =
        TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(putOf("b", "")))
            .addSuccess(RequestOp.newBuilder().setRequestRange(list()))
            .build();
    BlockingQueue<Status> ends = new LinkedBlockingQueue<>();
    List<ClientCall<?, ?>> calls = new ArrayList<>();
    replica.paused(
        () -> {
          for (int i = 0; i < 30; i++) {
            calls.add(request(KVGrpc.getTxnMethod(), txn, ends));
          }
          KVGrpc.newBlockingStub(sleeper).range(rangeOf("none").build()); // the others have arrived
        });
    Eventually.value("a waiting call", unread::waitingCalls, seen -> seen > 0);
    assertTrue(unread.bytes() < 2 * LIMIT_BYTES + 11 * VALUE_BYTES, "" + unread.bytes());
    assertEquals(2, KVGrpc.newBlockingStub(reader).txn(txn).getResponsesCount());
    calls.forEach(call -> call.request(2));
    take(30, ends).forEach(end -> assertTrue(end.isOk(), end.toString()));
  }
}
