package dev.balsa.programs.cluster;

import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/**
 * The members of a cluster as processes on loopback, by default with a proxy in front of each peer
 * port. Members are numbered from 0; an added member gets the next number, and a removed one keeps
 * its own. Only one thread at a time may change the cluster; others may read ports and links.
 */
public final class LiveCluster implements AutoCloseable {
  private final Path directory;
  private final List<String> flags;
  private final List<Member> members = new CopyOnWriteArrayList<>();
  private final Links links;

  /** The ports of all members, which are free before their member starts and while it is down. */
  private final Set<Integer> assigned = new HashSet<>();

  private record Member(
      String name,
      Path data,
      int[] ports,
      MemberFlags flags,
      ServerProcess process,
      FakeClock clock) {}

  /** A {@code kill -9} of a member; the time is from {@link System#nanoTime}. */
  public record Kill(int member, long nanos) {}

  private final List<Kill> kills = new CopyOnWriteArrayList<>();

  /** Whether the traffic between members goes through proxies. */
  private final boolean proxied;

  /** The library that gives each member its own clock; null: they use the system clock. */
  private final Path faketime;

  /** Null if the members are listed in {@code --initial-cluster}. */
  private final JoinName joinName;

  private final Path program;

  /**
   * Describes a new cluster without starting it.
   *
   * @param program the launcher of a server that accepts etcd's flags
   * @param directory for data and logs
   * @param flags additional flags for all members
   * @param faketime the library that gives members their own clocks, as found by {@link
   *     FakeClock#library}; null: they use the system clock
   */
  public LiveCluster(Path program, Path directory, int count, List<String> flags, Path faketime)
      throws IOException {
    this(program, directory, count, flags, true, faketime, null);
  }

  /** A cluster without proxies, whose links cannot be changed. */
  public static LiveCluster direct(Path program, Path directory, int count) throws IOException {
    return direct(program, directory, count, List.of());
  }

  /** The same with additional flags for all members. */
  public static LiveCluster direct(Path program, Path directory, int count, List<String> flags)
      throws IOException {
    return new LiveCluster(program, directory, count, flags, false, null, null);
  }

  /**
   * A cluster with {@code --balsa-join} and without proxies. A member can start when {@link
   * #assignAddresses} has given it an address.
   *
   * @param capacity the number of members over the whole run
   */
  public static LiveCluster selfManaged(
      Path program, Path directory, int capacity, List<String> flags) throws IOException {
    JoinName name = new JoinName(directory.resolve("hosts"), Ports.free(1)[0]);
    return new LiveCluster(program, directory, capacity, flags, false, null, name);
  }

