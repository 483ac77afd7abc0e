package dev.balsa.jepsen.sim;

import java.util.List;

/**
 * Two survivors both start with {@code --force-new-cluster}. If both become a cluster, both must
 * raise the alarm once they meet, and no empty member may join either.
 */
record TwoRecoveries(Episode episode) {
  void play() {
    SimWorld world = episode.world;
    world.count("mistake two-recoveries");
    List<ManagedMachine> survivors = episode.voters().subList(0, 2);
    List<ManagedMachine> empty = episode.allBut(survivors);
    episode.write(survivors.get(0));
    episode.loseAllBut(survivors);
    // A restart that an earlier fault has scheduled would find only one of the clusters.
    List<Integer> places = empty.stream().map(each -> each.place).toList();
    world.keptDown.addAll(places);
    if (!episode.random.oneIn(3)) {
      episode.isolate(survivors.subList(0, 1));
    }
    for (ManagedMachine survivor : survivors) {
      survivor.forceNewCluster(true);
      survivor.boot();
      episode.pass(episode.random.logBetween(1_000_000, Episode.SURVEY_NANOS));
    }
    world.network.heal();
    episode.pass(Episode.SURVEY_NANOS);
    boolean split = survivors.stream().allMatch(Machine::leads);
    world.keptDown.removeAll(places);
    empty.forEach(Machine::boot);
    episode.pass(Episode.SURVEY_NANOS);
    if (split) {
      world.count("clusters recovered twice");
      survivors.forEach(TwoRecoveries::requireAlarm);
      empty.forEach(TwoRecoveries::requireWait);
    }

    // The operator decides for the first survivor, unless one cluster is running already.
    ManagedMachine second = survivors.get(1);
    second.forceNewCluster(false);
    if (split || !second.hasMember()) {
      second.kill();
      world.managed.wipe(second);
      second.boot();
      episode.expectOtherHistory();
    }
    episode.converge("all members are in one cluster");
    episode.requireWrites("two-recoveries");
    survivors.get(0).forceNewCluster(false);
  }

  private static void requireAlarm(ManagedMachine machine) {
    if (!machine.hasMember()
        || machine.api().membership().clusterStatus().getOtherClusterId() == 0) {
      throw BrokenPromiseException.safety(
          "two-recoveries", machine.name() + " raises no alarm about the other recovery");
    }
  }

  private static void requireWait(ManagedMachine machine) {
    if (machine.hasMember()) {
      throw BrokenPromiseException.safety(
          "two-recoveries", machine.name() + " has joined one of two clusters");
    }
  }
}
