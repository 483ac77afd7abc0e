package dev.balsa.jepsen.sweep;

import dev.balsa.programs.Scratch;
import dev.balsa.server.storage.archive.BackupName;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;

/**
 * What a member does while one of its operations fails. A point belongs to the first scenario that
 * reaches it, so those with data to lose come first.
 */
enum Scenario {
  RESTART_AFTER_CRASH {
    @Override
    void prepare(Trial trial) throws IOException {
      super.prepare(trial);
      TrialMember member = trial.member;
      trial.require(trial.start(member) && member.client.write(3));
      Path image = member.directory.resolveSibling("image");
      trial.copyWhenIdle(member.directory, image);
      trial.stop(member);
      Scratch.delete(member.directory);
      Files.move(image, member.directory);
    }

    @Override
    boolean run(Trial trial) {
      trial.arm();
      return trial.start(trial.member);
    }
  },

  FIRST_START {
    @Override
    void prepare(Trial trial) {
      // no data
    }

    @Override
    boolean run(Trial trial) {
      trial.arm();
      return trial.start(trial.member);
    }
  },

  /** Reads from tables that are not cached, logs each call as slow, and verifies all files. */
  READS {
    @Override
    boolean run(Trial trial) {
      trial.member.flags.put("warning-unary-request-duration", "1ns");
      trial.startAndArm();
      return trial.member.client.read() && trial.verify();
    }
  },

  /** Writes across segments and checkpoints, until old segments are released. */
  WRITES {
    @Override
    boolean run(Trial trial) {
      trial.startAndArm();
      SweepClient client = trial.member.client;
      // The segments of an embedded member have their full size.
      return client.write(KEYS) && (!trial.variant.isEmbedded() || client.fill(17, 1 << 20));
    }
  },

  /** A watch catches up with the history and follows new writes, and a lease expires. */
  WATCH_AND_LEASE {
    @Override
    boolean run(Trial trial) {
      trial.startAndArm();
      SweepClient client = trial.member.client;
      client.watch();
      return client.write(1)
          && trial.await(client::isWatchDone)
          && client.putWithLease()
          && trial.await(client::hasLeaseExpired)
          && client.write(1)
          && trial.await(client::isWatchDone);
    }

    @Override
    void checkRunning(Trial trial) {
      trial.expectWhileRunning("a watch is silent", trial.member.client::isWatchDone);
      trial.expectWhileRunning("a lease does not expire", trial.member.client::hasLeaseExpired);
    }

    @Override
    void checkResult(Trial trial) {
      trial.expect("the expiry of a lease", trial.member.client::hasLeaseExpired);
    }
  },

  COMPACTION {
    @Override
    boolean run(Trial trial) {
      SweepClient client = trial.member.client;
      trial.require(trial.start(trial.member) && client.fill(2, 1));
      trial.arm();
      return client.compact() && client.defragment();
    }
  },

  SHUTDOWN {
    @Override
    boolean run(Trial trial) {
      SweepClient client = trial.member.client;
      trial.require(trial.start(trial.member) && client.write(KEYS / 2));
      // The last write must not end a segment, or the stop would have nothing to sync.
      trial.require(client.fill(1, StandaloneRun.SEGMENT_BYTES) && client.write(1));
      trial.arm();
      trial.stop(trial.member);
      return true;
    }
  },

  /** Takes a scheduled backup, archives the log, and sends a snapshot to a client. */
  BACKUP {
    @Override
    boolean run(Trial trial) throws IOException {
      backUp(trial.member);
      trial.arm();
      return trial.start(trial.member)
          && trial.await(() -> hasBackup(trial.member))
          && trial.member.client.saveSnapshot();
    }

    // The backups that were taken despite the failure must have every write.
    @Override
    void checkResult(Trial trial) throws IOException {
      trial.expect("a backup", () -> hasBackup(trial.member));
      trial.stop(trial.member);
      Scratch.delete(trial.member.dataDir());
      RESTORE.configure(trial);
      trial.expectStart(trial.member);
      trial.expect("a read of the restored data", trial.member.client::read);
    }

    @Override
    void configure(Trial trial) {
      join(trial.member, trial.member);
    }
  },

  /** Starts on an empty disk, and restores the newest backup and the archived log. */
  RESTORE {
    @Override
    void configure(Trial trial) throws IOException {
      join(trial.member, trial.member);
      backUp(trial.member);
      trial.member.flags.put("balsa-backup-restore", "true");
    }

    @Override
    void prepare(Trial trial) {
      TrialMember member = trial.member;
      trial.require(
          trial.start(member) && trial.await(() -> hasBackup(member)) && member.client.write(KEYS));
      trial.stop(member);
      Scratch.delete(member.dataDir());
    }

    @Override
    boolean run(Trial trial) {
      trial.arm();
      return trial.start(trial.member);
    }
  },

