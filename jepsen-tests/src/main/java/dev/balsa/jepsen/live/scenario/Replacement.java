package dev.balsa.jepsen.live.scenario;

import dev.balsa.api.StatusResponse;
import dev.balsa.programs.Etcdctl;
import dev.balsa.programs.cluster.LiveCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Replaces members with an operator's commands. A dead member is removed before its replacement is
 * added: while it is in the cluster, membership changes are refused as unhealthy.
 */
final class Replacement {
  private static final int MAX_ATTEMPTS = 300;
  private static final int RETRY_MILLIS = 100;

  /**
   * Errors after which an operator must retry: a member has been unreachable for some seconds, or
   * the learner has not caught up.
   */
  private static final List<String> NOT_YET =
      List.of("unhealthy cluster", "can only promote a learner member which is in sync");

  private Replacement() {}

  /** A follower dies permanently and is replaced. */
  static void ofAFollower(ScenarioRun run) throws IOException, InterruptedException {
    int dead = run.randomFollower();
    run.fault("follower dead for good", "member " + dead);
    run.cluster.process(dead).kill();
    run.awaitProgress();
    replace(run, dead);
  }

  static void replace(ScenarioRun run, int dead) throws IOException, InterruptedException {
    remove(run, dead);
    if (run.observers.remove(dead)) {
      Observers.add(run);
    } else {
      add(run, run.setup.program());
    }
    run.awaitProgress();
  }

  /** Removes a member with a request to the others. */
  static void remove(ScenarioRun run, int member) throws IOException, InterruptedException {
    Pattern line = Pattern.compile("(?m)^([0-9a-f]+), \\w+, m" + member + ",");
    String id = find(line, etcdctl(run, false, "member", "list"));
    run.members.remove(member);
    run.report(etcdctl(run, false, "member", "remove", id));
  }

  /** Adds a learner, waits until it has caught up, and promotes it; then clients use it, too. */
  static int add(ScenarioRun run, Path program) throws IOException, InterruptedException {
    LiveCluster.Newcomer newcomer = run.cluster.newcomer();
    int number = newcomer.number();
    String peerUrl = "--peer-urls=" + newcomer.peerUrl();
    String added = etcdctl(run, false, "member", "add", newcomer.name(), "--learner", peerUrl);
    String id =
        find(Pattern.compile("Member\\s+([0-9a-f]+) added (?:as learner )?to cluster"), added);
    String all = find(Pattern.compile("ETCD_INITIAL_CLUSTER=\"([^\"]*)\""), added);
    run.cluster.join(newcomer, all, program, new Deployment(run).ownFlags(number));
    run.introduce(number);
    run.report(newcomer.name() + " has joined: " + program.getFileName());
    // In etcd up to 3.4, a follower cannot forward this to its leader when authentication is
    // enabled.
    run.report(etcdctl(run, true, "member", "promote", id));
    awaitVoter(run, number);
    run.members.add(number);
    run.awaitCaughtUp(number);
    run.connections.avoid(number, false);
    return number;
  }

  private static void awaitVoter(ScenarioRun run, int member) throws InterruptedException {
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      StatusResponse status = run.admin.status(member);
      if (status != null && !status.getIsLearner()) {
        return;
      }
      Thread.sleep(RETRY_MILLIS);
    }
    throw new AssertionError("member " + member + " still considers itself a learner");
  }

  private static String find(Pattern wanted, String output) throws IOException {
    Matcher found = wanted.matcher(output);
    if (!found.find()) {
      throw new IOException("no " + wanted + " in etcdctl's output: " + output);
    }
    return found.group(1);
  }

  /**
   * Repeats a command until it succeeds, or fails for another reason than being too early.
   *
   * @param byLeader whether to send it only to the leader
   */
  static String etcdctl(ScenarioRun run, boolean byLeader, String... command)
      throws IOException, InterruptedException {
    Etcdctl.Output output = null;
    for (int i = 0; i < MAX_ATTEMPTS; i++) {
      List<Integer> requested = byLeader ? List.of(run.awaitLeader()) : List.copyOf(run.members);
      output = run.etcdctl(requested).run(command);
      String error = output.err();
      if (output.exit() == 0) {
        return output.out().strip();
      } else if (NOT_YET.stream().noneMatch(error::contains)) {
        break;
      }
      Thread.sleep(RETRY_MILLIS);
    }
    throw new IOException("etcdctl " + String.join(" ", command) + ": " + output);
  }
}
