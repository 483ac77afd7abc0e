package dev.balsa.tools.localcluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 2, unit = TimeUnit.MINUTES)
class LocalClusterTest {
  @TempDir Path directory;

  private ClusterProcess start(String... options) throws IOException {
    return new ClusterProcess(directory, options);
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  void startsAllMembersPrintsTheirEndpointsAndStopsThemOnRequest() throws Exception {
    try (ClusterProcess cluster = start()) {
      cluster.awaitLine("cluster | all 3 members serve clients. In another terminal:");
      cluster.awaitLine("etcdctl --endpoints " + cluster.endpoints());
      cluster.awaitLine("m2      | 12:31:02.389 info  ready to serve client requests  name=m2");
      ProcessHandle member = FakeServer.member(cluster.data(), 2);
      cluster.type("q");
      assertEquals(0, cluster.awaitExit());
      assertFalse(member.isAlive());
      assertEquals(
          3 * FakeServer.LAST_WORDS,
          cluster.lines().stream().filter(line -> line.contains("gently")).count());
    }
  }

  @Test
  void reportsADeadMemberWithItsLastLinesAndRestartsItOnRequest() throws Exception {
    try (ClusterProcess cluster = start()) {
      cluster.awaitLine("all 3 members serve clients");
      cluster.type("k 2");
      cluster.awaitLine("cluster | m2 was killed; its last log lines:");
      cluster.awaitLine("cluster |   12:31:02.389 info  ready to serve client requests  name=m2");
      cluster.awaitLine("2 of 3 members are left: the cluster still has a quorum");
      cluster.type("k 1");
      cluster.awaitLine("1 of 3 members are left: no quorum, writes fail until 2 are running");
      cluster.type("r m2");
      cluster.awaitLine("m2: restarting");
      cluster.awaitLines("ready to serve client requests  name=m2", 3);
      cluster.type("r 2");
      cluster.awaitLine("m2 is already running");
      cluster.type("k 9");
      cluster.awaitLines(TypedKeys.HELP, 2);
    }
  }

  @Test
  @Tag("extended")
  void addsAndWipesMembersAndStartsAddedOnesAgainInTheNextRun() throws Exception {
    try (ClusterProcess cluster = start("--members", "2")) {
      cluster.awaitLine("all 2 members serve clients");
      cluster.type("a");
      cluster.awaitLine("ready to serve client requests  name=m3");
      Path lost = Files.writeString(cluster.data().resolve("m2.etcd").resolve("lost"), "x");
      cluster.type("w 2");
      cluster.awaitLines("ready to serve client requests  name=m2", 2);
      assertFalse(Files.exists(lost));
      cluster.type("k 3");
      cluster.awaitLine("2 of 3 members are left: while most of the 2 voters run");
    }
    try (ClusterProcess cluster = start("--members", "2")) {
      cluster.awaitLine("all 3 members serve clients");
    }
  }

  @Test
  @Tag("extended")
  void restartsDeadMembersWithTheRestartFlag() throws Exception {
    try (ClusterProcess cluster = start("--restart", "--members", "1")) {
      cluster.awaitLine("all 1 members serve clients");
      cluster.type("k 1");
      cluster.awaitLine("m1: restarting");
    }
  }

  @Test
  @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
  @Tag("extended")
  void leavesNoMemberBehindHoweverItEnds() throws Exception {
    for (boolean forcibly : new boolean[] {false, true}) {
      try (ClusterProcess cluster = start("--fresh")) {
        cluster.awaitLine("all 3 members serve clients");
        ProcessHandle member = FakeServer.member(cluster.data(), 3);
        assertTrue(member.isAlive());
        cluster.signal(forcibly);
        member.onExit().get(60, TimeUnit.SECONDS);
      }
    }
  }

  @Test
  void reportsAPortInUseAndStartsNothing() throws Exception {
    try (ClusterProcess cluster = start();
        ServerSocket taken =
            new ServerSocket(cluster.peerPort(1), 1, InetAddress.getLoopbackAddress())) {
      assertEquals(1, cluster.restarted().awaitExit());
      cluster.awaitLine(
          "local-cluster: port " + taken.getLocalPort() + ", which m1 needs, is in use");
    }
  }

  @Test
  @Tag("extended")
  void keepsDataUnlessFreshAndRejectsDataOfAnotherCluster() throws Exception {
    Path data = directory.resolve("data");
    Path kept = Files.createDirectories(data.resolve("m1.etcd")).resolve("kept");
    Files.writeString(kept, "x");
    Path foreign = Files.writeString(data.resolve("notes.txt"), "mine");
    try (ClusterProcess cluster = start()) {
      assertEquals(1, cluster.awaitExit());
      cluster.awaitLine(
          "holds a cluster of 1: use --members 1 to start it, or --fresh to delete it");
    }
    try (ClusterProcess cluster = start("--members", "1")) {
      cluster.awaitLine("all 1 members serve clients");
      assertTrue(Files.exists(kept));
    }
    try (ClusterProcess cluster = start("--fresh")) {
      cluster.awaitLine("all 3 members serve clients");
      assertFalse(Files.exists(kept));
      assertTrue(Files.exists(foreign));
    }
  }

  @Test
  void explainsUsageErrors() throws Exception {
    try (ClusterProcess cluster = start("--members", "0")) {
      assertEquals(2, cluster.awaitExit());
      cluster.awaitLine("--members must be at least 1");
    }
    assertEquals(List.of(), MemberDirectories.found(directory.resolve("nowhere")));
  }
}
