package dev.balsa.server.interop;

import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/**
 * A real single-member etcd, with loopback ports and a data directory of its own, which {@link
 * #close} deletes.
 */
final class EtcdProcess implements Subject {

  private final int peerPort;
  private final Path data = Scratch.directory("etcd");
  private final ServerProcess process;

  /**
   * Starts etcd with its defaults and the given further flags, and returns when it serves clients;
   * over TLS if one of them is {@code --cert-file}, and other members if one is {@code
   * --peer-cert-file}.
   */
  static EtcdProcess start(String... flags) {
    return new EtcdProcess(Ports.free(2), flags);
  }

  /**
   * Starts a member of a running cluster.
   *
   * @param invitation gets where it will be found, adds it there, and gives back who all members
   *     are
   */
  static EtcdProcess join(UnaryOperator<String> invitation) {
    int[] ports = Ports.free(2);
    return new EtcdProcess(
        ports,
        "--name=fresh",
        "--initial-cluster=" + invitation.apply(Ports.url(ports[1])),
        "--initial-cluster-state=existing");
  }

  private EtcdProcess(int[] ports, String... flags) {
    peerPort = ports[1];
    process = new ServerProcess(Path.of("etcd"), data, ports, Map.of(), List.of(flags));
    try {
      process.start();
    } catch (IOException e) {
      close();
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      close();
      throw new IllegalStateException("interrupted while etcd was starting", e);
    }
  }

  /** Whether it runs. */
  boolean isAlive() {
    return process.isAlive();
  }

  @Override
  public String name() {
    return "etcd";
  }

  @Override
  public int clientPort() {
    return process.clientPort();
  }

  @Override
  public int peerPort() {
    return peerPort;
  }

  /** The release, such as {@code 3.4.23}. */
  String version() {
    try {
      Process asked = new ProcessBuilder(Program.ETCD.path().toString(), "--version").start();
      try (BufferedReader response = asked.inputReader(StandardCharsets.UTF_8)) {
        return response.readLine().replace("etcd Version: ", "").trim();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Where it keeps its log and its data. */
  Path data() {
    return data;
  }

  /** Ends it as a power cut does, and leaves its data where they are. */
  void kill() {
    process.kill();
  }

  @Override
  public void close() {
    process.close();
    Scratch.delete(data);
  }
}
