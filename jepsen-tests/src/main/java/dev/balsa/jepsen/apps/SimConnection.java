package dev.balsa.jepsen.apps;

import dev.balsa.jepsen.sim.MemberProcess;
import io.grpc.Attributes;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Flow;
import java.util.function.Consumer;

/**
 * A connection to a member's process, or to a proxy. Messages keep their order, and those that are
 * under way still reach the server after the client has given up the connection.
 */
final class SimConnection {

  /** What gRPC reports for a call above the last stream ID of a GOAWAY. */
  private static final Status NOT_PROCESSED =
      Status.UNAVAILABLE.withDescription(
          "Abrupt GOAWAY closed sent stream. HTTP/2 error code: NO_ERROR");

  /** Null if the connection ends at a proxy. */
  final MemberProcess member;

  final Route route;
  private final Application application;
  private final AppRun run;
  private final Consumer<SimConnection> onEnd;
  private final List<SimCall<?, ?>> calls = new ArrayList<>();
  private final Downlink.Flow flow;
  private Attributes atMember;
  private long lastAtServer;
  private long lastAtClient;
  private long acceptedCalls;
  private boolean goingAway;
  private boolean draining;
  private boolean forgotten;
  private boolean memberGone;
  private boolean broken;
  private boolean closed;

  /**
   * @param onEnd tells the channel that the connection takes no more calls
   */
  SimConnection(
      Application application, Route route, MemberProcess member, Consumer<SimConnection> onEnd) {
    this.application = application;
    this.run = application.run;
    this.route = route;
    this.member = member;
    this.onEnd = onEnd;
    flow = application.downlink.new Flow();
    lastAtClient = run.now();
    route.cutWhenIdle(() -> Math.max(lastAtServer, lastAtClient), this::isClosed, this::reset);
  }

  /** How the member knows this connection. */
  Attributes atMember() {
    atMember = atMember == null ? member.connect() : atMember;
    return atMember;
  }

  void add(SimCall<?, ?> call) {
    calls.add(call);
  }

  void remove(SimCall<?, ?> call) {
    calls.remove(call);
    if (draining) {
      drain();
    }
  }

  /** Closes the connection as soon as it has no calls. */
  void drain() {
    draining = true;
    if (calls.isEmpty()) {
      close(Status.UNAVAILABLE);
    }
  }

  /** Whether the server has accepted a call of this method that is still open. */
  boolean carries(MethodDescriptor<?, ?> method) {
    return calls.stream().anyMatch(call -> call.isOf(method) && call.isAccepted());
  }

  boolean isClosed() {
    return closed;
  }

  /** Returns whether the server processes a call that has just reached it. */
  boolean accept() {
    if (goingAway) {
      run.cluster.count("calls after a GOAWAY");
      return false;
    }
    if (++acceptedCalls == route.callsUntilGoAway) {
      goAway();
    }
    return true;
  }

  /** Sends a GOAWAY without a warning, as nginx does. The accepted calls go on. */
  void goAway() {
    if (goingAway || route.local) {
      return;
    }
    goingAway = true;
    application.connectionEndedByServer();
    respond(
        0,
        () -> {
          application.process.note("gets a GOAWAY from " + this);
          onEnd.accept(this);
          calls.stream()
              .filter(call -> !call.isAccepted())
              .forEach(call -> call.abort(NOT_PROCESSED));
          drain();
        });
  }

  /** Drops all further packets without a word, as a NAT does that has lost its entry. */
  void forget() {
    application.process.note("loses all packets of a connection to " + this);
    forgotten = !route.local;
  }

  /** Sends a message of the client, which may get lost or be late. */
  void request(Runnable arrival) {
    if (memberGone && run.cluster.processAt(member.url()) != null) {
      reset();
    } else if (!broken && route.losesMessage()) {
      run.cluster.count("requests lost");
      reset();
    }
    if (broken) {
      return;
    }
    long lateness = route.lateness();
    if (lateness > 0) {
      run.cluster.count("requests late");
      lastAtServer = Math.max(lastAtServer, run.now() + lateness);
      reset();
    }
    toServer(arrival);
  }

  void toServer(Runnable arrival) {
    if (forgotten) {
      return;
    }
    lastAtServer = Math.max(lastAtServer, run.now() + route.delay(true, member));
    if (member == null) {
      run.after(lastAtServer - run.now(), arrival);
    } else {
      member.after(lastAtServer - run.now(), arrival);
    }
  }

  /** Sends a packet of the server with this much payload, which may get lost. */
  void respond(int bytes, Runnable arrival) {
    if (!broken && route.losesMessage()) {
      run.cluster.count("responses lost");
      reset();
    }
    if (!broken) {
      toClient(bytes, arrival);
    }
  }

  private void toClient(int bytes, Runnable arrival) {
    if (route.local) {
      propagate(arrival);
    } else {
      flow.send(bytes, () -> propagate(arrival));
    }
  }

  private void propagate(Runnable arrival) {
    if (!forgotten) {
      lastAtClient = Math.max(lastAtClient, run.now() + route.delay(false, member));
      run.after(lastAtClient - run.now(), () -> application.eventLoop.execute(arrival));
    }
  }

  /** Notices the end of a member's process; called after every event. */
  void watchMember() {
    if (member == null) {
      calls.forEach(SimCall::watchMember);
    } else if (!memberGone && !member.isAlive()) {
      memberGone = true;
      if (!route.hidesEnd()) {
        reset();
      }
    }
  }

  /** Breaks the connection, so that no further response arrives. */
  void reset() {
    if (!broken) {
      broken = true;
      application.connectionEndedByServer();
      toClient(0, () -> close(Status.UNAVAILABLE.withDescription("connection reset")));
    }
  }

  /** Ends the connection and its calls at the client. */
  void close(Status status) {
    if (!closed) {
      application.process.note("ends a connection to " + this);
      closed = true;
      broken = true;
      flow.close();
      application.eventLoop.execute(() -> onEnd.accept(this));
      List.copyOf(calls).forEach(call -> call.abort(status));
    }
  }

  @Override
  public String toString() {
    return member == null ? "the proxy " + route.url : member.url();
  }
}
