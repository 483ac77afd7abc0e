package dev.balsa.jepsen.sim;

import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmType;
import dev.balsa.api.CompactionRequest;
import dev.balsa.jepsen.history.HistoryRecorder;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.mvcc.View;
import dev.balsa.server.member.CommandReply;
import dev.balsa.server.member.MemberApi;
import dev.balsa.server.member.ReadReply;
import dev.balsa.server.member.membership.MemberChange;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberIds;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Adds the observers, and replaces members one at a time, as an operator does: removes one, takes
 * its machine away with all data, and adds a new machine, sometimes as a learner that is promoted
 * later. Sometimes an observer takes the place of a voter instead.
 *
 * <p>Answers may get lost, so the operator relies only on linearizable reads of the member list,
 * which determine the next step.
 */
final class Operator {

  private static final long MILLI = 1_000_000L;

  private static final int CLIENT = 9_999;
  static final String MOVES_FINISHED = "moves finished";

  private static final long UNKNOWN_ID = 0xbadL;

  /** Maximum number of machines that are added in one run. */
  static final int NEWCOMERS = 4;

  /** The same for a cluster that alternates between one and two voters. */
  static final int NEWCOMERS_OF_SMALL = 8;

  private final SimWorld world;
  private final SimRandom random;

  /** The machine whose member is to be removed; null if there is none. */
  private Machine retiring;

  /** The machine whose member was removed last; it may run a moment longer. */
  private Machine removed;

  /** One in this many checks also sends a request that the membership rules refuse. */
  private static final long MISTAKE_ONE_IN = 8;

  private boolean polling;

  /** The number of voters that the cluster is to have. */
  private int voters;

  /** Whether the last member list required no action. */
  private boolean settled;

  Operator(SimWorld world, long seed) {
    this.world = world;
    this.random = SimRandom.of(seed, "operator");
    this.voters = world.settings.members;
    this.settled = world.settings.observers == 0;
  }

  /**
   * Finishes the move from etcd at a random time. It always does so, because a store on the heap
   * cannot receive a snapshot in etcd's format: a member that needs one waits until then.
   */
  void finishMoveLater() {
    SimRandom moveRandom = SimRandom.of(world.seed, "finish of the move");
    world.schedule.after(
        moveRandom.between(0, world.settings.safetyMillis) * MILLI, () -> finishMove(moveRandom));
  }

  private void finishMove(SimRandom moveRandom) {
    if (world.counts.containsKey(MOVES_FINISHED)) {
      return;
    }
    Machine target = moveRandom.pick(world.members());
    CommandReply reply =
        outcome -> {
          if (!(outcome instanceof CommandOutcome.Failed)) {
            world.count(MOVES_FINISHED);
          }
        };
    target.after(
        0,
        Kind.MEMBER,
        () ->
            target
                .api()
                .writes()
                .propose(CommandKind.FINISH_MOVE, new byte[0], Caller.SERVER, reply));
    world.schedule.after(1_000 * MILLI, () -> finishMove(moveRandom));
  }

  /**
   * Whether a member that lags can catch up. Until then it may be unable to acknowledge anything,
   * so a fault must not take another voter away for good.
   */
  boolean canSendSnapshots() {
    return !world.settings.has(SimFeature.FROM_ETCD) || world.counts.containsKey(MOVES_FINISHED);
  }

  /** Starts managing the members. */
  void start() {
    // The observers are there soon, so that most of the run has them.
    boolean hasObservers =
        world.machines.size() >= world.settings.members + world.settings.observers;
    boolean hurries = world.settings.isSmall() && !isSettled();
    long pause = hasObservers && !hurries ? random.between(200, 2_000) : random.between(50, 500);
    world.schedule.after(pause * MILLI, this::poll);
  }

  /**
   * Whether a machine could be replaced: there is capacity, no other replacement is in progress,
   * and the others are a quorum.
   */
  boolean canReplace(Machine machine) {
    return isSettled() && hasRoom() && !machine.isRetired() && !world.settings.isSmall();
  }

  private boolean hasRoom() {
    return world.machines.size() < world.capacity();
  }

  /**
   * Begins to add a voter to a cluster of one, or to remove one of two.
   *
   * @return false if another change is in progress, or if no machine is left
   */
  boolean resize(Machine voter) {
    if (!isSettled() || !hasRoom()) {
      return false;
    }
    retiring = voters == 2 ? voter : null;
    voters = 3 - voters;
    settled = false;
    return true;
  }

  boolean replace(Machine machine) {
    if (!canReplace(machine)) {
      return false;
    }
    retiring = machine;
    settled = false;
    return true;
  }

  /** Whether nothing is left to do. */
  boolean isSettled() {
    return settled && retiring == null;
  }

  /** Whether that machine's member may have been removed. */
  @SuppressWarnings("ReferenceEquality")
  boolean isRetiring(Machine machine) {
    return retiring == machine || removed == machine;
  }

