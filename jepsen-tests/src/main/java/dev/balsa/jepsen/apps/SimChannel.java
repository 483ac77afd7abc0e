package dev.balsa.jepsen.apps;

import dev.balsa.jepsen.sim.MemberProcess;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A gRPC channel to a simulated address, with the connectivity states of a real one. */
final class SimChannel extends ManagedChannel {

  private final Application application;
  private final Route route;
  private final List<Runnable> stateListeners = new ArrayList<>();
  private ConnectivityState state = ConnectivityState.IDLE;

  /** The connection for new calls. */
  private SimConnection connection;

  /** Includes those that only finish their calls after a GOAWAY. */
  private final List<SimConnection> connections = new ArrayList<>();

  private final List<SimCall<?, ?>> waiting = new ArrayList<>();

  SimChannel(Application application, Route route) {
    this.application = application;
    this.route = route;
  }

  @Override
  public <Q, A> ClientCall<Q, A> newCall(MethodDescriptor<Q, A> method, CallOptions options) {
    application.process.allocate("a call");
    return application.run.plant.call(
        application.run, new SimCall<>(application, this, method, options));
  }

  /** Gives a call its connection, for which it may have to wait. */
  void assign(SimCall<?, ?> call) {
    switch (getState(true)) {
      case READY -> call.attach(connection);
      case CONNECTING -> waiting.add(call);
      default -> call.attach(null);
    }
  }

  private void attachWaiting(SimConnection to) {
    List<SimCall<?, ?>> calls = List.copyOf(waiting);
    waiting.clear();
    calls.forEach(call -> call.attach(to));
  }

  @Override
  public ConnectivityState getState(boolean connect) {
    if (connect && state == ConnectivityState.IDLE) {
      enter(ConnectivityState.CONNECTING);
      application.run.after(route.delay(true, null), this::reachServer);
    }
    return state;
  }

  private void reachServer() {
    MemberProcess member = route.proxy != null ? null : route.selectMember();
    if (member == null) {
      answer(null);
    } else {
      member.after(0, () -> answer(member));
    }
  }

  private void answer(MemberProcess member) {
    Runnable unused =
        application.eventLoop.after(route.delay(false, member), () -> connected(member));
  }

  private void connected(MemberProcess member) {
    if (member == null && route.proxy == null) {
      enter(ConnectivityState.TRANSIENT_FAILURE);
      attachWaiting(null);
    } else if (state == ConnectivityState.CONNECTING || !waiting.isEmpty()) {
      connection = new SimConnection(application, route, member, this::ended);
      connections.removeIf(SimConnection::isClosed);
      connections.add(connection);
      application.add(connection);
      enter(ConnectivityState.READY);
      attachWaiting(connection);
      if (isShutdown()) {
        connection.drain();
      }
    }
  }

  private void ended(SimConnection ended) {
    if (ended == connection) {
      connection = null;
      enter(ConnectivityState.IDLE);
    }
  }

  private void enter(ConnectivityState next) {
    if (state != ConnectivityState.SHUTDOWN) {
      state = next;
      stateListeners.forEach(application.eventLoop::execute);
      stateListeners.clear();
    }
  }

  @Override
  public void notifyWhenStateChanged(ConnectivityState known, Runnable listener) {
    if (known == state) {
      stateListeners.add(listener);
    } else {
      application.eventLoop.execute(listener);
    }
  }

  @Override
  public ManagedChannel shutdown() {
    enter(ConnectivityState.SHUTDOWN);
    connections.forEach(SimConnection::drain);
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    shutdown();
    attachWaiting(null);
    for (SimConnection each : connections) {
      each.close(Status.UNAVAILABLE.withDescription("Channel shutdownNow invoked"));
    }
    return this;
  }

  @Override
  public boolean isShutdown() {
    return state == ConnectivityState.SHUTDOWN;
  }

  @Override
  public boolean isTerminated() {
    return isShutdown()
        && waiting.isEmpty()
        && connections.stream().allMatch(SimConnection::isClosed);
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }

  @Override
  public String authority() {
    return route.url;
  }
}
