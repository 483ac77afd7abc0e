package dev.balsa.comparison.process;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** The processes of one cluster. */
public final class ThreeInstances implements AutoCloseable {

  /** A figure of one instance. */
  public interface Figure {
    /** Measures it now. */
    double of(InstanceProcess instance) throws IOException;
  }

  private final List<InstanceProcess> instances = new ArrayList<>();

  /** Creates a cluster that has yet to {@link #start}. */
  public ThreeInstances() {}

  /**
   * Starts the instances at once, and returns the seconds until each has written.
   *
   * @param program options of the JVM, the main class, and its arguments before the {@link Place}
   */
  public double start(Path libraries, List<String> program, Path work) throws IOException {
    return start(3, libraries, program, work);
  }

  /** The same for the first few. */
  public double start(int count, Path libraries, List<String> program, Path work)
      throws IOException {
    List<Integer> ports = freePorts(9);
    long startNanos = System.nanoTime();
    for (int i = 0; i < count; i++) {
      Place place = new Place(i, ports, work.resolve("member-" + i));
      instances.add(new InstanceProcess(libraries, program, place));
    }
    for (InstanceProcess each : instances) {
      each.answer(0);
    }
    return (System.nanoTime() - startNanos) / 1e9;
  }

  /** Chooses them below the ephemeral range, so that no connection takes one meanwhile. */
  private static List<Integer> freePorts(int count) throws IOException {
    InetAddress host = InetAddress.getByName(Place.HOST);
    List<Integer> ports = new ArrayList<>();
    for (int port = ThreadLocalRandom.current().nextInt(10_000, 20_000);
        ports.size() < count;
        port++) {
      try (ServerSocket probe = new ServerSocket(port, 1, host)) {
        ports.add(probe.getLocalPort());
      } catch (BindException taken) {
        // Try the next one.
      }
    }
    return ports;
  }

  /** Returns the followers, and then the leader. */
  public List<InstanceProcess> leaderLast() throws IOException {
    for (InstanceProcess each : instances) {
      if (each.ask("leads") == 1) {
        List<InstanceProcess> ordered = new ArrayList<>(instances);
        ordered.remove(each);
        ordered.add(each);
        return ordered;
      }
    }
    throw new IOException("no instance leads; see " + instances.get(0).log());
  }

  /** Runs a load in all instances at once, and returns the sum of their answers. */
  public double askAll(String load, long millis) throws IOException {
    for (InstanceProcess each : instances) {
      each.send(load + " " + millis);
    }
    return sum(each -> each.answer(millis));
  }

  /** Adds up a figure of all instances. */
  public double sum(Figure figure) throws IOException {
    double sum = 0;
    for (InstanceProcess each : instances) {
      sum += figure.of(each);
    }
    return sum;
  }

  @Override
  public void close() {
    instances.forEach(InstanceProcess::close);
  }
}
