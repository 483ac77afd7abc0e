package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseKeepAliveResponse;
import dev.balsa.api.WatchRequest;
import dev.balsa.api.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * What etcd's gRPC proxy does to one call. It numbers watches from 0, whatever the client has asked
 * for, and drops progress requests. Each watch and each lease has a goroutine, so responses keep
 * only their order within one of those.
 */
final class GrpcProxyStream {

  private static final long NO_WATCH = -1;

  private final AppRun run;
  private final Route route;

  /** When the latest response of each watch or lease leaves. Only accessed by key. */
  private final Map<Long, Long> leavesNanos = new HashMap<>();

  /** The member's ID of a watch is one more than the client's, because 0 means none. */
  private long watches;

  GrpcProxyStream(AppRun run, Route route) {
    this.run = run;
    this.route = route;
  }

  @SuppressWarnings("unchecked") // a changed message keeps its type
  <Q> void request(Q message, Consumer<Q> member) {
    if (!(message instanceof WatchRequest watch)) {
      member.accept(message);
    } else if (!watch.hasProgressRequest()) {
      WatchRequest.Builder changed = watch.toBuilder();
      if (watch.hasCreateRequest()) {
        changed.getCreateRequestBuilder().setWatchId(++watches).setFragment(false);
      } else {
        changed.getCancelRequestBuilder().setWatchId(watch.getCancelRequest().getWatchId() + 1);
      }
      member.accept((Q) changed.build());
    }
  }

  @SuppressWarnings("unchecked") // a changed message keeps its type
  <A> void response(A message, Consumer<A> client) {
    if (message instanceof WatchResponse watch) {
      long id = watch.getCreated() && watch.getCanceled() ? NO_WATCH : watch.getWatchId() - 1;
      delay(id, 5 * MILLI, (A) watch.toBuilder().setWatchId(id).build(), client);
    } else if (message instanceof LeaseKeepAliveResponse renewed) {
      delay(renewed.getID(), 500 * MILLI, message, client);
    } else {
      client.accept(message);
    }
  }

  private <A> void delay(long id, long maxNanos, A message, Consumer<A> client) {
    long leaves = leavesNanos.merge(id, run.now() + route.proxyDelay(maxNanos), Math::max);
    run.after(leaves - run.now(), () -> client.accept(message));
  }

  /** The proxy calls the member with etcd's Go client, whose errors have no status code. */
  static Status status(MethodDescriptor<?, ?> method, Status ofMember) {
    return KVGrpc.SERVICE_NAME.equals(method.getServiceName()) && !ofMember.isOk()
        ? Status.UNKNOWN.withDescription(ofMember.getDescription())
        : ofMember;
  }
}
