package dev.balsa.jepsen.apps;

import static dev.balsa.jepsen.apps.AppRun.MILLI;
import static dev.balsa.jepsen.apps.AppRun.SECOND;

import com.google.protobuf.ByteString;
import dev.balsa.api.AlarmRequest;
import dev.balsa.api.AlarmType;
import dev.balsa.api.CompactionRequest;
import dev.balsa.api.Compare;
import dev.balsa.api.DeleteRangeRequest;
import dev.balsa.api.KVGrpc;
import dev.balsa.api.LeaseGrpc;
import dev.balsa.api.LeaseRevokeRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.RequestOp;
import dev.balsa.api.TxnRequest;
import dev.balsa.jepsen.apps.StoreMirror.Stored;
import dev.balsa.jepsen.sim.MemberProcess;
import dev.balsa.jepsen.sim.SimRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Starts and ends the faults that come from outside an application; {@link Actor} causes the
 * others. It remembers what the stated delays of the client depend on.
 */
final class AppNemesis {

  private static final long MAX_SPAN_MILLIS = 8_000;

  /** The time in which a client replaces a silent connection and its streams. */
  private static final long RECONNECT_NANOS = 20 * SECOND;

  private final AppRun run;
  private final SimRandom random;
  private final List<Runnable> injections = new ArrayList<>();
  private final List<String> queues = new ArrayList<>();
  private final long meanNanos;

  // Only accessed by key. Keys are known by the revision of their creation.
  private final Set<Long> deleting = new HashSet<>();
  private final Set<Long> revoking = new HashSet<>();
  private final Map<Long, Long> deleted = new HashMap<>();
  private final Map<Application, Long> connectedFrom = new HashMap<>();

  private boolean clusterFaultsEnded;
  private long clusterSoundFrom;
  private long restoredNanos = -1;

  /** When the last fault that has begun ends. */
  private long endNanos;

  AppNemesis(AppRun run) {
    this.run = run;
    random = SimRandom.of(run.seed, "faults of applications");
    meanNanos = random.logBetween(400, 4_000) * MILLI;
    add(AppFault.KILL, Application::kill);
    add(AppFault.CLOSE, Application::close);
    add(AppFault.PAUSE, victim -> pause(victim, false));
    add(AppFault.SLEEP, victim -> pause(victim, true));
    add(AppFault.DATE, victim -> victim.process.moveWallClock(random.between(-60_000, 60_000)));
    add(AppFault.MEMORY, this::exhaustMemory);
    add(AppFault.STALL, this::stall);
    add(AppFault.LOSS, victim -> onRoutes(victim, Route::lose));
    add(AppFault.LATE, victim -> onRoutes(victim, Route::makeLate));
    add(AppFault.QUOTA, any -> fillStore(run.now() + span()));
    add(AppFault.DELETE, any -> deleteKey());
    add(AppFault.REVOKE, any -> revokeLease());
    add(AppFault.COMPACT, any -> compact());
    add(AppFault.CLONE, run::startCopy);
    add(AppFault.GOAWAY, Application::receiveGoAway);
    if (!run.settings.isFailover()) {
      add(AppFault.SLOW, this::slowDown);
      add(AppFault.NAT, this::forgetConnection);
    }
    run.store.listen(this::changed);
  }

  private void add(AppFault fault, Consumer<Application> injection) {
    if (run.settings.has(fault)) {
      injections.add(
          () -> {
            List<Application> active = run.activeApplications();
            if (!active.isEmpty()) {
              Application victim = random.pick(active);
              run.cluster.count("fault " + fault);
              run.cluster.note("fault " + fault + " at " + victim.name);
              injection.accept(victim);
            }
          });
    }
  }

  /** Names a lock or election whose keys an operator may delete. */
  void addQueue(String name) {
    queues.add(name);
  }

  void start(long forNanos) {
    if (run.settings.has(AppFault.CLUSTER)) {
      clusterSoundFrom = Long.MAX_VALUE / 2;
      run.cluster.startFaults();
    }
    if (run.settings.has(AppFault.RESTORE)) {
      long backup = random.nextLong(forNanos / 2);
      run.after(backup, () -> backUp(random.logBetween(10, forNanos / 2 / MILLI - 1) * MILLI));
    }
    if (!injections.isEmpty()) {
      next();
    }
  }

  private void next() {
    run.after(
        random.between(0, 2 * meanNanos),
        () -> {
          if (run.hasFaults()) {
            random.pick(injections).run();
            next();
          }
        });
  }

  /** Ends the faults of the cluster; those of applications end by themselves. */
  void end() {
    clusterFaultsEnded = true;
    if (run.settings.has(AppFault.CLUSTER)) {
      run.cluster.endFaults();
      clusterSoundFrom = run.now() + RECONNECT_NANOS;
    }
  }

  boolean hasEnded() {
    return run.now() > endNanos;
  }

  private long span() {
    long nanos = random.between(1, random.nextBoolean() ? MAX_SPAN_MILLIS : 1_000) * MILLI;
    endNanos = Math.max(endNanos, run.now() + nanos);
    return nanos;
  }

  private void pause(Application victim, boolean sleep) {
    long nanos = span();
    victim.process.note("stands still for " + nanos / MILLI + " ms");
    if (sleep && victim.process.maySleep()) {
      victim.process.sleep(nanos);
    } else {
      victim.process.pause();
      run.after(nanos, victim.process::resume);
    }
    disconnect(victim, nanos);
  }

  private void exhaustMemory(Application victim) {
    long nanos = span();
    victim.process.failAllocations(random.nextBoolean() ? 1 : random.logBetween(2, 32));
    run.after(nanos, () -> victim.process.failAllocations(0));
    disconnect(victim, nanos);
  }

