package dev.balsa.jepsen.requests;

import com.google.protobuf.ByteString;
import dev.balsa.api.CampaignRequest;
import dev.balsa.api.ElectionGrpc;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.KeyValue;
import dev.balsa.api.LeaderRequest;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseTimeToLiveRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.jepsen.requests.Connection.Protocol;
import dev.balsa.jepsen.requests.Connection.User;
import io.grpc.ManagedChannel;
import java.io.InputStream;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Many calls at once, which are harmless one by one, but together exceed the heap. */
record BurstSteps(Dice dice, Keys keys, StoreModel model, Setup setup) {
  private static final int VALUE_BYTES = 1_000_000;
  private static final int UNREAD_MILLIS = 2_000;

  private int count() {
    return (int) (setup.heapBytes() * 5 / 4 / VALUE_BYTES);
  }

  Step any() {
    ByteString name = ByteString.copyFromUtf8("burst");
    Span span = Span.of(ByteString.copyFromUtf8("burst/0"));
    PutRequest.Builder put =
        PutRequest.newBuilder().setKey(span.key()).setValue(Values.of(1, VALUE_BYTES));
    LeaderRequest.Builder leader = LeaderRequest.newBuilder().setName(name);
    long lease =
        model.read(keys.longKeys().all()).stream().mapToLong(KeyValue::getLease).max().orElse(1);
    // No key is like it, and its text in a log is six times as long.
    ByteString unprintable = ByteString.copyFromUtf8("\1".repeat(VALUE_BYTES));
    List<Request> requests =
        List.of(
            Call.of(KVGrpc.getDeleteRangeMethod(), Span.of(unprintable).delete()),
            Call.of(KVGrpc.getRangeMethod(), span.range()),
            Call.of(KVGrpc.getRangeStreamMethod(), span.range()),
            Call.of(KVGrpc.getRangeMethod(), keys.largeGroup().all().range().setLimit(10)),
            Call.of(ElectionGrpc.getLeaderMethod(), leader),
            Call.of(ElectionGrpc.getObserveMethod(), leader),
            Call.of(
                LeaseGrpc.getLeaseTimeToLiveMethod(),
                LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true)),
            Call.empty(MaintenanceGrpc.getSnapshotMethod()),
            new HttpCall("changes").with("key", span.key()).with("preview", VALUE_BYTES),
            new HttpCall("tree").with("prefix", keys.longKeys().prefix()).with("limit", 1_000));
    return dice.oneIn(10)
        ? candidates()
        : unread(Call.of(KVGrpc.getPutMethod(), put), dice.of(requests));
  }

  /** A client sends the same request many times, and gives up without reading the responses. */
  private Step unread(Call put, Request request) {
    Protocol protocol = dice.of(List.of(Protocol.values()));
    boolean ownChannels = dice.oneIn(2);
    return new Step(
        List.of(request, put),
        session -> {
          session.check(put);
          Route shared = session.route(protocol, User.ROOT);
          List<Runnable> cancellations = new ArrayList<>();
          try (Connection own = session.members.another(shared.member())) {
            for (int i = 0; i < 2 * count(); i++) {
              if (ownChannels && protocol == Protocol.GRPC && request instanceof Call call) {
                ManagedChannel channel = own.newChannel();
                cancellations.add(channel::shutdownNow);
                cancellations.add(new GrpcExchange(channel, call, own.token(User.ROOT))::close);
              } else {
                cancellations.add(start(shared.at(own), request));
              }
            }
            Thread.sleep(UNREAD_MILLIS);
            session.check(shared, put);
          } finally {
            cancellations.forEach(Runnable::run);
          }
        });
  }

  private static Runnable start(Route route, Request request) throws InterruptedException {
    if (request instanceof HttpCall call) {
      CompletableFuture<HttpResponse<InputStream>> response = call.start(route);
      return () -> GatewayExchange.cancel(response);
    }
    return route.open((Call) request)::close;
  }

  /** Candidates with large values wait in an election. */
  private Step candidates() {
    Call campaign =
        Call.of(
            ElectionGrpc.getCampaignMethod(),
            CampaignRequest.newBuilder()
                .setName(ByteString.copyFromUtf8("election"))
                .setValue(Values.of(2, VALUE_BYTES)));
    return new Step(
        List.of(campaign),
        session -> {
          Route route = session.route();
          List<Exchange> waiting = new ArrayList<>();
          try (Connection own = session.members.another(route.member())) {
            // A member may refuse some, so only the pace depends on its revision.
            long revision = model.revision();
            for (int i = 0; i < count(); i++) {
              waiting.add(route.at(own).open(campaign));
              for (int poll = 0; poll < 5 && session.revision(route.member()) == revision; poll++) {
                Session.pause();
              }
              revision = session.revision(route.member());
            }
          } finally {
            waiting.forEach(Exchange::close);
            session.adopt(Span.below("election/")::contains);
          }
        });
  }
}
