package dev.balsa.tools.balsactl;

import dev.balsa.api.Member;
import dev.balsa.server.storage.store.DirectoryLock;
import dev.balsa.tools.balsautl.StoppedMemberDirectories;
import dev.balsa.tools.encryption.EncryptionFlags;
import dev.balsa.tools.output.FailureText;
import dev.balsa.tools.output.ShellWords;
import dev.balsa.wal.WalMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code balsactl member rebuild}.
 *
 * <p>A member that has lost part of its log may have cast votes or acknowledged entries that it no
 * longer knows. So it never comes back under its ID: it is removed and added as a new member with
 * the same name and addresses, and the other members bring it up to date. A voter comes back as a
 * voter, so the cluster has as many voters as before.
 */
@Command(
    name = "rebuild",
    description =
        "Prepares a damaged, stopped member to be rebuilt from the others: removes it from"
            + " the cluster, adds it again, sets its data aside (nothing is deleted), and"
            + " prints the flags to start it with. Set --endpoints to the other members. Fails if"
            + " the member is running or too few others are healthy. If interrupted, run the same"
            + " command again to resume.")
final class RebuildCommand extends CtlCommand {

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The member's data directory. From another machine, use --name instead.")
  private Path dataDir;

  @Option(
      names = "--wal-dir",
      paramLabel = "DIR",
      description = "The member's log directory, if it runs with --wal-dir.")
  private Path walDir;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description =
          "The member's name, if there is no --data-dir or it does not identify the member.")
  private String name;

  @Mixin private EncryptionFlags encryption;

  private ClusterChange cluster;

  @Override
  public Integer call() {
    if (dataDir == null && (name == null || walDir != null)) {
      throw new UserError(
          UserError.BAD_ARGS,
          walDir == null
              ? "member rebuild needs --data-dir or --name"
              : "--wal-dir needs --data-dir");
    }
    cluster = new ClusterChange(ctl());
    try {
      String flags = dataDir == null ? rebuildByName() : rebuildDirectory();
      terminal()
          .printError(
              (dataDir == null ? "On its machine, start it on an empty data directory" : "Start it")
                  + " with its other flags as before (addresses, TLS, encryption), and with:");
      terminal().println(RawBytes.of(flags));
      return 0;
    } catch (IOException e) {
      throw new UserError(UserError.FAILED, FailureText.of(e));
    }
  }

  /** Changes only the cluster; the plan is kept in the working directory meanwhile. */
  private String rebuildByName() throws IOException {
    Path planLocation =
        Path.of("balsa-member-%08x".formatted((ctl().flags().endpoints() + name).hashCode()));
    RebuildPlan plan = plan(planLocation, Optional.empty());
    cluster.remove(plan.id());
    List<Member> members = cluster.add(plan);
    RebuildPlan.remove(planLocation);
    return startWith(plan, members);
  }

  private String rebuildDirectory() throws IOException {
    StoppedMemberDirectories stopped;
    DirectoryLock lock;
    try {
      stopped = StoppedMemberDirectories.toRebuild(dataDir, walDir, encryption);
      lock = stopped.lockToRead();
    } catch (IOException e) {
      String hint = name == null ? "" : "; " + ClusterChange.otherMachineHint(name);
      throw new UserError(UserError.FAILED, FailureText.of(e) + hint);
    }
    RebuildPlan plan;
    List<Member> members;
    try (lock) {
      plan = plan(dataDir, stopped.identity());
      cluster.remove(plan.id());
      members = cluster.add(plan);
    }
    // Data with another ID were created after an interrupted attempt.
    if (stopped.identity().map(WalMetadata::nodeId).orElse(plan.id()) == plan.id()) {
      stopped
          .setAside(plan.id())
          .forEach(copy -> terminal().printError("Moved its data to " + copy));
    }
    RebuildPlan.remove(dataDir);
    return startWith(plan, members);
  }

  /**
   * @param planLocation the path beside which the plan is stored
   */
  private RebuildPlan plan(Path planLocation, Optional<WalMetadata> identity) throws IOException {
    Optional<RebuildPlan> interrupted = RebuildPlan.load(planLocation);
    if (interrupted.isPresent()) {
      terminal().printError("Resuming the rebuild of " + interrupted.get().name());
      return interrupted.get();
    }
    Member member = cluster.find(identity, name);
    cluster.requireStopped(member);
    cluster.requireQuorum(member);
    RebuildPlan plan =
        new RebuildPlan(
            member.getID(),
            member.getName(),
            String.join(",", member.getPeerURLsList()),
            member.getIsLearner());
    plan.save(planLocation);
    return plan;
  }

  private String startWith(RebuildPlan plan, List<Member> members) {
    List<String> all = new ArrayList<>();
    for (Member each : members) {
      boolean its = String.join(",", each.getPeerURLsList()).equals(plan.peerUrls());
      each.getPeerURLsList()
          .forEach(url -> all.add((its ? plan.name() : each.getName()) + "=" + url));
    }
    List<String> flags = new ArrayList<>(List.of("--name", plan.name()));
    if (dataDir != null) {
      flags.addAll(List.of("--data-dir", dataDir.toString()));
    }
    if (walDir != null) {
      flags.addAll(List.of("--wal-dir", walDir.toString()));
    }
    flags.addAll(encryption.arguments());
    flags.addAll(List.of("--initial-advertise-peer-urls", plan.peerUrls()));
    flags.addAll(List.of("--initial-cluster-state", "existing"));
    flags.addAll(List.of("--initial-cluster", String.join(",", all)));
    return ShellWords.join(flags);
  }
}
