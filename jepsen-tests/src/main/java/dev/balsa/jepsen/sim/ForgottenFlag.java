package dev.balsa.jepsen.sim;

import java.util.List;

/**
 * A voter of a healthy cluster restarts with {@code --force-new-cluster}, which is left from a
 * recovery or was never needed. The writes that the others acknowledged meanwhile must survive.
 */
record ForgottenFlag(Episode episode) {
  private static final long SECOND = 1_000_000_000L;

  void play() {
    SimWorld world = episode.world;
    world.count("mistake forgotten-flag");
    ManagedMachine forced = episode.voters().get(0);
    forced.forceNewCluster(true);
    boolean recovers = episode.random.nextBoolean();
    if (recovers) {
      episode.loseAllBut(List.of(forced));
      world.managed.machines().forEach(Machine::boot);
      episode.converge("the others follow the forced survivor");
      // Until the second voter has applied the promotion of the third, it needs the first.
      episode.pass(SECOND);
    }
    episode.expectOtherHistory();
    episode.stop(forced);
    for (long left = episode.random.between(1, 5); left > 0; left--) {
      episode.write(episode.random.pick(episode.allBut(List.of(forced))));
    }
    if (recovers && episode.random.nextBoolean()) {
      episode.isolate(List.of(forced)); // no leader answers, so it has to remember
    }
    forced.boot();
    episode.pass(episode.random.logBetween(1_000_000, Episode.SURVEY_NANOS));
    world.network.heal();
    episode.pass(Episode.SURVEY_NANOS);
    episode.converge("the member with the flag is an ordinary member");
    episode.requireWrites("forgotten-flag");
    forced.forceNewCluster(false);
  }
}