  @SuppressWarnings("ReferenceEquality")
  private void poll() {
    start();
    Machine target = random.pick(world.members());
    if (target.state() == Machine.State.RUNNING && !target.api().cluster().alarms().isEmpty()) {
      target.after(0, Kind.MEMBER, () -> makeRoom(target));
    }
    if (target.state() == Machine.State.RUNNING && random.oneIn(MISTAKE_ONE_IN)) {
      target.after(0, Kind.MEMBER, () -> sendInvalidRequest(target));
    }
    if (target.state() == Machine.State.RUNNING) {
      startAdded(target, target.api().cluster().members());
    }
    if (isSettled() || polling) {
      return;
    }
    if (target.state() != Machine.State.RUNNING || target == retiring) {
      return;
    }
    polling = true;
    boolean[] answered = {false};
    target.after(
        0,
        Kind.MEMBER,
        () ->
            target
                .api()
                .reads()
                .linearize(
                    new ReadReply() {
                      @Override
                      public void ready(View view) {
                        answered[0] = true;
                        polling = false;
                        act(target, target.api().cluster().members());
                      }

                      @Override
                      public void failed(EtcdError error) {
                        answered[0] = true;
                        polling = false;
                      }
                    }));
    watchProcess(target, target.life(), () -> answered[0]);
  }

  /** A member that lags holds a read until it has caught up, so its process may end much later. */
  private void watchProcess(Machine target, int life, BooleanSupplier isAnswered) {
    world.schedule.after(
        10_000 * MILLI,
        () -> {
          if (target.life() != life) {
            polling = false;
          } else if (!isAnswered.getAsBoolean()) {
            watchProcess(target, life, isAnswered);
          }
        });
  }

  /**
   * Sends an invalid request, as an operator might by mistake. It is written to the log before it
   * is refused, and must then have no effect on any member that replays it. These requests are
   * always refused: one of the addresses is in use, and the ID never existed.
   */
  private void sendInvalidRequest(Machine target) {
    if (random.oneIn(4)) {
      change(target, new MemberChange.Remove(UNKNOWN_ID));
      return;
    }
    List<String> everyUrl = new ArrayList<>();
    for (int place = 0; place < world.capacity(); place++) {
      everyUrl.add(SimWorld.peerUrl(place));
    }
    change(target, new MemberChange.Add(everyUrl, random.nextBoolean()));
  }

  /** Handles a full store: compacts old revisions, then disarms the alarms. */
  private void makeRoom(Machine target) {
    MemberApi memberApi = target.api();
    long revision = memberApi.reads().view().revision();
    HistoryRecorder.Call record =
        world.recorder.invoke(CLIENT, "m" + (target.place + 1), new Request.Compact(revision));
    CompactionRequest compaction =
        CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build();
    // Before the compaction is complete, the alarm would be raised again immediately; so wait for
    // it.
    memberApi
        .writes()
        .propose(
            CommandKind.COMPACTION,
            compaction.toByteArray(),
            Caller.SERVER,
            outcome -> {
              if (outcome instanceof CommandOutcome.Compacted compacted) {
                record.answered(new RecordedReply.Compact(compacted.revision()));
              } else if (outcome instanceof CommandOutcome.Failed failed) {
                record.failed(failed.error().text());
              }
              for (Alarm alarm : memberApi.cluster().alarms()) {
                disarm(memberApi, alarm);
              }
            });
  }

  private void disarm(MemberApi memberApi, Alarm alarm) {
    if (alarm.type() != Alarm.NOSPACE) {
      throw BrokenPromiseException.safety(
          "alarm", "member " + alarm.memberId() + " reports corrupt data");
    }
    world.count("alarms answered");
    AlarmRequest request =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
            .setMemberID(alarm.memberId())
            .setAlarm(AlarmType.NOSPACE)
            .build();
    memberApi
        .writes()
        .propose(CommandKind.ALARM, request.toByteArray(), Caller.SERVER, outcome -> {});
  }

  /** Takes the next step that the member list requires; the list is read again afterwards. */
  private void act(Machine target, List<MemberInfo> members) {
    world.trace.mix(members.size());
    if (retiring != null) {
      retire(target, members);
      return;
    }
    if (startAdded(target, members)) {
      return;
    }
    List<MemberInfo> observers = new ArrayList<>();
    for (MemberInfo member : members) {
      if (member.learner() && MemberIds.isObserver(member.id())) {
        observers.add(member);
      } else if (member.learner()) {
        change(target, new MemberChange.Promote(member.id()));
        return;
      }
    }
    List<String> nextUrl = List.of(SimWorld.peerUrl(world.machines.size()));
    if (members.size() - observers.size() < voters) {
      if (!observers.isEmpty() && random.nextBoolean()) {
        change(target, new MemberChange.Promote(random.pick(observers).id()));
      } else {
        change(target, new MemberChange.Add(nextUrl, random.nextBoolean()));
      }
    } else if (observers.size() < world.settings.observers) {
      change(target, new MemberChange.Add(nextUrl, true, true));
    } else {
      settled = true;
    }
  }

  /** Needs no linearizable read, which a second voter makes impossible until it runs. */
  private boolean startAdded(Machine target, List<MemberInfo> members) {
    for (MemberInfo member : members) {
      if (placeOf(member) == world.machines.size()) {
        world.join(member, target.api().cluster().clusterId());
        return true;
      }
    }
    return false;
  }

  private void retire(Machine target, List<MemberInfo> members) {
    boolean isMember = members.stream().anyMatch(member -> member.id() == retiring.id());
    if (isMember) {
      change(target, new MemberChange.Remove(retiring.id()));
    } else {
      removed = retiring;
      retiring = null;
      // Not inside the answer of a process that this may end.
      world.schedule.after(0, removed::retire);
    }
  }

  private static int placeOf(MemberInfo member) {
    return SimWorld.placeOf(member.peerUrls().get(0));
  }

  private void change(Machine target, MemberChange change) {
    world.trace.line(Kind.MEMBER, target.place, "is asked to " + change);
    target.api().membership().changeMembers(change, outcome -> {});
  }
}
