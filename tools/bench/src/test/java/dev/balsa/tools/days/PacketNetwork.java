package dev.balsa.tools.days;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.balsa.programs.Eventually;
import dev.balsa.programs.Program;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;

/**
 * Hosts in network namespaces of their own, each with a link to a router in this JVM. A link delays
 * and drops IP packets, so TCP's handshake and congestion control feel it, too. Many kernels lack
 * netem, so socat passes the packets of each host's TUN device through pipes. Thread-safe.
 */
final class PacketNetwork implements AutoCloseable {
  /** The only host that the others ask for names. */
  static final int NAME_SERVER = 53;

  /** A pipe has no packet boundaries, so each packet goes to socat padded to this size. */
  private static final int MTU = 1_500;

  private static final int HEADER_BYTES = 20;
  private static final int LENGTH_OFFSET = 2;
  private static final int DESTINATION_END = 19;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  /** A link drops the packets that would wait longer. */
  private static final long QUEUE_NANOS = NANOS_PER_SECOND;

  private static final String SETUP =
      """
      ip link set lo up
      [ ! -d /proc/sys/net/ipv6 ] || echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6
      mount --bind "$1" /etc/resolv.conf
      exec socat -b %d TUN:%s/24,iff-up,iff-no-pi STDIO
      """;

  private final Map<Integer, Host> hosts = new ConcurrentHashMap<>();
  private final ExecutorService readers = Executors.newCachedThreadPool();
  private final ScheduledExecutorService router = Executors.newSingleThreadScheduledExecutor();
  private final Path resolver;

  PacketNetwork(Path directory) throws IOException {
    resolver =
        Files.writeString(
            directory.resolve("resolv.conf"), "nameserver " + address(NAME_SERVER) + "\n");
  }

  static String address(int number) {
    return "10.0.0." + number;
  }

  /** Adds the host with this last byte of its address. At first its link is fast. */
  Host add(int number) throws IOException {
    String script = SETUP.formatted(MTU, address(number));
    String unshare = Program.UNSHARE.path().toString();
    Process socat =
        new ProcessBuilder(unshare, "--net", "--mount", "sh", "-ec", script, "sh", "" + resolver)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    Host host = new Host(socat);
    hosts.put(number, host);
    // Before that, nsenter would put a program into the machine's own network.
    Eventually.value("the device of " + address(number), host::hasDevice, is -> is);
    readers.execute(() -> route(host));
    return host;
  }

  private void route(Host from) {
    try (DataInputStream packets = new DataInputStream(from.socat.getInputStream())) {
      while (true) {
        byte[] packet = new byte[MTU];
        packets.readFully(packet, 0, HEADER_BYTES);
        int length = ByteBuffer.wrap(packet).getShort(LENGTH_OFFSET);
        packets.readFully(packet, HEADER_BYTES, length - HEADER_BYTES);
        Host to = hosts.get(Byte.toUnsignedInt(packet[DESTINATION_END]));
        if (to != null) {
          from.outgoing.carry(length, () -> to.incoming.carry(length, () -> to.receive(packet)));
        }
      }
    } catch (IOException | RejectedExecutionException closed) {
      // the network has been closed
    }
  }

  @Override
  public void close() {
    hosts.values().forEach(host -> host.socat.destroyForcibly());
    router.shutdownNow();
    readers.shutdownNow();
  }

  /** A network namespace with one address. */
  final class Host {
    private final Process socat;
    private final Direction outgoing = new Direction();
    private final Direction incoming = new Direction();

    private Host(Process socat) {
      this.socat = socat;
    }

    private boolean hasDevice() throws IOException {
      Path process = Path.of("/proc", Long.toString(socat.pid()));
      return Files.readString(process.resolve("comm")).startsWith("socat")
          && Files.readString(process.resolve("net/route")).contains("tun0");
    }

    /** Returns a command that becomes the given one on this host. */
    ProcessBuilder command(List<String> words) {
      List<String> all =
          new ArrayList<>(List.of("nsenter", "--target=" + socat.pid(), "--net", "--mount"));
      // Where Linux shares processors by session, starting members then cannot starve the others.
      all.add("setsid");
      all.addAll(words);
      return new ProcessBuilder(all);
    }

    /**
     * Sets the link's properties, and ends a cut.
     *
     * @param kilobits the bandwidth of each direction, per second; 0 for no limit
     */
    void link(Duration roundTrip, int kilobits) {
      outgoing.set(roundTrip.toNanos() / 2, kilobits);
      incoming.set(roundTrip.toNanos() / 2, kilobits);
    }

    /** Drops all packets. */
    void cut() {
      outgoing.cut();
      incoming.cut();
    }

    private void receive(byte[] packet) {
      OutputStream pipe = socat.getOutputStream();
      try {
        pipe.write(packet);
        pipe.flush();
      } catch (IOException closed) {
        // the network has been closed
      }
    }
  }

  /** One direction of a link. */
  private final class Direction {
    private long delayNanos;
    private long nanosPerByte;
    private boolean isCut;
    private long busyUntilNanos = System.nanoTime();

    synchronized void set(long delay, int kilobits) {
      delayNanos = delay;
      nanosPerByte = kilobits == 0 ? 0 : Byte.SIZE * NANOS_PER_SECOND / (1_000L * kilobits);
      isCut = false;
    }

    synchronized void cut() {
      isCut = true;
    }

    synchronized void carry(int bytes, Runnable arrival) {
      long now = System.nanoTime();
      long queued = Math.max(0, busyUntilNanos - now);
      if (!isCut && queued <= QUEUE_NANOS) {
        busyUntilNanos = now + queued + bytes * nanosPerByte;
        var unused = router.schedule(arrival, busyUntilNanos - now + delayNanos, NANOSECONDS);
      }
    }
  }
}
