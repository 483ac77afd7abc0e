package dev.balsa.client;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A channel to a {@link FakeCluster}. */
final class FakeChannel extends ManagedChannel {

  private final FakeCluster cluster;
  private final String url;
  private final List<Runnable> listeners = new ArrayList<>();
  private ConnectivityState state = ConnectivityState.IDLE;
  private FakeCluster.Member member;

  /** Until when a large response holds up the others. */
  long busyUntil;

  FakeChannel(FakeCluster cluster, String url) {
    if (cluster.unreadableCertificate) {
      throw new IllegalArgumentException("cannot read the certificate");
    }
    this.cluster = cluster;
    this.url = url;
  }

  void goAway() {
    enter(ConnectivityState.IDLE);
  }

  private void enter(ConnectivityState next) {
    if (!isShutdown()) {
      state = next;
      listeners.forEach(each -> cluster.time.in(0, each));
      listeners.clear();
    }
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    FakeCluster.Member reached =
        cluster.routesCalls || member == null ? cluster.route.apply(url) : member;
    return new FakeCall<>(cluster, this, reached, method, options);
  }

  @Override
  public ConnectivityState getState(boolean connect) {
    if (connect && state == ConnectivityState.IDLE) {
      enter(ConnectivityState.CONNECTING);
      cluster.connections.add(this);
      member = cluster.route.apply(url);
      if (cluster.routesCalls || member.fault != FakeCluster.Fault.FROZEN) {
        cluster.time.in(2, () -> enter(ConnectivityState.READY));
      }
    }
    return state;
  }

  @Override
  public void notifyWhenStateChanged(ConnectivityState known, Runnable listener) {
    if (known == state) {
      listeners.add(listener);
    } else {
      cluster.time.in(0, listener);
    }
  }

  @Override
  public ManagedChannel shutdown() {
    enter(ConnectivityState.SHUTDOWN);
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    for (FakeCall<?, ?> each : List.copyOf(cluster.calls)) {
      if (each.channel == this) {
        each.end(Status.UNAVAILABLE.withDescription("Channel shutdownNow invoked"));
      }
    }
    return shutdown();
  }

  @Override
  public boolean isShutdown() {
    return state == ConnectivityState.SHUTDOWN;
  }

  @Override
  public boolean isTerminated() {
    return isShutdown();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isShutdown();
  }

  @Override
  public String authority() {
    return url;
  }
}
