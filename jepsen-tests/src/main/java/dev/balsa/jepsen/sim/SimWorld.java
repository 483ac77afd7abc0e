package dev.balsa.jepsen.sim;

import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.server.member.JoinedCluster;
import dev.balsa.server.member.MemberConfig.Membership;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** All objects of one seed's run. */
final class SimWorld {

  /** Member IDs are their places plus this; short, so that traces are readable. */
  private static final long FIRST_ID = 1;

  /** With older ones, members refuse some transactions that the checkers' model allows. */
  private static final String ETCD_RELEASE = "3.7.1";

  private static final String URL_HEAD = "http://m";
  private static final String URL_TAIL = ":2380";

  final long seed;
  final SimSettings settings;
  final Schedule schedule = new Schedule();
  final SimTrace trace;
  final InjectionPoints injectionPoints;
  final SimNetwork network;
  final Invariants invariants;
  final ReplyChecks ledger;
  final List<MemberInfo> firstMembers = new ArrayList<>();
  final List<Machine> machines = new ArrayList<>();
  final List<Client> clients = new ArrayList<>();
  final List<Subscriber> subscribers = new ArrayList<>();

  /** Records everything that clients see. */
  final HistoryRecorder recorder;

  final SimNemesis nemesis;
  final Operator operator;
  final SmallGroupFaults smallGroup;
  final LogFileFaults logFiles;

  /** Runs when a member has answered its last writes, before its store closes. */
  Runnable beforeStoreCloses = () -> {};

  /** Null unless the cluster manages its own membership. */
  final ManagedCluster managed;

  /** The places of machines that do not start, whichever timer of an earlier fault asks them to. */
  final Set<Integer> keptDown = new TreeSet<>();

  /** The places of the machines whose disks a {@link SlowRun} has slowed down. */
  final Set<Integer> slowDisks = new TreeSet<>();

  final SimAudit audit = new SimAudit(this);
  private boolean twoHistories;
  private final SimRandom seeds;

  final Map<String, Long> counts = new TreeMap<>();

  SimWorld(long seed, SimSettings settings, InjectionPoints injectionPoints, TraceFilter filter) {
    this.injectionPoints = injectionPoints;
    this.seed = seed;
    this.settings = settings;
    this.trace = new SimTrace(schedule, filter);
    this.network = new SimNetwork(this, seed, capacity());
    this.invariants = new Invariants(this);
    this.ledger = new ReplyChecks(this);
    this.recorder = new HistoryRecorder(schedule::nowNanos);
    this.seeds = SimRandom.of(seed, "machines");
    this.operator = new Operator(this, seed);
    this.logFiles = new LogFileFaults(this);
    for (int place = 0; place < settings.members; place++) {
      String name = "m" + (place + 1);
      firstMembers.add(
          new MemberInfo(FIRST_ID + place, name, List.of(peerUrl(place)), List.of(), false));
    }
    long clusterId = MemberIds.clusterId(firstMembers.stream().map(MemberInfo::id).toList());
    Membership founding =
        settings.has(SimFeature.FROM_ETCD) ? joining(clusterId) : Membership.DEFAULT;
    this.managed = settings.managed == null ? null : new ManagedCluster(this, seeds);
    for (int place = 0; managed == null && place < settings.members; place++) {
      machines.add(new Machine(this, place, firstMembers.get(place), founding, seeds.nextLong()));
    }
    for (int i = 0; managed != null && i < settings.managed.machines(); i++) {
      managed.addMachine();
    }
    for (int i = 0; i < settings.clients; i++) {
      clients.add(new Client(this, i, seed));
    }
    for (int i = 0; i < settings.subscribers; i++) {
      subscribers.add(new Subscriber(this, i, seed));
    }
    this.smallGroup = new SmallGroupFaults(this);
    this.nemesis = new SimNemesis(this, seed);
  }

