package dev.balsa.jepsen.live.scenario;

import dev.balsa.programs.cluster.MemberFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;

/**
 * A member is restarted with other flags. It must serve its cluster's data or, if the flags are
 * wrong, refuse to start; the right flags must work afterwards.
 */
enum ChangedFlags {
  /** Values that only the first start reads. */
  OTHER_CLUSTER(true) {
    @Override
    MemberFlags apply(ScenarioRun run, int member, MemberFlags flags) {
      return flags
          .with("--initial-cluster", "m" + member + "=" + run.cluster.peerUrl(member))
          .with("--initial-cluster-state", "new")
          .with("--initial-cluster-token", "another");
    }
  },
  OTHER_LOG_DIRECTORY(true) {
    @Override
    MemberFlags apply(ScenarioRun run, int member, MemberFlags flags) throws IOException {
      return flags.with("--wal-dir", Files.createTempDirectory(run.cluster.directory(), "wal-"));
    }
  },
  OTHER_LIMITS(false) {
    @Override
    MemberFlags apply(ScenarioRun run, int member, MemberFlags flags) {
      return flags
          .with("--snapshot-count", run.random.nextInt(100, 5_000))
          .with("--max-wals", run.random.nextInt(1, 6));
    }
  },
  NO_KEY(true) {
    @Override
    MemberFlags apply(ScenarioRun run, int member, MemberFlags flags) {
      return flags.without(Deployment.KEY_FILE).without(Deployment.PREVIOUS_KEY_FILE);
    }
  },
  WRONG_KEY(true) {
    @Override
    MemberFlags apply(ScenarioRun run, int member, MemberFlags flags) throws IOException {
      return NO_KEY
          .apply(run, member, flags)
          .with(Deployment.KEY_FILE, new Deployment(run).newKey());
    }
  },
  NEW_KEY(false) {
    @Override
    MemberFlags apply(ScenarioRun run, int member, MemberFlags flags) throws IOException {
      return WRONG_KEY
          .apply(run, member, flags)
          .with(Deployment.PREVIOUS_KEY_FILE, flags.get(Deployment.KEY_FILE).orElseThrow());
    }
  };

  private final boolean isMistake;

  ChangedFlags(boolean isMistake) {
    this.isMistake = isMistake;
  }

  abstract MemberFlags apply(ScenarioRun run, int member, MemberFlags flags) throws IOException;

  /** A change that the operator may keep. */
  static ChangedFlags intended(ScenarioRun run) {
    return run.setup.has(Feature.ENCRYPTION) ? NEW_KEY : OTHER_LIMITS;
  }

  /** Restarts a member with a random change. */
  static void restart(ScenarioRun run, int member) throws IOException, InterruptedException {
    List<ChangedFlags> changes =
        run.setup.has(Feature.ENCRYPTION)
            ? List.of(values())
            : List.of(OTHER_CLUSTER, OTHER_LOG_DIRECTORY, OTHER_LIMITS);
    ChangedFlags change = changes.get(run.random.nextInt(changes.size()));
    MemberFlags right = run.cluster.flags(member);
    run.awaitProgress();
    run.fault(
        "flags changed",
        "member " + member + ", " + change.name().toLowerCase(Locale.ROOT).replace('_', ' '));
    long known = run.admin.revision(member, true);
    run.cluster.process(member).terminate();
    run.cluster.reconfigure(member, run.setup.program(), change.apply(run, member, right));
    if (change.isMistake) {
      run.cluster.process(member).launch();
      MistakenStart.servesOrRefuses(run, member, known);
      run.cluster.process(member).terminate();
      run.cluster.reconfigure(member, run.setup.program(), right);
    }
    run.restartMember(member);
  }
}
