package dev.balsa.server.member;

import dev.balsa.api.StatusResponse;
import dev.balsa.raft.RaftRole;
import dev.balsa.raft.RaftStatus;
import dev.balsa.server.member.membership.AutopilotConfig;
import dev.balsa.server.member.membership.ClusterObservation;
import dev.balsa.server.member.membership.GrowthPolicy;
import dev.balsa.server.member.membership.OptInPolicy;
import dev.balsa.server.member.membership.Step;
import dev.balsa.server.member.tasks.PeriodicTask;
import dev.balsa.server.member.tasks.TaskRun;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.platform.logging.Log;
import dev.balsa.server.state.apply.ClusterSnapshot;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.apply.CommandOutcome;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.server.state.auth.Caller;
import dev.balsa.server.state.command.AutopilotProto.Change;
import dev.balsa.server.state.command.AutopilotProto.Stored;
import dev.balsa.server.state.command.AutopilotProto.Update;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * The leader's task in a cluster that manages its own membership: observes the members, asks the
 * policy for the next step, logs it with its reason, and executes it. One step at a time, and only
 * in the term in which it was decided.
 */
public final class Autopilot implements PeriodicTask {

  private static final Log LOG = Log.of(Autopilot.class);

  private final LocalClusterView cluster;
  private final LocalWrites writes;
  private final PeerLink peers;
  private final HealthMonitor health;
  private final BooleanSupplier isRetiring;
  private final AutopilotConfig config;
  private final NodeConfig node;

  /** Null until this member leads. Written by the node agent. */
  private volatile Leadership leadership;

  /**
   * @param isRetiring whether this process has begun to stop
   */
  Autopilot(
      LocalClusterView cluster,
      LocalWrites writes,
      PeerLink peers,
      HealthMonitor health,
      BooleanSupplier isRetiring) {
    this.cluster = cluster;
    this.writes = writes;
    this.peers = peers;
    this.health = health;
    this.isRetiring = isRetiring;
    config = cluster.config().membership().autopilot();
    node = cluster.config().node();
  }

  /** Returns a reporter that knows what this autopilot waits for. */
  ClusterStatusReporter reporter() {
    return new ClusterStatusReporter(cluster, peers, health, this::waitingFor);
  }

  private String waitingFor() {
    Leadership now = leadership;
    ConsensusStatus status = cluster.status();
    return now != null && status.leader() && status.term() == now.term && isOn()
        ? now.waitingFor
        : "";
  }

  /** Whether the cluster manages its membership, or this member's settings ask for that. */
  public boolean isOn() {
    return config.enabled() || cluster.autopilot().enabled();
  }

  @Override
  public void run(TaskRun run) {
    long term = cluster.node().status().term();
    if (leadership == null || leadership.term != term) {
      leadership = new Leadership(term, run);
    }
    leadership.step();
  }

  /** The autopilot's work in one term. */
  private final class Leadership {
    private final long term;
    private final TaskRun run;
    private long nextQueryNanos;

    private volatile String waitingFor = "";

    Leadership(long term, TaskRun run) {
      this.term = term;
      this.run = run;
      nextQueryNanos = run.nowNanos();
    }

    void step() {
      if (cluster.autopilot().enabled()) {
        cluster.node().awaitRaftStatus(status -> true, run.awaiting(this::decide));
      } else if (isQueryDue()) {
        queryMembers();
      }
    }

    private void queryMembers() {
      if (cluster.etcdMode().isOn()) {
        waitFor("an operator to run balsactl finish-move: the cluster may have etcd members");
        return;
      }
      MemberStatus.ofOthers(cluster, peers::queriesTo, run.awaiting(this::optIn));
    }

    private void optIn(Map<Long, StatusResponse> statuses) {
      ClusterSnapshot now = cluster.state().cluster().snapshot();
      execute(
          now.autopilot().enabled() // by an entry of an earlier leader
              ? Step.NONE
              : OptInPolicy.next(now, cluster.memberId(), config.voters(), statuses),
          now);
    }

    private void decide(RaftStatus status) {
      if (status.role() != RaftRole.LEADER || status.term() != term) {
        return;
      }
      ClusterSnapshot now = cluster.state().cluster().snapshot();
      long self = cluster.memberId();
      // After a restart, the log says that this member is stopping until it has published.
      boolean stale = now.autopilot().profile(self).isStopping() && !isRetiring.getAsBoolean();
      if (now.autopilot().enabled() && !stale) {
        health.observe(term, now).ifPresent(seen -> decide(seen, now));
      }
    }

    private void decide(ClusterObservation seen, ClusterSnapshot now) {
      Step step = config.policy().next(seen);
      execute(step, now);
      if (step instanceof Step.Wait
          && config.enabled()
          && GrowthPolicy.mayRaise(seen, config.voters())
          && isQueryDue()) {
        MemberStatus.ofOthers(
            cluster,
            id -> peers.isConnected(id) ? peers.queriesTo(id) : PeerQueryService.UNREACHABLE,
            run.awaiting(
                statuses -> execute(GrowthPolicy.next(seen, config.voters(), statuses), now)));
      }
    }

