package dev.balsa.server;

import static dev.balsa.server.api.services.Calls.putOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.balsa.api.KVGrpc;
import dev.balsa.api.PutRequest;
import dev.balsa.client.BalsaClient;
import dev.balsa.client.BalsaException;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Needs;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.alerts.Scrape;
import dev.balsa.programs.cluster.Relay;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The alerts about lost members, elections and membership, on real members. */
@Tag("extended")
@Needs(Program.PROMTOOL)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class QuorumAlertsTest extends MonitoredCluster {

  private static final Duration SOON = Duration.ofMinutes(6);

  private void join(int slot, String... more) {
    start("m" + slot, slot, more);
    targets.add(slot);
  }

  @Test
  void onlyTheLossOfVotersIsAnOutageWhetherTargetsAreDownOrVanish() throws Exception {
    join(0);
    loseAllMembers(() -> kill("m0"));
  }

  @Test
  void thatAlsoHoldsBesideThePreviousRelease() throws Exception {
    String checkout = System.getProperty("balsa.previous", "");
    assumeFalse(checkout.isEmpty(), "set -Dbalsa.previous to a build of the previous release");
    try (ServerProcess older =
        new ServerProcess(
            Path.of(checkout, "server/bin/balsa"),
            data(0),
            URI.create(clientUrl(0)).getPort(),
            peerPort(0),
            List.of("--name=m0", joinList(0, 1, 2), "--balsa-leader-priority=2"),
            null,
            Map.of())) {
      older.launch();
      targets.add(0);
      loseAllMembers(older::kill);
    }
  }

  private void loseAllMembers(Runnable killFirst) throws Exception {
    join(1);
    join(2);
    put(1, "k", "founded");
    Eventually.equal(
        3L, () -> cluster("m1").members().stream().filter(each -> !each.learner()).count());
    List.of(3, 4, 5).forEach(this::join);
    List.of(3, 4, 5).forEach(observer -> put(observer, "k", "joined"));
    Eventually.equal(Set.of(), () -> alertsDuring(() -> get(3, "k")));
    Scrape healthy = scrape();
    targets.removeAll(Set.of(0, 1, 2)); // the job of an application with read replicas
    Scrape observers = scrape();
    silent();

    kill("m3", "m4", "m5");
    fires(observers, LONG, "BalsaMembersDown/critical");
    targets.addAll(Set.of(0, 1, 2));
    put(1, "k", "without observers");
    fires(healthy, LONG, "BalsaMembersDown/critical");
    targets.removeAll(Set.of(3, 4, 5));
    fires(healthy, LONG);

    kill("m2");
    targets.remove(2);
    fires(
        healthy,
        LONG,
        "BalsaMembersDown/critical",
        "BalsaNoFailureTolerated/critical",
        "BalsaAutopilotWaiting/warning");

    kill("m1");
    fires(healthy, SOON, "BalsaInsufficientMembers/critical", "BalsaNoLeader/critical");
    targets.remove(1);
    fires(healthy, SOON, "BalsaInsufficientMembers/critical", "BalsaNoLeader/critical");

    killFirst.run();
    fires("BalsaInsufficientMembers/critical", "BalsaMembersDown/critical");
    targets.clear();
    fires(healthy, SOON, "BalsaInsufficientMembers/critical");
    fires(healthy, Duration.ofMinutes(61));

    join(1); // answers scrapes while it waits for the others
    fires(healthy, SOON, "BalsaInsufficientMembers/critical", "BalsaNoLeader/critical");
  }

  @Test
  void healthyMembersThatCouldAddAToleratedFailureRaiseAnAlert() {
    List.of(0, 1, 2).forEach(this::join);
    awaitVoters("m0", "m1", "m2");
    silent();
    server(0).memberApi().membership().setVoters(1, outcome -> {});
    fires("BalsaTooFewVoters/warning");
    server(0).memberApi().membership().setVoters(3, outcome -> {});
    silent();
    List.of(3, 4).forEach(this::join);
    fires(Scrape.EMPTY, Duration.ofMinutes(61), "BalsaMoreVotersPossible/info");
  }

  @Test
  void aLearnerAndAnObserverDoNotHideTheLossOfTheQuorum() throws Exception {
    founders = 1;
    startBalsa(0);
    try (BalsaClient client = BalsaClient.connect(clientUrl(0))) {
      client.cluster().addLearner(peerUrl(1)).await();
      targets.addAll(Set.of(0, 1));
      fires("BalsaMembersDown/critical");
      start(1, config(1, "existing", 0, 1));
      Eventually.succeeds(
          BalsaException.class, () -> client.cluster().addObserver(peerUrl(2)).await());
      start(2, config(2, "existing", 0, 1, 2));
    }
    targets.add(2);
    silent();
    Scrape healthy = scrape();

    kill("m0");
    fires(healthy, SOON, "BalsaInsufficientMembers/critical", "BalsaNoLeader/critical");
    targets.remove(0);
    fires(healthy, SOON, "BalsaInsufficientMembers/critical", "BalsaNoLeader/critical");
  }

  @Test
  void electionsAPauseAHangingDiskAndLostProposalsRaiseTheirAlerts() throws Exception {
    flags.add("--unsafe-no-fsync=false");
    List.of(0, 1, 2).forEach(this::join);
    awaitVoters("m0", "m1", "m2");
    frequentElections();

    server(0).memberApi().membership().setPaused(true, outcome -> {});
    awaitMetric("balsa_cluster_autopilot_paused", members -> members == 3);
    silent();
    fires(Scrape.EMPTY, Duration.ofHours(4), "BalsaAutopilotPaused/warning");

    machine("m2").syncsHang = true;
    put(0, "k", "v");
    fires("BalsaMemberUnhealthy/warning", "BalsaNoFailureTolerated/critical");
    machine("m2").syncsHang = false;

    String lostProposals = "BalsaHighNumberOfFailedProposals/warning";
    PutRequest withUnknownLease = putOf("k", "v").setLease(7).build();
    Eventually.value(
        "silence for a client's mistakes",
        () -> alertsDuring(() -> failOften(withUnknownLease)),
        firing -> !firing.contains(lostProposals));
    kill("m1", "m2");
    firesDuring(
        () -> failOften(putOf("k", "v").build()), "BalsaHighNumberOfFailedProposals/warning");
  }

  private void frequentElections() {
    changeLeader(1);
    join(3);
    put(3, "k", "v");
    Scrape calm = scrape();
    changeLeader(5);
    fires(calm, SOON, "BalsaHighNumberOfLeaderChanges/warning");

    // The highest count falls when only a younger member is left, which is no election.
    targets.remove(3);
    Scrape older = scrape();
    targets.clear();
    targets.add(3);
    fires(older, SOON);
    kill("m3");
    targets.clear();
    targets.addAll(Set.of(0, 1, 2));
  }

  private void changeLeader(int times) {
    try (BalsaClient client = BalsaClient.connect(clientUrl(0), clientUrl(1), clientUrl(2))) {
      for (int i = 0; i < times; i++) {
        Eventually.succeeds(
            BalsaException.class,
            () -> {
              int leader = Eventually.value("a leader", this::leader, member -> member >= 0);
              long next = cluster("m" + (leader + 1) % SIZE).memberId();
              return client.maintenance().moveLeader(clientUrl(leader), next).await();
            });
        put(0, "k", "v");
      }
    }
  }

  private void failOften(PutRequest put) {
    var calls =
        Stream.generate(() -> KVGrpc.newFutureStub(channel(0)).put(put)).limit(150).toList();
    calls.forEach(call -> assertThrows(ExecutionException.class, call::get));
  }

  @Test
  void twoClustersOfOneNameRaiseTheAlertOnceTheyMeet() {
    // A member that is alone would stop instead.
    List.of(0, 1, 2).forEach(member -> join(member, joinList(0, 1, 2)));
    List.of(3, 4, 5).forEach(member -> join(member, joinList(3, 4, 5)));
    List.of(0, 3).forEach(member -> put(member, "k", "v"));
    silent();
    kill("m3");
    join(3, joinList(0, 1, 2, 3, 4, 5));
    awaitMetric("balsa_cluster_name_conflict", members -> members > 0);
    fires("BalsaTwoClustersOfOneName/critical");
  }

  @Test
  void aSlowLinkRaisesItsAlert() throws Exception {
    flags.addAll(List.of(joinList(0), "--balsa-voters=1"));
    try (Relay link = new Relay(() -> peerPort(1))) {
      join(0);
      join(1, "--initial-advertise-peer-urls=" + Ports.url(link.port()));
      put(1, "k", "v");
      Eventually.equal(Set.of(), () -> alertsDuring(this::awaitRoundTrips));
      link.delay(150);
      firesDuring(this::awaitRoundTrips, "BalsaMemberCommunicationSlow/warning");
    }
  }

  private void awaitRoundTrips() {
    String metric = "etcd_network_peer_round_trip_time_seconds_count";
    double before = scrape().sum(metric);
    awaitMetric(metric, count -> count >= before + 2);
  }
}
