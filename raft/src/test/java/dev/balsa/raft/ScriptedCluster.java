package dev.balsa.raft;

import dev.balsa.raft.ConfChange.MemberChange;
import dev.balsa.raft.ConfChange.Transition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A simulated cluster that executes the commands of a golden trace and reports every event that a
 * command causes. {@link GoldenTraceTest} documents the commands.
 */
final class ScriptedCluster {

  private final TreeMap<Long, ScriptedMember> members = new TreeMap<>();
  private final List<Message> network = new ArrayList<>();
  private final List<String> events = new ArrayList<>();

  /** One side of the network partition; the members that are not listed are the other side. */
  private List<Long> partition = List.of();

  private List<Long> learners = List.of();
  private List<Long> batched = List.of();
  private int entriesPerMessage = 4096;
  private boolean preVote = true;
  private boolean checkQuorum = true;

  /** Executes one command and returns its events. */
  List<String> execute(String command) {
    events.clear();
    List<String> words = List.of(command.split(" +"));
    List<String> arguments = words.subList(1, words.size());
    switch (words.get(0)) {
      case "disable" -> {
        preVote &= !arguments.contains("pre-vote");
        checkQuorum &= !arguments.contains("check-quorum");
      }
      case "learners" -> learners = ids(arguments);
      case "batched" -> batched = ids(arguments);
      case "entries-per-message" -> entriesPerMessage = Integer.parseInt(arguments.get(0));
      case "members" -> bootstrap(ids(arguments));
      case "join" -> ids(arguments).forEach(id -> start(id, RestoredState.NOTHING));
      case "elect" -> elect(member(arguments.get(0)));
      case "write" -> write(member(arguments.get(0)), arguments.subList(1, arguments.size()));
      case "deliver" -> deliver(matching(arguments));
      case "deliver-newest" -> {
        List<Message> found = matching(arguments);
        deliver(found.subList(found.size() - 1, found.size()));
      }
      case "duplicate" -> network.addAll(matching(arguments));
      case "drop" -> network.removeAll(matching(arguments));
      case "settle" -> settle();
      case "partition" -> partition = ids(arguments);
      case "heal" -> partition = List.of();
      case "status" -> members.values().forEach(member -> events.addAll(Trace.status(member)));
      default ->
          actOn(member(arguments.get(0)), words.get(0), arguments.subList(1, arguments.size()));
    }
    return words.get(0).equals("tick") ? countRepetitions(events) : List.copyOf(events);
  }

  private static List<Long> ids(List<String> words) {
    return words.stream().map(Long::valueOf).toList();
  }

  private ScriptedMember member(String id) {
    ScriptedMember member = members.get(Long.valueOf(id));
    if (member == null) {
      throw new IllegalArgumentException("there is no member " + id);
    }
    return member;
  }

  private void bootstrap(List<Long> voters) {
    Members first = new Members(voters, learners, List.of(), List.of(), false);
    voters.forEach(id -> start(id, RestoredState.firstStart(first)));
    learners.forEach(id -> start(id, RestoredState.firstStart(first)));
  }

  private void start(long id, RestoredState restored) {
    RaftConfig config =
        RaftConfig.builder(id)
            .preVote(preVote)
            .checkQuorum(checkQuorum)
            .batchedLearners(batched::contains)
            .maxMessageEntries(entriesPerMessage)
            .build();
    members.put(id, new ScriptedMember(config, restored, this::report, this::send));
  }

  private void report(String event) {
    events.add(event);
  }

  /** Ticks produce the same heartbeats again and again: each distinct event is listed once. */
  private static List<String> countRepetitions(List<String> events) {
    Map<String, Integer> counts = new LinkedHashMap<>();
    events.forEach(event -> counts.merge(event, 1, Integer::sum));
    List<String> lines = new ArrayList<>();
    counts.forEach((event, count) -> lines.add(count == 1 ? event : event + " (" + count + "x)"));
    return lines;
  }

  // ---- commands that run to completion and report only the outcome ----

  private void elect(ScriptedMember candidate) {
    candidate.core.campaign();
    candidate.work();
    settle();
    events.removeIf(event -> !event.endsWith("becomes LEADER in term " + candidate.core.term()));
  }