  /** The only voter sends a snapshot to an observer that lags. */
  SEND_SNAPSHOT {
    @Override
    void configure(Trial trial) {
      join(trial.member, trial.member);
      join(trial.peer, trial.member);
    }

    @Override
    void prepare(Trial trial) {
      leaveBehind(trial, trial.member, trial.peer);
    }

    @Override
    boolean run(Trial trial) {
      trial.startAndArm();
      return trial.start(trial.peer);
    }

    // The observer stops first, or the voter would take seconds to hand its vote over.
    @Override
    void stop(Trial trial) {
      trial.stop(trial.peer);
      super.stop(trial);
    }

    // A damaged voter may have handed its vote to the receiver. Its files are sound again.
    @Override
    void beforeRestart(Trial trial) {
      if (trial.hasFoundDamage()) {
        Scratch.delete(trial.member.dataDir().resolve("member/damaged"));
        trial.peer.launch();
      }
    }

    @Override
    void checkResult(Trial trial) {
      trial.expectStart(trial.peer);
      trial.expect("a read from the receiver", trial.peer.client::read);
    }
  },

  RECEIVE_SNAPSHOT {
    @Override
    void configure(Trial trial) {
      join(trial.peer, trial.peer);
      join(trial.member, trial.peer);
    }

    @Override
    void prepare(Trial trial) {
      leaveBehind(trial, trial.peer, trial.member);
    }

    @Override
    boolean run(Trial trial) {
      trial.require(trial.start(trial.peer));
      trial.arm();
      return trial.start(trial.member);
    }
  },

  /** An observer that has recorded damage sets its data aside, and joins again. */
  REBUILD {
    @Override
    void configure(Trial trial) throws IOException {
      RECEIVE_SNAPSHOT.configure(trial);
    }

    @Override
    void prepare(Trial trial) throws IOException {
      RECEIVE_SNAPSHOT.prepare(trial);
      Files.writeString(trial.member.dataDir().resolve("member/damaged"), "its store is damaged\n");
    }

    @Override
    boolean run(Trial trial) throws IOException {
      return RECEIVE_SNAPSHOT.run(trial);
    }
  },

  /** The only voter is forced to form a new cluster, which an observer then joins. */
  RECOVERY {
    @Override
    void configure(Trial trial) throws IOException {
      SEND_SNAPSHOT.configure(trial);
    }

    @Override
    boolean run(Trial trial) {
      trial.member.flags.put("force-new-cluster", "true");
      trial.member.flags.put("balsa-backup-unencrypted", "true"); // it saves the history first
      trial.arm();
      return trial.start(trial.member) && trial.start(trial.peer);
    }

    @Override
    void checkRunning(Trial trial) {
      if (trial.member.hasStarted()) {
        if (trial.peer.run() == null) {
          trial.peer.launch();
        }
        trial.expectWhileRunning("no member can join it", trial.peer::hasStarted);
      }
    }

    @Override
    void stop(Trial trial) {
      SEND_SNAPSHOT.stop(trial);
    }
  };

  private static final int KEYS = 40;

  /** Sets the flags, before both {@link #prepare} and {@link #run}. */
  void configure(Trial trial) throws IOException {}

  /** Creates the {@link Fixture}; by default that of a stopped member with some history. */
  void prepare(Trial trial) throws IOException {
    SweepClient client = trial.member.client;
    trial.require(trial.start(trial.member) && client.fill(KEYS / 4, 100) && client.write(KEYS));
    trial.stop(trial.member);
  }

  /** Runs the steps up to the first that fails; returns whether all have succeeded. */
  abstract boolean run(Trial trial) throws IOException;

  /** Checks the work that has outlasted the failure, before the member is stopped. */
  void checkRunning(Trial trial) {}

  /** Stops the member after the failure has ended. */
  void stop(Trial trial) {
    trial.stop(trial.member);
  }

  /** Starts what the member needs for its start after the failure. */
  void beforeRestart(Trial trial) {}

  /** Checks that the work of the scenario gets done, when the member runs again. */
  void checkResult(Trial trial) throws IOException {}

  private static void join(TrialMember member, TrialMember voter) {
    member.flags.put("balsa-join", URI.create(voter.flags.get("listen-peer-urls")).getAuthority());
    member.flags.put("balsa-voters", "1");
    member.flags.put("balsa-founders", "1");
  }

  /** Founds a cluster in which the observer has missed more than the voter's log still has. */
  private static void leaveBehind(Trial trial, TrialMember voter, TrialMember observer) {
    trial.require(trial.start(voter) && voter.client.write(3) && trial.start(observer));
    trial.stop(observer);
    for (int i = 0; i < 2; i++) {
      trial.require(voter.client.write(KEYS));
      trial.stop(voter);
      trial.require(trial.start(voter));
    }
    trial.stop(voter);
  }

  private static void backUp(TrialMember member) throws IOException {
    Path backups = Files.createDirectories(member.directory.resolve("backups"));
    member.flags.put("balsa-backup-dir", backups.toString());
    member.flags.put("balsa-backup-lag", "1s");
    member.flags.put("balsa-backup-unencrypted", "true");
    member.flags.put("max-wals", "0"); // or the tiny log is released before it is archived
  }

  private static boolean hasBackup(TrialMember member) {
    return hasBackup(member.directory.resolve("backups").toFile());
  }

  private static boolean hasBackup(File file) {
    File[] children = file.listFiles();
    return children == null
        ? BackupName.parse(file.getName()).isPresent()
        : Arrays.stream(children).anyMatch(Scenario::hasBackup);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
