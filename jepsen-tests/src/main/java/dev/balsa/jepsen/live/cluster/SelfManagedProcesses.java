package dev.balsa.jepsen.live.cluster;

import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The processes of a cluster with {@code --balsa-join}. Each has a loopback address of its own for
 * its peer port, and one name in a hosts file leads to these addresses. Members are numbered from
 * 0. Not thread-safe.
 */
public final class SelfManagedProcesses implements AutoCloseable {
  private static final String JOIN_NAME = "balsa.test";

  private final Path program;
  private final Path directory;
  private final List<String> flags;

  /** The peer port of all members, followed by the client port of each. */
  private final int[] ports;

  private final Map<Integer, ServerProcess> processes = new TreeMap<>();

  /** The addresses that the name leads to, by member. */
  private final Map<Integer, String> addresses = new TreeMap<>();

  private int lastHost = 1;

  /**
   * @param capacity the number of members over the whole run
   * @param flags additional flags for all members
   */
  public SelfManagedProcesses(Path program, Path directory, int capacity, List<String> flags) {
    this.program = program;
    this.directory = directory;
    this.flags = List.copyOf(flags);
    ports = Ports.free(capacity + 1);
  }

  /** Gives members that are down, or new, addresses that were never used before. */
  public void assignAddresses(Collection<Integer> members) throws IOException {
    for (int member : members) {
      String address = "127.0.0." + ++lastHost;
      addresses.put(member, address);
      ServerProcess former = processes.put(member, describe(member, address));
      if (former != null) {
        former.close();
      }
    }
    publish();
  }

  private ServerProcess describe(int member, String address) {
    List<String> all = new ArrayList<>(flags);
    all.add("--name=" + name(member));
    all.add("--balsa-join=" + JOIN_NAME);
    all.add("--listen-peer-urls=http://" + address + ":" + ports[0]);
    String options = System.getenv().getOrDefault("BALSA_JAVA_OPTS", "");
    return new ServerProcess(
        program,
        data(member),
        ports[member + 1],
        ports[0],
        all,
        directory.resolve(name(member) + ".log"),
        Map.of("BALSA_JAVA_OPTS", options + " -Djdk.net.hosts.file=" + hostsFile()));
  }

  /** Takes a member's address out of the name. */
  public void releaseAddress(int member) throws IOException {
    addresses.remove(member);
    publish();
  }

  private void publish() throws IOException {
    List<String> lines = new ArrayList<>(List.of("127.0.0.1 localhost"));
    addresses.values().forEach(address -> lines.add(address + " " + JOIN_NAME));
    Path next = Files.write(directory.resolve("hosts.new"), lines);
    Files.move(next, hostsFile(), StandardCopyOption.ATOMIC_MOVE);
  }

  private Path hostsFile() {
    return directory.resolve("hosts");
  }

  /** Deletes the data of a member that is down. */
  public void wipe(int member) {
    Scratch.delete(data(member));
  }

  public Path data(int member) {
    return directory.resolve(name(member) + ".etcd");
  }

  public String name(int member) {
    return "m" + member;
  }

  public String peerUrl(int member) {
    return "http://" + addresses.get(member) + ":" + ports[0];
  }

  /** The member's address for clients, which never changes. */
  public String endpoint(int member) {
    return "127.0.0.1:" + ports[member + 1];
  }

  public ServerProcess process(int member) {
    return processes.get(member);
  }

  @Override
  public void close() {
    processes.values().forEach(ServerProcess::close);
  }
}