  private Membership joining(long clusterId) {
    // By etcd's rules, observers count as learners.
    return settings.has(SimFeature.FROM_ETCD)
        ? new Membership(true, capacity(), false, List.of())
            .joining(new JoinedCluster(clusterId, ETCD_RELEASE, List.of()))
        : Membership.DEFAULT.joining(new JoinedCluster(clusterId, "", List.of()));
  }

  /** Notes that wiped members begin a second history, which the invariants do not cover. */
  void splitHistory() {
    twoHistories = true;
  }

  boolean hasTwoHistories() {
    return twoHistories;
  }

  Machine machine(int place) {
    return machines.get(place);
  }

  /** The machines that were not removed. */
  List<Machine> members() {
    List<Machine> members = new ArrayList<>();
    for (Machine machine : machines) {
      if (!machine.isRetired()) {
        members.add(machine);
      }
    }
    return members;
  }

  /** The maximum number of machines in a run. */
  int capacity() {
    return settings.managed != null
        ? ManagedCluster.CAPACITY
        : settings.members
            + settings.observers
            + (settings.isSmall() ? Operator.NEWCOMERS_OF_SMALL : Operator.NEWCOMERS);
  }

  static String peerUrl(int place) {
    return URL_HEAD + (place + 1) + URL_TAIL;
  }

  static int placeOf(String peerUrl) {
    String number = peerUrl.substring(URL_HEAD.length(), peerUrl.length() - URL_TAIL.length());
    return Integer.parseInt(number) - 1;
  }

  /** Starts the machine and process of a member that was added to the cluster. */
  void join(MemberInfo member, long clusterId) {
    int place = machines.size();
    MemberInfo named =
        new MemberInfo(
            member.id(), "m" + (place + 1), member.peerUrls(), List.of(), member.learner());
    Machine machine = new Machine(this, place, named, joining(clusterId), seeds.nextLong());
    machines.add(machine);
    schedule.after(0, machine::boot);
  }

  /** The place of the member with this ID; -1 if there is none. */
  int placeOf(long memberId) {
    for (Machine machine : machines) {
      if (machine.id() == memberId) {
        return machine.place;
      }
    }
    return -1;
  }

  /** The place at which a machine reaches the member with this ID; -1 if it knows none. */
  int route(Machine from, long memberId) {
    return from instanceof ManagedMachine caller
        ? managed.route(caller, memberId)
        : placeOf(memberId);
  }

  long extraSyncNanos(int place) {
    return slowDisks.contains(place) ? settings.slowness.syncNanos() : 0;
  }

  /** The time until the process at that place does what is due after this delay. */
  long untilRunning(int place, long delayNanos) {
    long nowNanos = schedule.nowNanos();
    return settings.slowness == null
        ? delayNanos
        : settings.slowness.runsAt(place, nowNanos + Math.max(0, delayNanos)) - nowNanos;
  }

  /** Checks the invariants after an event in that machine's process. */
  void happened(Machine machine) {
    if (machine.hasMember() && !twoHistories) {
      invariants.check(machine);
    }
    if (machine instanceof ManagedMachine process) {
      managed.checks.check(process);
    }
  }

  void count(String what) {
    counts.merge(what, 1L, Long::sum);
  }

  /** Handles the end of a process; its clients notice sooner or later. */
  void processEnded(Machine machine) {
    invariants.forget(machine);
    audit.processEnded(machine);
    if (managed != null) {
      managed.checks.processEnded(machine);
    }
    for (Client client : clients) {
      client.connectionLost(machine);
    }
    for (Subscriber subscriber : subscribers) {
      subscriber.connectionLost(machine);
    }
  }

  String statuses() {
    StringBuilder text = new StringBuilder();
    for (Machine machine : members()) {
      text.append('m').append(machine.place + 1).append(' ').append(machine.state());
      if (machine instanceof ManagedMachine process) {
        text.append(' ').append(process.describe());
      }
      if (machine.hasMember()) {
        text.append(' ')
            .append(Invariants.text(machine.api().cluster().status(), machine.store().view()));
      }
      text.append("; ");
    }
    long waiting = clients.stream().filter(client -> !client.isIdle()).count();
    return text.append(waiting).append(" clients wait").toString();
  }
}