  private void write(ScriptedMember leader, List<String> values) {
    for (String value : values) {
      leader.propose(value);
      leader.work();
      settle();
    }
    events.removeIf(event -> !event.contains(" applies "));
  }

  // ---- the network ----

  private void send(Message message) {
    ScriptedMember to = members.get(message.to());
    boolean isCut = partition.contains(message.from()) != partition.contains(message.to());
    boolean isLost = isCut || to == null || !to.isUp();
    events.add(Trace.of(message) + (isLost ? " (lost)" : ""));
    if (!isLost) {
      network.add(message);
    } else if (message.type() == MessageType.SNAPSHOT) {
      members.get(message.from()).core.reportSnapshot(message.to(), false);
    }
  }

  /** The messages in flight; with two arguments those from the first member to the second. */
  private List<Message> matching(List<String> route) {
    Predicate<Message> matches =
        message ->
            route.isEmpty()
                || (message.from() == Long.parseLong(route.get(0))
                    && message.to() == Long.parseLong(route.get(1)));
    List<Message> found = network.stream().filter(matches).toList();
    if (found.isEmpty()) {
      throw new IllegalArgumentException("there is no such message in flight");
    }
    return found;
  }

  private void settle() {
    while (!network.isEmpty()) {
      deliver(List.copyOf(network));
    }
  }

  private void deliver(List<Message> messages) {
    messages.forEach(network::remove);
    for (Message message : messages) {
      ScriptedMember to = members.get(message.to());
      if (to.isUp()) {
        to.core.step(message);
        to.work();
      }
      ScriptedMember from = members.get(message.from());
      if (message.type() == MessageType.SNAPSHOT && from.isUp()) {
        from.core.reportSnapshot(message.to(), to.isUp());
        from.work();
      }
    }
  }

  // ---- commands for one member ----

  private void actOn(ScriptedMember member, String command, List<String> arguments) {
    switch (command) {
      case "campaign" -> member.core.campaign();
      case "tick" -> {
        for (int i = 0; i < Integer.parseInt(arguments.get(0)); i++) {
          member.core.tick();
          member.work();
        }
      }
      case "propose" -> member.propose(arguments.get(0));
      case "read" -> ids(arguments).forEach(member::read);
      case "change" -> member.propose(parseChange(arguments));
      case "transfer" -> member.core.transferLeadership(Long.parseLong(arguments.get(0)));
      case "slow-disk" -> member.hasSlowDisk = true;
      case "fast-disk" -> member.hasSlowDisk = false;
      case "persist" -> member.finishPersist();
      case "send-batches" -> {
        LeaderPacing pacing = new LeaderPacing(member.core);
        if (pacing.hasBatches()) {
          pacing.sendBatches();
        }
      }
      case "compact" -> member.core.compactLog(member.core.appliedIndex());
      case "crash" -> {
        member.crash(0);
        network.removeIf(message -> message.to() == member.id);
      }
      case "restart" -> member.restart();
      default -> throw new IllegalArgumentException("unknown command: " + command);
    }
    if (member.isUp()) {
      member.work();
    }
  }

  private static ConfChange parseChange(List<String> words) {
    if (words.equals(List.of("leave-joint"))) {
      return ConfChange.LEAVE_JOINT;
    }
    boolean isExplicit = words.get(0).equals("joint");
    List<MemberChange> changes = new ArrayList<>();
    for (int i = isExplicit ? 1 : 0; i < words.size(); i += 2) {
      ConfChangeType type =
          switch (words.get(i)) {
            case "add" -> ConfChangeType.ADD_NODE;
            case "add-learner" -> ConfChangeType.ADD_LEARNER_NODE;
            case "remove" -> ConfChangeType.REMOVE_NODE;
            default -> throw new IllegalArgumentException("unknown change: " + words.get(i));
          };
      changes.add(new MemberChange(type, Long.parseLong(words.get(i + 1))));
    }
    return new ConfChange(isExplicit ? Transition.JOINT_EXPLICIT : Transition.AUTO, changes);
  }
}
