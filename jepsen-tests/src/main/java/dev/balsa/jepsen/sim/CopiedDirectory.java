package dev.balsa.jepsen.sim;

import java.util.List;

/**
 * A voter's data directory is copied and started at another address. The copy must exit, and must
 * not run either when a supervisor restarts it while it cannot reach the original.
 */
record CopiedDirectory(Episode episode) {
  void play() {
    SimWorld world = episode.world;
    if (world.machines.size() == ManagedCluster.CAPACITY) {
      return;
    }
    world.count("mistake copied-directory");
    ManagedMachine original = episode.voters().get(0);
    long id = original.id();
    episode.stop(original);
    DirectoryCopy data = DirectoryCopy.of(original);
    original.boot();
    episode.converge("the original is back");
    if (original.id() != id) {
      return; // it was away for so long that it was removed
    }

    ManagedMachine copy = world.managed.addMachine();
    data.putOn(copy);
    copy.expectRefusal();
    copy.boot();
    requireExit(copy, "beside the original");
    episode.isolate(List.of(original));
    copy.boot();
    requireExit(copy, "while the original is cut off");
    world.network.heal();
    world.managed.takeAway(copy);
    episode.write(episode.random.pick(episode.allBut(List.of(original))));
    episode.converge("the cluster is whole without the copy");
    episode.requireWrites("copied-directory");
  }

  private void requireExit(ManagedMachine copy, String when) {
    episode.pass(Episode.SURVEY_NANOS / 2);
    if (copy.isUp()) {
      throw BrokenPromiseException.safety("copied-directory", "the copy keeps running " + when);
    }
  }
}
