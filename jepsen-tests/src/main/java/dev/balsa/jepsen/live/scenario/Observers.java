package dev.balsa.jepsen.live.scenario;

import dev.balsa.api.Member;
import dev.balsa.api.MemberAddRequest;
import dev.balsa.api.MemberAddResponse;
import dev.balsa.api.ObserverMethods;
import dev.balsa.api.StatusResponse;
import dev.balsa.programs.cluster.LiveCluster;
import dev.balsa.programs.cluster.MemberFlags;
import io.grpc.CallOptions;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/** Members without a vote that serve the clients like all others. */
final class Observers {

  /** Spares a new cluster the seconds after which its members count as healthy. */
  static final List<String> FLAGS = List.of("--strict-reconfig-check=false");

  private static final int MAX_ATTEMPTS = 300;
  private static final int RETRY_MILLIS = 100;

  private Observers() {}

  /** Adds an observer and waits until it serves. */
  static void add(ScenarioRun run) throws IOException, InterruptedException {
    LiveCluster.Newcomer newcomer = run.cluster.newcomer();
    MemberAddResponse added = addWithRetry(run, newcomer.peerUrl());
    String initialCluster =
        added.getMembersList().stream()
            .map(member -> nameOf(member, newcomer) + "=" + member.getPeerURLs(0))
            .collect(Collectors.joining(","));
    run.cluster.join(
        newcomer,
        initialCluster,
        run.setup.program(),
        new MemberFlags(new Deployment(run).ownFlags(newcomer.number()))
            .with("--balsa-observer", true)
            .all());
    int number = newcomer.number();
    run.introduce(number);
    run.members.add(number);
    run.observers.add(number);
    run.awaitCaughtUp(number);
    run.connections.avoid(number, false);
    run.report(newcomer.name() + " observes");
  }

  private static String nameOf(Member member, LiveCluster.Newcomer newcomer) {
    return member.getName().isEmpty() ? newcomer.name() : member.getName();
  }

  /** Repeats the request while members do not count as healthy yet. */
  private static MemberAddResponse addWithRetry(ScenarioRun run, String peerUrl)
      throws InterruptedException {
    MemberAddRequest request = MemberAddRequest.newBuilder().addPeerURLs(peerUrl).build();
    for (int i = 0; ; i++) {
      try {
        return ClientCalls.blockingUnaryCall(
            run.administrators.channel(run.awaitLeader()),
            ObserverMethods.getMemberAddMethod(),
            CallOptions.DEFAULT,
            request);
      } catch (StatusRuntimeException e) {
        if (i == MAX_ATTEMPTS || !e.getMessage().contains("unhealthy cluster")) {
          throw e;
        }
        Thread.sleep(RETRY_MILLIS);
      }
    }
  }

  /**
   * All observers are killed, paused or cut off at once, and return later. The leader and its term
   * must stay the same.
   */
  static void loseAll(ScenarioRun run) throws IOException, InterruptedException {
    int leader = run.awaitLeader();
    long term = run.admin.status(leader).getRaftTerm();
    run.awaitProgress();
    Loss loss = Loss.values()[run.lostObservers++ % Loss.values().length];
    run.fault("all observers " + loss.text, run.observers.toString());
    for (int member : run.observers) {
      switch (loss) {
        case KILLED -> run.cluster.process(member).kill();
        case PAUSED -> run.cluster.process(member).pause();
        case CUT_OFF -> run.cluster.links().isolate(member);
      }
    }
    LiveFaults.awaitTimeouts();
    run.awaitProgress();
    run.fault("all observers return", run.observers.toString());
    run.cluster.links().heal();
    for (int member : run.observers) {
      if (loss == Loss.KILLED) {
        run.cluster.process(member).launch();
      } else if (loss == Loss.PAUSED) {
        run.cluster.process(member).resume();
      }
    }
    for (int member : run.observers) {
      run.cluster.process(member).awaitReady();
      run.awaitCaughtUp(member);
    }
    StatusResponse now = run.admin.status(leader);
    if (now == null
        || now.getRaftTerm() != term
        || now.getLeader() != now.getHeader().getMemberId()) {
      run.journal()
          .violation(
              "member %d led term %d before all observers were %s, and now says: %s"
                  .formatted(leader, term, loss.text, now));
    }
  }

  private enum Loss {
    KILLED("killed"),
    PAUSED("paused"),
    CUT_OFF("cut off");

    private final String text;

    Loss(String text) {
      this.text = text;
    }
  }
}
