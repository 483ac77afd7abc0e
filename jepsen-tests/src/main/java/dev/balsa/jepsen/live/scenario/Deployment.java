package dev.balsa.jepsen.live.scenario;

import com.google.protobuf.Empty;
import dev.balsa.api.MoveMethods;
import dev.balsa.jepsen.live.judge.AuditFiles;
import io.grpc.CallOptions;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/** Sets up a cluster with the {@link Feature}s of a run: flags, files and the operator's steps. */
record Deployment(ScenarioRun run) {

  static final String KEY_FILE = "--balsa-encryption-key-file";
  static final String PREVIOUS_KEY_FILE = "--balsa-encryption-previous-key-file";

  private static final int KEY_BYTES = 32;

  /** The flags that all members have, whether they run Balsa or etcd. */
  static List<String> commonFlags(Setup setup) {
    List<String> flags = new ArrayList<>();
    if (!setup.has(Feature.FROM_ETCD)) {
      flags.addAll(Soak.SHORT_LOG);
    }
    if (setup.has(Feature.USERS)) {
      flags.add("--bcrypt-cost=4");
    }
    if (setup.has(Feature.TLS)) {
      flags.addAll(setup.tls().flags());
      flags.addAll(setup.tls().peerFlags());
    }
    return flags;
  }

  /** The flags of a Balsa member that etcd does not know; creates the member's key. */
  List<String> ownFlags(int member) throws IOException {
    List<String> flags = new ArrayList<>();
    if (run.setup.has(Feature.FROM_ETCD)) {
      flags.addAll(Soak.SHORT_LOG);
      flags.add("--max-learners=8"); // observers count as learners until the move is finished
    }
    if (run.setup.has(Feature.ENCRYPTION)) {
      flags.add(KEY_FILE + "=" + newKey());
    }
    if (run.setup.has(Feature.AUDIT)) {
      flags.add("--balsa-audit-log=" + AuditFiles.path(run.cluster, member));
      flags.add("--log-rotation-config-json={\"maxsize\":1000000}"); // the check reads one file
    }
    if (run.setup.has(Feature.BACKUPS)) {
      flags.add("--balsa-backup-dir=" + backups(member));
      flags.add("--balsa-backup-interval=20s");
      flags.add("--balsa-backup-lag=1s");
      flags.add("--balsa-backup-unencrypted");
    }
    return flags;
  }

  Path backups(int member) {
    return run.cluster.directory().resolve("m" + member + ".backups");
  }

  Path newKey() throws IOException {
    byte[] key = new byte[KEY_BYTES];
    run.random.nextBytes(key);
    Path file = Files.createTempFile(run.cluster.directory(), "key-", ".txt");
    return Files.writeString(file, HexFormat.of().formatHex(key));
  }

  /** Gives a member that is down the program under test and the flags of its features. */
  void install(int member) throws IOException {
    run.cluster.reconfigure(
        member, run.setup.program(), run.cluster.flags(member).plus(ownFlags(member)));
  }

  /** Finishes the move from etcd while clients are working; a second time changes nothing. */
  void finishMove() throws InterruptedException {
    run.awaitProgress();
    run.fault("move from etcd finished", "through the leader");
    var unused =
        ClientCalls.blockingUnaryCall(
            run.administrators.channel(run.awaitLeader()),
            MoveMethods.getFinishMoveMethod(),
            CallOptions.DEFAULT,
            Empty.getDefaultInstance());
    run.awaitProgress();
  }

  /** Takes the steps that follow the start of the first members. */
  void complete(int observers) throws IOException, InterruptedException {
    if (run.setup.has(Feature.USERS)) {
      new RollingReplacement(run).secure();
    }
    if (run.setup.has(Feature.FROM_ETCD)) {
      for (int member : run.members) {
        run.awaitLeader();
        run.cluster.process(member).terminate();
        install(member);
        run.restartMember(member);
        run.report("Balsa has taken over member " + member);
      }
    }
    for (int i = 0; i < observers; i++) {
      Observers.add(run);
    }
  }
}
