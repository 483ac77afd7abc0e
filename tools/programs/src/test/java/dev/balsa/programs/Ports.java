package dev.balsa.programs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Loopback ports for test servers, below the range that the system uses for outgoing connections.
 * Other tests open thousands of connections, and one of them would occasionally take a port before
 * its server starts, or while it is down. For the same reason, each JVM has a block of ports to
 * itself, and hands them out in turn.
 */
public final class Ports {

  private static final int FIRST = 10_000;
  private static final int END = 32_768;

  private static final int BLOCK = 500;

  /** Holds the first port of this JVM's block, which tells other JVMs that the block is taken. */
  private static final ServerSocket CLAIM = claimBlock();

  private static final AtomicInteger NEXT = new AtomicInteger();

  private Ports() {}

  private static ServerSocket claimBlock() {
    int blocks = (END - FIRST) / BLOCK;
    int start = ThreadLocalRandom.current().nextInt(blocks);
    IOException refusal = null;
    for (int i = 0; i < blocks; i++) {
      try {
        return listen(FIRST + (start + i) % blocks * BLOCK);
      } catch (IOException taken) {
        refusal = taken;
      }
    }
    throw new UncheckedIOException("no block of ports is free", refusal);
  }

  /** Several different ports that are currently free. */
  public static int[] free(int count) {
    int[] ports =
        IntStream.generate(() -> CLAIM.getLocalPort() + 1 + NEXT.getAndIncrement() % (BLOCK - 1))
            .limit(BLOCK - 1)
            .filter(Ports::isFree)
            .limit(count)
            .toArray();
    if (ports.length < count) {
      throw new IllegalStateException("too few free ports after " + CLAIM.getLocalPort());
    }
    return ports;
  }

  /** A port that is currently free. */
  public static int free() {
    return free(1)[0];
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = listen(port)) {
      return socket.isBound();
    } catch (IOException taken) {
      return false;
    }
  }

  private static ServerSocket listen(int port) throws IOException {
    return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
  }

  /** The address of a port, without TLS. */
  public static String url(int port) {
    return "http://127.0.0.1:" + port;
  }
}
