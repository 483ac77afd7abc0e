package dev.balsa.tools.clients;

import dev.balsa.client.BalsaClient;
import dev.balsa.client.Maintenance.MemberStatus;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.programs.cluster.MemberFault;
import dev.balsa.programs.cluster.Relay;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** Three members with a relay in front of each, and a balancer in front of the relays. */
final class FailoverCluster implements AutoCloseable {
  static final int MEMBERS = 3;

  enum Victim {
    FOLLOWER,
    LEADER
  }

  enum Access {
    ENDPOINTS,
    BALANCER
  }

  enum Fault {
    KILL(MemberFault.KILL),
    FREEZE(MemberFault.FREEZE),
    BLACKHOLE(MemberFault.ISOLATE),
    ISOLATE(MemberFault.ISOLATE);

    private final MemberFault amongPeers;

    Fault(MemberFault amongPeers) {
      this.amongPeers = amongPeers;
    }
  }

  private final LiveCluster members;
  private final List<Relay> relays = new ArrayList<>();
  private final Relay balancer;

  /** The member that the balancer's next connection reaches. */
  private volatile int balancedTo;

  FailoverCluster(Path program, Path directory) throws IOException {
    members = new LiveCluster(program, directory, MEMBERS, List.of(), null);
    for (int port : members.clientPorts()) {
      relays.add(new Relay(port));
    }
    balancer = new Relay(() -> relays.get(balancedTo).port());
  }

  void start() throws IOException, InterruptedException {
    members.start();
  }

  /**
   * Waits until all members serve, and returns one with this role. Until it fails, the balancer
   * sends every connection there, which is the worst case.
   */
  int select(Victim role) {
    for (int member = 0; member < MEMBERS; member++) {
      try (BalsaClient client = connect(member)) {
        client.kv().get("ready").await();
        MemberStatus status = client.maintenance().status(client.endpoints().get(0)).await();
        if ((status.leaderId() == status.header().memberId()) == (role == Victim.LEADER)) {
          balancedTo = member;
        }
      }
    }
    return balancedTo;
  }

  /** Returns a patient client of one member, which passes no relay. */
  BalsaClient connect(int member) {
    return BalsaClient.builder()
        .endpoints(members.endpoint(member))
        .requestTimeout(Duration.ofMinutes(1))
        .build();
  }

  /**
   * The endpoints of a client; the order depends on its number, because it may prefer the first.
   */
  String endpoints(Access route, int client) {
    List<Relay> used = new ArrayList<>(route == Access.BALANCER ? List.of(balancer) : relays);
    Collections.rotate(used, client - balancedTo);
    return used.stream().map(Relay::endpoint).collect(Collectors.joining(","));
  }

  void begin(Fault fault, int member) throws IOException, InterruptedException {
    balancedTo = (member + 1) % MEMBERS;
    if (fault == Fault.BLACKHOLE) {
      relays.get(member).hold();
    }
    fault.amongPeers.begin(members, member);
  }

  void end(Fault fault, int member) throws IOException, InterruptedException {
    relays.get(member).restore();
    fault.amongPeers.end(members, member);
  }

  @Override
  public void close() throws IOException {
    members.close();
    balancer.close();
    for (Relay relay : relays) {
      relay.close();
    }
  }
}