  private void stall(Application victim) {
    long nanos = span();
    int directions = random.nextInt(3);
    for (Route route : someRoutes(victim)) {
      route.hold(true, directions == 0 ? 0 : nanos);
      route.hold(false, directions == 1 ? 0 : nanos);
    }
    disconnect(victim, nanos);
  }

  private void slowDown(Application victim) {
    long nanos = span();
    victim.downlink.limit(random.logBetween(500, 50_000));
    run.after(nanos, () -> victim.downlink.limit(0));
    disconnect(victim, nanos);
  }

  private void forgetConnection(Application victim) {
    victim.forgetConnection();
    disconnect(victim, 0);
  }

  private void onRoutes(Application victim, BiConsumer<Route, Long> setOneIn) {
    long nanos = span();
    long oneIn = random.logBetween(2, 16);
    for (Route route : someRoutes(victim)) {
      setOneIn.accept(route, oneIn);
      run.after(nanos, () -> setOneIn.accept(route, 0L));
    }
    disconnect(victim, nanos);
    endNanos = Math.max(endNanos, run.now() + nanos + Route.MAX_LATE_MILLIS * MILLI);
  }

  private List<Route> someRoutes(Application victim) {
    List<Route> all = victim.addresses().stream().map(victim::route).toList();
    return random.nextBoolean() ? all : List.of(random.pick(all));
  }

  private void disconnect(Application victim, long nanos) {
    connectedFrom.merge(victim, run.now() + nanos + RECONNECT_NANOS, Math::max);
  }

  // ---- The operator.

  private void asOperator(Consumer<MemberProcess> action) {
    MemberProcess member = run.cluster.processAt(random.pick(run.cluster.urls()));
    if (member != null) {
      action.accept(member);
    }
  }

  /** Raises the alarm again and again, because the cluster's operator clears it. */
  private void fillStore(long untilNanos) {
    var alarm =
        AlarmRequest.newBuilder()
            .setAction(AlarmRequest.AlarmAction.ACTIVATE)
            .setAlarm(AlarmType.NOSPACE);
    asOperator(
        member ->
            member.send(
                MaintenanceGrpc.getAlarmMethod(), alarm.setMemberID(member.memberId()).build()));
    endNanos = Math.max(endNanos, run.now() + 5 * SECOND);
    if (run.now() + SECOND < untilNanos) {
      run.after(SECOND, () -> fillStore(untilNanos));
    }
  }

  private void deleteKey() {
    List<Stored> keys = queues.stream().flatMap(each -> run.store.queue(each).stream()).toList();
    if (keys.isEmpty()) {
      return;
    }
    Stored victim = random.pick(keys);
    deleting.add(victim.createRevision());
    ByteString key = ByteString.copyFromUtf8(victim.key());
    TxnRequest delete =
        TxnRequest.newBuilder()
            .addCompare(
                Compare.newBuilder()
                    .setKey(key)
                    .setTarget(Compare.CompareTarget.CREATE)
                    .setCreateRevision(victim.createRevision()))
            .addSuccess(
                RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key)))
            .build();
    asOperator(member -> member.send(KVGrpc.getTxnMethod(), delete));
  }

  private void revokeLease() {
    List<Long> ids = run.cluster.leases().stream().map(lease -> lease.id()).sorted().toList();
    if (!ids.isEmpty()) {
      var revoke = LeaseRevokeRequest.newBuilder().setID(random.pick(ids)).build();
      revoking.add(revoke.getID());
      asOperator(member -> member.send(LeaseGrpc.getLeaseRevokeMethod(), revoke));
    }
  }

  private void compact() {
    var compaction = CompactionRequest.newBuilder().setRevision(run.store.revision()).build();
    asOperator(member -> member.send(KVGrpc.getCompactMethod(), compaction));
  }

  private void backUp(long restoreAfterNanos) {
    Runnable restore = backUp();
    clusterSoundFrom = Math.max(clusterSoundFrom, run.now() + restoreAfterNanos + RECONNECT_NANOS);
    run.after(restoreAfterNanos, restore);
  }

  /** Takes the run's one backup, and returns an action that restores it. */
  Runnable backUp() {
    run.cluster.note("fault: backup");
    Runnable rewindMirror = run.store.save();
    run.cluster.backUp();
    return () -> {
      run.cluster.note("fault: restore");
      run.cluster.count("fault " + AppFault.RESTORE);
      run.cluster.restore();
      rewindMirror.run();
      restoredNanos = run.now();
      deleted.clear();
      if (run.settings.has(AppFault.CLUSTER) && !clusterFaultsEnded) {
        run.cluster.startFaults();
      }
    };
  }

  private void changed(Stored before, Stored after) {
    if (after == null
        && (deleting.contains(before.createRevision()) || revoking.contains(before.lease()))) {
      deleted.put(before.createRevision(), run.now());
    }
  }

  /** When an operator removed the key with this fencing token; negative if none did. */
  long deletedNanos(long fence) {
    return deleted.getOrDefault(fence, -1L);
  }

  /** Whether an operator has asked for the revocation of a lease. */
  boolean hasRevoked(long lease) {
    return revoking.contains(lease);
  }

  /** When the cluster was restored; negative if it was not. */
  long restoredNanos() {
    return restoredNanos;
  }

  /** Whether a fault has ever kept an application from the members. */
  boolean hasDisconnected(Application application) {
    return connectedFrom.containsKey(application);
  }

  /** For how long nothing has kept an application from a member with a leader; may be negative. */
  long connectedNanos(Application application) {
    return run.now() - Math.max(clusterSoundFrom, connectedFrom.getOrDefault(application, 0L));
  }
}
