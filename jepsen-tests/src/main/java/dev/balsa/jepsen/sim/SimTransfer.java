package dev.balsa.jepsen.sim;

import dev.balsa.raft.Message;
import dev.balsa.server.member.PeerHost;
import dev.balsa.server.storage.store.StoreLocation;
import java.io.IOException;

/**
 * A snapshot in transit from one machine to another, in parts with the latency of a message each.
 * It fails when the wire is cut or either process ends.
 */
final class SimTransfer {

  private static final int PART_BYTES = 4 << 10;
  private static final long WATCH_NANOS = 1_000_000_000L;

  private final SimNetwork network;
  private final Machine sender;
  private final PeerHost self;
  private final Message message;
  private final StoreLocation.Outgoing copy;
  private final int to;

  private int receiverLife;
  private StoreLocation.Incoming receiver;

  /** Whether a step waits for the receiver's process. */
  private boolean delivered;

  SimTransfer(
      SimNetwork network,
      Machine sender,
      PeerHost self,
      Message message,
      StoreLocation.Outgoing copy) {
    this.network = network;
    this.sender = sender;
    this.self = self;
    this.message = message;
    this.copy = copy;
    this.to = sender.world.route(sender, message.to());
  }

  void start() {
    PeerHost host = network.reachable(sender.place, to);
    if (host == null) {
      end(false);
      return;
    }
    Machine target = sender.world.machine(to);
    receiverLife = target.life();
    there(
        () -> {
          receiver = host.receiveSnapshot(message, copy.sizeBytes());
          return copy.next(PART_BYTES);
        });
  }

  /** An action at the receiver; returns the next part, or null at the end. */
  private interface Step {
    byte[] take() throws IOException;
  }

  /** Schedules an action at the receiver and continues with the next part. */
  private void there(Step step) {
    Machine target = sender.world.machine(to);
    int senderLife = sender.life();
    long nanos = network.requestNanos(sender.place, to);
    sender.world.schedule.after(
        nanos,
        () -> {
          boolean connected = network.reachable(sender.place, to) != null;
          boolean senderLives = sender.life() == senderLife;
          if (!connected || !senderLives || target.life() != receiverLife) {
            broken(target, senderLives);
          } else {
            delivered = true;
            target.after(0, Kind.TASK, () -> take(step, target, senderLife));
            watch(target, senderLife);
          }
        });
  }

  /** A process that ends, for example while it is paused, drops the step that waits for it. */
  private void watch(Machine target, int senderLife) {
    sender.world.schedule.after(
        WATCH_NANOS,
        () -> {
          if (delivered && target.life() != receiverLife) {
            delivered = false;
            sender.world.count("transfers dropped by their receiver");
            broken(target, sender.life() == senderLife);
          } else if (delivered) {
            watch(target, senderLife);
          }
        });
  }

  private void take(Step step, Machine target, int senderLife) {
    delivered = false;
    if (sender.life() != senderLife) { // it has ended while the receiver was paused
      broken(target, false);
      return;
    }
    try {
      byte[] part = step.take();
      if (part != null) {
        there(
            () -> {
              receiver.write(part);
              return copy.next(PART_BYTES);
            });
      } else {
        receiver.finish();
        back(true);
      }
    } catch (IOException e) {
      if (receiver != null) {
        receiver.abort(e.getMessage());
      }
      back(false);
    }
  }

  private void broken(Machine target, boolean senderLives) {
    if (receiver != null && target.life() == receiverLife) {
      target.after(0, Kind.TASK, () -> receiver.abort("the connection broke"));
    }
    if (senderLives) {
      back(false);
    }
  }

  private void back(boolean ok) {
    sender.after(network.requestNanos(to, sender.place), Kind.TASK, () -> end(ok));
  }

  private void end(boolean ok) {
    copy.close();
    self.snapshotEnded(message.to(), ok);
  }
}