    private boolean isQueryDue() {
      boolean due = run.nowNanos() - nextQueryNanos >= 0;
      if (due) {
        nextQueryNanos = run.nowNanos() + node.electionNanos();
      }
      return due;
    }

    /** An operator's command that is in the log first must not be overwritten. */
    private void raise(int voters, ClusterSnapshot decidedOn) {
      writes.propose(
          CommandKind.AUTOPILOT,
          Update.newBuilder()
              .setSetVoters(voters)
              .setSource(Stored.Source.SETTINGS)
              .build()
              .toByteArray(),
          Caller.ANONYMOUS,
          term,
          unapplied ->
              unapplied.stream().anyMatch(entry -> CommandKind.AUTOPILOT.begins(entry.data()))
                  || !cluster.autopilot().equals(decidedOn.autopilot()),
          CommandReply.during(run, _ -> {}));
    }

    private void execute(Step step, ClusterSnapshot now) {
      if (!(step instanceof Step.Wait)) {
        waitingFor = "";
      }
      switch (step) {
        case Step.Wait(String reason) -> waitFor(reason);
        case Step.Promote(long member, _) -> {
          log("promoting an observer", label(now, member), step);
          propose(change(Change.Kind.PROMOTE, member, now));
        }
        case Step.Demote(long member, _) -> {
          log("demoting a voter", label(now, member), step);
          propose(change(Change.Kind.DEMOTE, member, now));
        }
        case Step.Swap(long promoted, long demoted, _) -> {
          log("giving a voter's vote to an observer", label(now, promoted), step);
          propose(change(Change.Kind.SWAP, promoted, now).setOther(demoted));
        }
        case Step.Remove(long member, _) -> {
          log("removing an observer", label(now, member), step);
          propose(change(Change.Kind.REMOVE, member, now));
        }
        case Step.TransferLeadership(long member, _) -> {
          log("transferring leadership", label(now, member), step);
          cluster
              .node()
              .transferLeadership(
                  member,
                  run.awaiting(why -> ended(why == null ? null : NodeFailures.toError(why))));
        }
        case Step.Release(var members, _) -> {
          var labels = members.stream().map(id -> label(now, id));
          log("letting a member stop", labels.collect(Collectors.joining(", ")), step);
          propose(Update.newBuilder().setRelease(Update.Ids.newBuilder().addAllMembers(members)));
        }
        case Step.Enable(int voters, String reason) -> {
          LOG.info("autopilot: switching on", "voters", voters, "reason", reason);
          propose(Update.newBuilder().setEnable(voters));
        }
        case Step.Raise(int voters, String reason) -> {
          LOG.info("autopilot: raising the number of voters", "voters", voters, "reason", reason);
          raise(voters, now);
        }
        case Step.Disable(String reason) -> {
          LOG.info("autopilot: switching off", "reason", reason);
          propose(Update.newBuilder().setDisable(true));
        }
      }
    }

    private void propose(Update.Builder update) {
      writes.proposeUpdate(update, term, CommandReply.during(run, this::applied));
    }

    private void propose(Change.Builder change) {
      writes.proposeAutomatic(change, term, CommandReply.during(run, this::applied));
    }

    private void applied(CommandOutcome outcome) {
      ended(outcome instanceof CommandOutcome.Failed failed ? failed.error() : null);
    }

    private void ended(EtcdError error) {
      if (error == EtcdError.UNHEALTHY) {
        LOG.info("autopilot: the step had no effect, because the cluster has changed meanwhile");
      } else if (error != null && error != EtcdError.STOPPED) {
        LOG.warn("autopilot: the step failed; deciding again", "error", error.text());
      }
    }

    private void waitFor(String what) {
      if (!what.isEmpty() && !what.equals(waitingFor)) {
        LOG.info("autopilot: waiting", "for", what);
      }
      waitingFor = what;
    }
  }

  static Change.Builder change(Change.Kind kind, long memberId, ClusterSnapshot now) {
    return Change.newBuilder()
        .setKind(kind)
        .setMember(memberId)
        .setExpectedNumber(now.autopilot().voters())
        .addAllExpectedVoters(
            now.members().stream().filter(each -> !each.learner()).map(MemberInfo::id).toList());
  }

  private static void log(String action, String member, Step step) {
    log(action, member, step.reason());
  }

  static void log(String action, String member, String reason) {
    LOG.info("autopilot: " + action, "member", member, "reason", reason);
  }

  private static String label(ClusterSnapshot now, long id) {
    return now.members().stream()
        .filter(member -> member.id() == id)
        .map(MemberInfo::label)
        .findFirst()
        .orElse(Long.toHexString(id));
  }
}
