package dev.balsa.jepsen.sim;

import dev.balsa.server.state.apply.ClusterFormat;
import dev.balsa.server.state.apply.CommandKind;
import dev.balsa.server.state.auth.Caller;

/**
 * Raises the cluster format early in three runs of four, as {@code cluster finish-upgrade} does.
 * The other runs keep the rules of an unfinished upgrade.
 */
final class UpgradeFinisher {
  private static final long MILLI = 1_000_000L;

  private final SimWorld world;
  private final SimRandom random;

  UpgradeFinisher(SimWorld world) {
    this.world = world;
    this.random = SimRandom.of(world.seed, "upgrade");
  }

  void start() {
    if (random.nextInt(4) > 0) {
      world.schedule.after(random.logBetween(100, 3_000) * MILLI, this::attempt);
    }
  }

  /** Tries until the format is raised. */
  void attempt() {
    for (Machine machine : world.machines) {
      if (machine.serves() && machine.leads() && !machine.api().cluster().etcdMode().isOn()) {
        if (machine.api().cluster().format() == ClusterFormat.LATEST) {
          world.count("upgrades finished");
          return;
        }
        byte[] raise = ClusterFormat.command(ClusterFormat.LATEST);
        machine
            .api()
            .writes()
            .propose(CommandKind.RAISE_FORMAT, raise, Caller.SERVER, outcome -> {});
      }
    }
    world.schedule.after(500 * MILLI, this::attempt);
  }
}
