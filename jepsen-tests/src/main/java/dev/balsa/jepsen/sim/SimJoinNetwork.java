package dev.balsa.jepsen.sim;

import dev.balsa.server.cluster.join.JoinNetwork;
import java.util.function.Consumer;

/** DNS and the join calls of one process, over the wires that carry the messages of consensus. */
record SimJoinNetwork(ManagedMachine machine) implements JoinNetwork {

  private static final long MILLI = 1_000_000L;

  @Override
  public void resolve(Consumer<Resolution> whenDone) {
    SimWorld world = machine.world;
    Slowness slowness = world.settings.slowness;
    long nanos = world.settings.latencyNanos + (slowness == null ? 0 : slowness.dnsNanos());
    world
        .managed
        .dns
        .answer(machine)
        .ifPresent(answer -> machine.after(nanos, Kind.TASK, () -> whenDone.accept(answer)));
  }

  @Override
  public void call(
      String url,
      byte[] request,
      long timeoutMillis,
      Consumer<byte[]> onReply,
      Consumer<String> onFailure) {
    SimNetwork network = machine.world.network;
    ManagedMachine target = machine.world.managed.at(url);
    if (target != null && target.joiner() == null && !network.isCut(machine.place, target.place)) {
      long roundTrip = 2 * network.requestNanos(machine.place, target.place);
      machine.after(roundTrip, Kind.MESSAGE, () -> onFailure.accept("connection refused"));
      return;
    }
    Call call = new Call(machine, onReply, onFailure, timeoutMillis);
    if (target != null && target.joiner() != null && !network.drops(machine.place, target.place)) {
      target.after(
          network.requestNanos(machine.place, target.place),
          Kind.MESSAGE,
          () ->
              target
                  .joiner()
                  .handle(
                      request,
                      reply -> call.reply(target, reply),
                      refusal -> call.reply(target, new byte[0])));
    }
  }

  /** A call that ends once, with the reply or the timeout, and only in the caller's process. */
  private static final class Call {
    private final ManagedMachine caller;
    private final int life;
    private final Consumer<byte[]> onReply;
    private final Schedule.Timer timeout;
    private boolean over;

    Call(ManagedMachine caller, Consumer<byte[]> onReply, Consumer<String> onFailure, long millis) {
      this.caller = caller;
      this.life = caller.life();
      this.onReply = onReply;
      timeout =
          caller.after(millis * MILLI, Kind.TASK, () -> end(() -> onFailure.accept("timed out")));
    }

    void reply(ManagedMachine from, byte[] bytes) {
      SimNetwork network = caller.world.network;
      if (caller.life() == life && !network.drops(from.place, caller.place)) {
        caller.after(
            network.requestNanos(from.place, caller.place),
            Kind.MESSAGE,
            () -> end(() -> onReply.accept(bytes)));
      }
    }

    private void end(Runnable outcome) {
      if (!over) {
        over = true;
        timeout.cancel();
        outcome.run();
      }
    }
  }
}
