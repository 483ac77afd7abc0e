package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.SECOND;

import java.util.ArrayDeque;

/** The link over which an application receives. When it is slow, the connections take turns. */
final class Downlink {

  static final int PACKET_BYTES = 1_400;
  private static final int OVERHEAD_BYTES = 60;

  private final AppRun run;
  private long bytesPerSecond;
  private long busyUntil;

  private record Packet(int bytes, Runnable passed) {}

  Downlink(AppRun run) {
    this.run = run;
  }

  /** Sets the bandwidth; 0 for no limit. */
  void limit(long bytesPerSecond) {
    this.bytesPerSecond = bytesPerSecond;
  }

  /** The packets of one connection. A small response waits behind a large one, as with TCP. */
  final class Flow {
    private final ArrayDeque<Packet> waiting = new ArrayDeque<>();
    private boolean sending;

    void send(int bytes, Runnable passed) {
      waiting.add(new Packet(bytes, passed));
      sendWaiting();
    }

    private void sendWaiting() {
      while (!sending && !waiting.isEmpty()) {
        Packet packet = waiting.remove();
        if (bytesPerSecond == 0) {
          packet.passed().run();
        } else {
          sending = true;
          long nanos = (packet.bytes() + OVERHEAD_BYTES) * SECOND / bytesPerSecond;
          busyUntil = Math.max(busyUntil, run.now()) + nanos;
          run.after(busyUntil - run.now(), () -> sent(packet));
        }
      }
    }

    private void sent(Packet packet) {
      sending = false;
      packet.passed().run();
      sendWaiting();
    }

    void close() {
      waiting.clear();
    }
  }
}
