package dev.balsa.jepsen.live.scenario;

import dev.balsa.jepsen.live.client.Journal;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.jepsen.live.client.LiveLoad;
import dev.balsa.jepsen.live.client.LiveWorkload;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.MemberFlags;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Members start with their usual flags on empty disks. The old disks are only put aside, and return
 * at the end, so that the run can continue with everything that was acknowledged.
 */
record WipedDisks(ScenarioRun run) {

  /** A new cluster has trimmed its log after so many writes, see {@link Soak#SHORT_LOG}. */
  private static final int WRITES_TO_TRIM = 2_000;

  private static final int WRITERS = 16;
  private static final int POLL_MILLIS = 50;

  /** Wipes one voter: it must refuse to start, or get the data from the others. */
  void one() throws IOException, InterruptedException {
    whileOthersRun(majority().subList(0, 1));
  }

  /** Wipes a majority while the rest runs: the wiped members must not found a cluster. */
  void wipeMajority() throws IOException, InterruptedException {
    whileOthersRun(majority());
  }

  private void whileOthersRun(List<Integer> wiped) throws IOException, InterruptedException {
    run.awaitProgress();
    long known = run.admin.revision(wiped.get(0), true);
    run.fault("disks wiped", "members " + wiped);
    wiped.forEach(member -> run.cluster.process(member).kill());
    startEmpty(wiped);
    List<Integer> refused = new ArrayList<>();
    for (int member : wiped) {
      if (MistakenStart.servesOrRefuses(run, member, known)) {
        disks(member).forEach(disk -> Scratch.delete(aside(disk)));
      } else {
        refused.add(member);
      }
    }
    putBack(refused);
    run.startMembers(refused);
    run.awaitProgress();
  }

  /**
   * Wipes a majority while all members are down. Nothing can keep it from founding a cluster with
   * the old IDs, so the clients' history ends here. When a member with the last copy of the data
   * returns, one side must stop, and the copy must survive.
   */
  void allButLastCopy() throws IOException, InterruptedException {
    run.awaitProgress();
    run.endLoad();
    List<Integer> wiped = majority();
    int last =
        run.voters().stream().filter(voter -> !wiped.contains(voter)).findFirst().orElseThrow();
    long revision = run.admin.revision(last, true);
    String before = MaintenanceWork.describeState(run.admin, last, revision);
    run.fault(
        "disks wiped, the rest down", "members " + wiped + "; member " + last + " has " + before);
    run.members.forEach(member -> run.cluster.process(member).kill());
    startEmpty(wiped);
    // A member that joined later looks for a running cluster instead.
    if (wiped.stream().allMatch(member -> isFounder(member, wiped))) {
      for (int member : wiped) {
        run.cluster.process(member).awaitReady();
      }
      write(wiped.get(0), run.random.nextBoolean() ? 1 : WRITES_TO_TRIM + revision);
      awaitStop(last, wiped);
    }
    run.members.forEach(member -> run.cluster.process(member).kill());
    putBack(wiped);
    run.startMembers(List.copyOf(run.members));
    String after = MaintenanceWork.describeState(run.admin, last, revision);
    if (!after.equals(before)) {
      throw new AssertionError(
          "member %d had the last copy, %s, and now has %s".formatted(last, before, after));
    }
  }

  /** Whether the member's flags make it found a cluster in which the wiped ones are a majority. */
  private boolean isFounder(int member, List<Integer> wiped) {
    MemberFlags flags = run.cluster.flags(member);
    return flags.get("--initial-cluster-state").isEmpty()
        && flags
            .get("--initial-cluster")
            .equals(run.cluster.flags(wiped.get(0)).get("--initial-cluster"));
  }

  /** Writes to the new cluster; these writes are not judged. */
  private void write(int member, long writes) throws InterruptedException {
    Journal journal = new Journal();
    try (LiveConnections connections = run.connect(member);
        LiveLoad load = new LiveLoad(connections, journal, "new", run.random.split())) {
      load.write(WRITERS, List.of(LiveWorkload.PUT), 0);
      ScenarioRun.awaitWrites(journal, writes);
    }
    run.report(
        "the wiped members have founded a cluster, and taken "
            + journal.acknowledgedWrites()
            + " writes");
  }

  private void awaitStop(int last, List<Integer> wiped) throws IOException, InterruptedException {
    ServerProcess process = run.cluster.process(last);
    process.launch();
    List<Integer> all = Stream.concat(Stream.of(last), wiped.stream()).toList();
    for (int i = 0; i < MistakenStart.MAX_SECONDS * 1_000 / POLL_MILLIS; i++) {
      for (int member : all) {
        if (!run.cluster.process(member).isAlive()) {
          run.report(
              "member "
                  + member
                  + " stops: "
                  + MistakenStart.lastLine(run.cluster.process(member)));
          return;
        }
      }
      if (process.wasReady()) {
        throw new AssertionError(
            "member %d, which had the last copy of the data, is ready as a member of a cluster with another history"
                .formatted(last));
      }
      Thread.sleep(POLL_MILLIS);
    }
    throw new AssertionError(
        "members with two histories do not stop; member %d says: %s"
            .formatted(last, MistakenStart.lastLine(process)));
  }

  /** A random majority of the voters. */
  private List<Integer> majority() {
    List<Integer> voters = new ArrayList<>(run.voters());
    Collections.rotate(voters, run.random.nextInt(voters.size()));
    return List.copyOf(voters.subList(0, voters.size() / 2 + 1));
  }

  private void startEmpty(List<Integer> wiped) throws IOException {
    for (int member : wiped) {
      for (Path disk : disks(member)) {
        Files.createDirectories(disk);
        Files.move(disk, aside(disk));
      }
      run.cluster.process(member).launch();
    }
  }

  private void putBack(List<Integer> wiped) throws IOException {
    for (int member : wiped) {
      for (Path disk : disks(member)) {
        Files.createDirectories(disk);
        Scratch.delete(disk);
        Files.move(aside(disk), disk);
      }
    }
  }

  private List<Path> disks(int member) {
    return List.of(run.cluster.data(member), new Deployment(run).backups(member));
  }

  private static Path aside(Path disk) {
    return disk.resolveSibling(disk.getFileName() + ".aside");
  }
}
