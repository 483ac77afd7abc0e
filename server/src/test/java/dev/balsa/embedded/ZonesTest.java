package dev.balsa.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.StatusRequest;
import dev.balsa.api.StatusResponse;
import dev.balsa.api.ZoneLabel;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.Put;
import dev.balsa.client.Watch;
import dev.balsa.client.Watcher;
import dev.balsa.programs.Eventually;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Clients prefer members of their own zone for reads and watches. */
@Timeout(60)
class ZonesTest {

  /** The member that handled the last call of each method. */
  private final Map<String, EmbeddedMember> last = new ConcurrentHashMap<>();

  private final BlockingQueue<String> news = new LinkedBlockingQueue<>();

  /** The member in the client's zone first responds as a learner that does not serve clients. */
  private final AtomicBoolean promoted = new AtomicBoolean();

  @Test
  void aMemberReportsItsZoneOnRequest() {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().flag("balsa-zone", "eu-1").start()) {
      StatusResponse status =
          balsa
              .client()
              .raw()
              .read(MaintenanceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance())
              .await();
      assertEquals("eu-1", ZoneLabel.of(status));
    }
  }

  @Test
  void readsAndWatchesLeaveTheZoneOnlyWhileItsMemberIsDown() throws Exception {
    try (EmbeddedBalsa balsa = EmbeddedBalsa.builder().members(3).start()) {
      EmbeddedMember near =
          balsa.members().stream().filter(each -> !each.isLeader()).findFirst().orElseThrow();
      try (BalsaClient client = clientNear(near, balsa);
          Watcher watcher =
              client
                  .watches()
                  .listen(
                      Watch.key("news"),
                      batch -> batch.events().forEach(each -> news.add(each.kv().valueText())))) {
        long unused = watcher.started().await();
        awaitCallsAt(near, client);
        assertDeliveredOnce(client, "1");
        for (int i = 0; i < 50; i++) {
          assertEquals(near, readAt(client));
        }
        Set<EmbeddedMember> writers = ConcurrentHashMap.newKeySet();
        Eventually.equal(
            3,
            () -> {
              client.kv().put("a", "1").await(); // writes go to any member
              writers.add(last.get("Put"));
              return writers.size();
            });
        near.stop();
        client.kv().get("a").await(Duration.ofSeconds(5));
        assertDeliveredOnce(client, "2");
        near.start();
        awaitCallsAt(near, client);
        assertDeliveredOnce(client, "3");
      }
    }
  }

  private EmbeddedMember readAt(BalsaClient client) {
    client.kv().get("a").await();
    return last.get("Range");
  }

  private void awaitCallsAt(EmbeddedMember near, BalsaClient client) {
    Eventually.passes(
        () -> {
          for (int inARow = 0; inARow < 4; inARow++) {
            assertEquals(near, readAt(client));
          }
          assertEquals(near, last.get("Watch"));
        });
  }

  private void assertDeliveredOnce(BalsaClient client, String text) throws InterruptedException {
    client.kv().put(Put.of("news", text).idempotent()).await();
    assertEquals(text, news.poll(20, TimeUnit.SECONDS));
    assertNull(news.poll());
  }

  private BalsaClient clientNear(EmbeddedMember near, EmbeddedBalsa balsa) {
    return BalsaClient.builder()
        .endpoints(balsa.members().stream().map(EmbeddedMember::name).toArray(String[]::new))
        .channels(
            name -> {
              EmbeddedMember member =
                  balsa.members().stream()
                      .filter(each -> each.name().equals(name))
                      .findFirst()
                      .orElseThrow();
              return member
                  .channelBuilder()
                  .intercept(new Labelled(member, member == near ? "eu-1" : "us-1"));
            })
        .zone(" EU-1")
        .build();
  }

  /** Gives each member a zone of its own, because flags apply to the whole cluster. */
  private final class Labelled implements ClientInterceptor {
    private final EmbeddedMember member;
    private final String zone;

    private Labelled(EmbeddedMember member, String zone) {
      this.member = member;
      this.zone = zone;
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(
        MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
      last.put(method.getBareMethodName(), member);
      return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
        @Override
        public void start(Listener<A> responses, Metadata headers) {
          super.start(
              new SimpleForwardingClientCallListener<>(responses) {
                @Override
                @SuppressWarnings("unchecked")
                public void onMessage(A response) {
                  super.onMessage(
                      response instanceof StatusResponse status ? (A) labelled(status) : response);
                }
              },
              headers);
        }
      };
    }

    private StatusResponse labelled(StatusResponse status) {
      StatusResponse.Builder builder = status.toBuilder();
      if (zone.equals("eu-1") && !promoted.getAndSet(true)) {
        return builder.setIsLearner(true).build();
      }
      ZoneLabel.add(builder, zone);
      return builder.build();
    }
  }
}
