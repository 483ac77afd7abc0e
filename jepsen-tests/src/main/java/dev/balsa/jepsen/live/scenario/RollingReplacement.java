package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.client.LiveConnections.Account;
import dev.balsa.jepsen.live.client.LiveWorkload;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Replaces the members of one kind by those of another, one by one, with the commands of the
 * operator's guide, while clients with an account write, read, watch and hold leases.
 *
 * <pre>
 *   member add --learner  -&gt;  start  -&gt;  member promote  -&gt;  clients go there, not to the old one
 *   -&gt;  member remove  -&gt;  the old one ends by itself  -&gt;  all wait: every hash is the same
 * </pre>
 *
 * <p>Clients may only see errors while the leader changes.
 */
record RollingReplacement(ScenarioRun run) {
  /** The maximum for which the history can still be judged. */
  private static final int WRITERS = 24;

  private static final int WRITERS_IN_BRIEF = 8;

  /** A starting member needs some processor time on a small machine. */
  private static final int PAUSE_MILLIS = 100;

  /** Flags for both kinds of members that suit two cores shared by servers and clients. */
  static final List<String> FLAGS =
      List.of("--bcrypt-cost=4", "--heartbeat-interval=300", "--election-timeout=3000");

  private static final int MAX_END_SECONDS = 60;
  private static final Account ROOT = new Account("root", "secret");

  /** Only root may compact. */
  private static final Account CLIENT = new Account("app", "secret-too");

  /** Enables authentication. */
  void secure() throws IOException, InterruptedException {
    run.awaitLeader();
    for (String command :
        List.of(
            "role add root",
            "user add root:" + ROOT.password(),
            "user grant-role root root",
            "user add app:" + CLIENT.password(),
            "user grant-role app root",
            "auth enable")) {
      var unused = Replacement.etcdctl(run, false, command.split(" ", -1));
    }
    run.belongTo(CLIENT, ROOT);
  }

  static void load(ScenarioRun run) throws InterruptedException {
    run.load(run.pick(WRITERS, WRITERS_IN_BRIEF), List.of(LiveWorkload.values()), PAUSE_MILLIS);
  }

  /**
   * Replaces every member that runs another program.
   *
   * @param kills whether to kill members in between; in short runs, after one replacement
   */
  void toAll(Path program, boolean kills) throws IOException, InterruptedException {
    List<Integer> others =
        run.members.stream()
            .filter(member -> !run.cluster.process(member).isOf(program))
            .limit(kills ? run.pick(Integer.MAX_VALUE, 1) : Integer.MAX_VALUE)
            .toList();
    for (int old : others) {
      Leadership before = leadership();
      long failed = run.journal().failures();
      replace(old, program);
      if (leadership().equals(before) && run.journal().failures() != failed) {
        run.journal()
            .violation(
                (run.journal().failures() - failed)
                    + " requests failed while member "
                    + old
                    + " was replaced, though the leader stayed the same");
      }
      compare();
      if (kills) {
        kill();
      }
    }
  }

  /**
   * The term alone does not show a change: etcd 3.4 reports the term of the last entry that it has
   * applied, so a new leader briefly reports its predecessor's term.
   */
  private record Leadership(int leader, long term) {}

  private Leadership leadership() throws InterruptedException {
    int leader = run.awaitLeader();
    return new Leadership(leader, run.admin.status(leader).getRaftTerm());
  }

  /** Adds the new member first; then the old one is removed and ends by itself. */
  private void replace(int old, Path program) throws IOException, InterruptedException {
    int added = Replacement.add(run, program);
    run.connections.avoid(old, true);
    run.fault(old == run.awaitLeader() ? "leader removed" : "follower removed", "member " + old);
    Replacement.remove(run, old);
    if (!run.cluster.process(old).awaitExit(MAX_END_SECONDS)) {
      run.journal().violation("member " + old + " was removed but did not exit");
    }
    run.report("m" + added + " has replaced m" + old);
  }

  /** Checks that all members are running and have the same content. */
  void compare() throws InterruptedException {
    for (int member : run.members) {
      if (!run.cluster.process(member).isAlive()) {
        run.journal()
            .violation("member " + member + " stopped: " + run.cluster.process(member).log());
      }
    }
    run.report("all members agree at revision " + run.compareAtRest());
  }

  /** Kills and restarts one member of each kind, including the leader. */
  void kill() throws IOException, InterruptedException {
    int last = run.members.last();
    LiveFaults.kill(run, run.members.first());
    LiveFaults.kill(run, last);
    LiveFaults.kill(run, run.awaitLeader());
    compare();
  }
}
