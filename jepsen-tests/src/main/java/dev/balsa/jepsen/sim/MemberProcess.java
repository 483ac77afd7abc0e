package dev.balsa.jepsen.sim;

import dev.balsa.api.LeaseKeepAliveRequest;
import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** One process of a simulated member, from its start to its end, as its clients see it. */
public final class MemberProcess {

  private final Machine machine;
  private final int life;

  MemberProcess(Machine machine) {
    this.machine = machine;
    life = machine.life();
  }

  static String urlOf(Machine machine) {
    return "http://" + machine.name() + ":2379";
  }

  /** The client URL of the member. */
  public String url() {
    return urlOf(machine);
  }

  /** Whether the process still exists. */
  public boolean isAlive() {
    return machine.life() == life;
  }

  /** Whether it exists and is not paused. */
  public boolean isRunning() {
    return isAlive() && machine.state() == Machine.State.RUNNING;
  }

  /** Runs an action in the process, later if that is paused, and never if it has ended. */
  public void after(long delayNanos, Runnable action) {
    if (isAlive()) {
      machine.after(delayNanos, Kind.CLIENT, action);
    }
  }

  /** Accepts a connection. Must run while the process does. */
  public Attributes connect() {
    return machine.counter().connect();
  }

  /** Starts a call. This and the methods of the result must run while the process does. */
  public <Q, A> ServedCall<Q> call(
      Attributes connection,
      MethodDescriptor<Q, A> method,
      Metadata headers,
      Consumer<Metadata> responseHeaders,
      Consumer<A> responses,
      BiConsumer<Status, Metadata> end) {
    var caller =
        new MemberServices.Caller<A>() {
          private Metadata trailers;

          @Override
          public void onHeaders(Metadata sent) {
            responseHeaders.accept(sent);
          }

          @Override
          public void onTrailers(Metadata sent) {
            trailers = sent;
          }

          @Override
          public void onResponse(A message) {
            responses.accept(message);
          }

          @Override
          public void ended(Status status) {
            end.accept(status, trailers);
          }
        };
    return new ServedCall<>(method, machine.counter().call(connection, method, headers, caller));
  }

  /** Sends a request as an operator, and ignores the response. */
  public <Q, A> void send(MethodDescriptor<Q, A> method, Q request) {
    after(
        0,
        () -> {
          MemberServices services = machine.counter();
          services.loggedIn(
              () -> services.unary(method, request, response -> {}, failure -> {}), failure -> {});
        });
  }

  /** Kills the process, and returns an action that starts its successor. */
  public Runnable kill() {
    machine.kill();
    return machine::boot;
  }

  /** Stops the process in order, and returns an action that starts its successor. */
  public Runnable stop() {
    machine.stop();
    return machine::boot;
  }

  /** Cuts the machine's power, and returns an action that starts the next process. */
  public Runnable losePower() {
    machine.losePower("its cable is pulled");
    return machine::boot;
  }

  /** Ends the process as after an error of its disk, and returns an action that starts the next. */
  public Runnable failDisk() {
    machine.memberFailed(new IOException("Input/output error"));
    return machine::boot;
  }

  /** Pauses the process, and returns an action that resumes it. */
  public Runnable freeze() {
    machine.pause();
    return machine::resume;
  }

  /** Cuts the member off from its peers, and returns an action that heals the network. */
  public Runnable isolate() {
    SimNetwork network = machine.world.network;
    for (Machine peer : machine.world.members()) {
      network.wire(machine.place, peer.place).cut = true;
      network.wire(peer.place, machine.place).cut = true;
    }
    return network::heal;
  }

  /** The ID of the member. */
  public long memberId() {
    return machine.id();
  }

  /** The member's side of a call. */
  public final class ServedCall<Q> {
    private final MethodDescriptor<Q, ?> method;
    private final ServerCall.Listener<InputStream> listener;

    private ServedCall(MethodDescriptor<Q, ?> method, ServerCall.Listener<InputStream> listener) {
      this.method = method;
      this.listener = listener;
    }

    /** A message of the client has arrived. */
    public void onMessage(Q message) {
      if (message instanceof LeaseKeepAliveRequest renewal) {
        machine.world.invariants.mayRenew(renewal.getID());
      }
      listener.onMessage(method.streamRequest(message));
    }

    /** The client will send no more messages. */
    public void onHalfClose() {
      listener.onHalfClose();
    }

    /** The client has cancelled the call, or its connection has ended. */
    public void onCancel() {
      listener.onCancel();
    }
  }
}