  private LiveCluster(
      Path program,
      Path directory,
      int count,
      List<String> flags,
      boolean proxied,
      Path faketime,
      JoinName joinName)
      throws IOException {
    this.program = program;
    this.joinName = joinName;
    this.proxied = proxied;
    this.faketime = faketime;
    this.directory = directory;
    this.flags = List.copyOf(flags);
    links = new Links(this::caller);
    List<int[]> ports = new ArrayList<>();
    List<String> initial = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      ports.add(ports());
      initial.add(name(i) + "=" + peerUrl(ports.get(i)));
    }
    for (int[] own : ports) {
      describe(program, own, String.join(",", initial), List.of());
    }
  }

  /** Peers call a member that is down many times a second, and finding each of them is costly. */
  private OptionalInt caller(int sourcePort, int proxyPort) throws IOException {
    boolean isUp =
        members.stream().anyMatch(each -> each.ports()[0] == proxyPort && each.process().isAlive());
    return isUp ? SocketOwners.find(sourcePort, proxyPort, pids()) : OptionalInt.empty();
  }

  /**
   * A member's ports: the advertised peer port, the peer port it listens on, and the client port.
   */
  private int[] ports() throws IOException {
    int[] ports = Ports.free(3);
    while (Arrays.stream(ports).anyMatch(assigned::contains)) {
      ports = Ports.free(3);
    }
    Arrays.stream(ports).forEach(assigned::add);
    if (!proxied) {
      ports[0] = ports[1];
    }
    return ports;
  }

  private void describe(Path server, int[] ports, String initialCluster, List<String> ownFlags)
      throws IOException {
    int number = members.size();
    String name = name(number);
    List<String> all = new ArrayList<>(flags);
    all.addAll(ownFlags);
    all.add("--name=" + name);
    if (joinName == null) {
      all.add("--initial-advertise-peer-urls=" + peerUrl(ports));
      all.add("--initial-cluster=" + initialCluster);
    } else {
      all.add("--balsa-join=" + JoinName.NAME);
    }

    Path data = directory.resolve(name + ".etcd");
    FakeClock clock =
        faketime == null ? null : new FakeClock(faketime, directory.resolve(name + ".date"));
    members.add(
        withProcess(
            number, new Member(name, data, ports, new MemberFlags(all), null, clock), server));
    if (proxied) {
      links.front(number, ports[0], ports[1]);
    }
  }

  private Member withProcess(int number, Member member, Path server) {
    ServerProcess process =
        new ServerProcess(
            server,
            member.data(),
            member.ports()[2],
            member.ports()[1],
            member.flags().all(),
            directory.resolve(member.name() + ".log"),
            environment(member));
    process.afterKill(() -> kills.add(new Kill(number, System.nanoTime())));
    return new Member(
        member.name(), member.data(), member.ports(), member.flags(), process, member.clock());
  }

  private Map<String, String> environment(Member member) {
    if (joinName != null) {
      return joinName.environment();
    }
    return member.clock() == null ? Map.of() : member.clock().environment();
  }

  /** Gives self-managed members that are down, or new, addresses that were never used before. */
  public void assignAddresses(Collection<Integer> some) throws IOException {
    for (int member : some) {
      joinName.assign(member);
      reconfigure(member, program, flags(member).with("--listen-peer-urls", peerUrl(member)));
    }
    joinName.publish();
  }

  /** Takes a self-managed member's address out of the name that the others resolve. */
  public void releaseAddress(int member) throws IOException {
    joinName.release(member);
    joinName.publish();
  }

  /** Deletes the data of a member that is down. */
  public void wipe(int member) {
    Scratch.delete(data(member));
  }

  public String name(int member) {
    return "m" + member;
  }

  /** Gives a member that is down another program and other flags, and a new {@link #process}. */
  public void reconfigure(int number, Path server, MemberFlags changed) {
    Member old = members.get(number);
    old.process().afterKill(() -> {});
    old.process().close();
    members.set(
        number,
        withProcess(
            number,
            new Member(old.name(), old.data(), old.ports(), changed, null, old.clock()),
            server));
  }

  public MemberFlags flags(int member) {
    return members.get(member).flags();
  }

  /** The URL that a member advertises to the others. */
  public String peerUrl(int member) {
    return joinName == null ? peerUrl(members.get(member).ports()) : joinName.peerUrl(member);
  }

  private String peerUrl(int[] ports) {
    String url = Ports.url(ports[0]);
    return new MemberFlags(flags).get("--peer-cert-file").isPresent()
        ? url.replace("http:", "https:")
        : url;
  }

  public List<Kill> kills() {
    return List.copyOf(kills);
  }

  public void start() throws IOException, InterruptedException {
    for (Member member : members) {
      member.process().launch();
    }
    for (Member member : members) {
      member.process().awaitReady();
      member.process().awaitClusterVersion();
    }
  }

  /** Reserves the addresses of the next member. */
  public Newcomer newcomer() throws IOException {
    int[] ports = ports();
    return new Newcomer(members.size(), peerUrl(ports), ports);
  }

  public record Newcomer(int number, String peerUrl, int[] ports) {
    public String name() {
      return "m" + number;
    }
  }

  /**
   * Starts a member that was added to the cluster; returns when it has joined.
   *
   * @param initialCluster the value from the output of {@code etcdctl member add}
   * @param ownFlags flags that only this member gets
   */
  public void join(Newcomer newcomer, String initialCluster, Path program, List<String> ownFlags)
      throws IOException, InterruptedException {
    describe(
        program,
        newcomer.ports(),
        initialCluster,
        new MemberFlags(ownFlags).with("--initial-cluster-state", "existing").all());
    process(newcomer.number()).start();
  }

  /** The number of members, including removed ones. */
  public int size() {
    return members.size();
  }

  public ServerProcess process(int member) {
    return members.get(member).process();
  }

  public int clientPort(int member) {
    return process(member).clientPort();
  }

  public List<Integer> clientPorts() {
    return members.stream().map(member -> member.process().clientPort()).toList();
  }

  /** The client endpoints of some members, in etcdctl's format. */
  public String endpoints(List<Integer> some) {
    return some.stream().map(this::endpoint).collect(Collectors.joining(","));
  }

  /** A member's address for clients, which never changes. */
  public String endpoint(int member) {
    return "127.0.0.1:" + clientPort(member);
  }

  public Path data(int member) {
    return members.get(member).data();
  }

  /** A member's clock; null if it uses the system clock. */
  public FakeClock clock(int member) {
    return members.get(member).clock();
  }

  public Path directory() {
    return directory;
  }

  /** The complete log output of a member, over all restarts. */
  public String logOf(int member) throws IOException {
    return Files.readString(directory.resolve(members.get(member).name() + ".log"));
  }

  public Links links() {
    return links;
  }

  /** The process IDs of all members. */
  public List<Long> pids() {
    return members.stream().map(member -> member.process().pid()).toList();
  }

  @Override
  public void close() throws IOException {
    for (Member member : members) {
      member.process().close();
    }
    links.close();
  }
}
