package dev.balsa.jepsen.live;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.balsa.api.ClusterGrpc;
import dev.balsa.api.DefragmentRequest;
import dev.balsa.api.MaintenanceGrpc;
import dev.balsa.api.MemberListRequest;
import dev.balsa.jepsen.history.ApiRequestConverter;
import dev.balsa.jepsen.history.RecordedReply;
import dev.balsa.jepsen.history.Request;
import dev.balsa.jepsen.live.client.LiveConnections;
import dev.balsa.jepsen.live.cluster.LoopDisk;
import dev.balsa.programs.Eventually;
import dev.balsa.programs.Scratch;
import dev.balsa.programs.ServerProcess;
import dev.balsa.programs.cluster.LiveCluster;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** How member processes start and stop: what they require, and what they refuse. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs a POSIX shell")
class ProcessLifeTest {

  private static final Path PROGRAM =
      Path.of(System.getProperty("live.server", "../server/bin/balsa"));

  private static final int LOST = 0;
  private static final int LEFT = 1;
  private static final int SIZE = 3;

  /** The exit code after a second signal during shutdown. */
  private static final int SECOND_SIGNAL = 130;

  private static final int TIMEOUT_SECONDS = 120;

  /** The field behind the name of a thread. */
  private static final int NICENESS = 16;

  /**
   * The niceness of threads that let others go first, and still get a share of a busy processor.
   */
  private static final int LOW = 4;

  private static Path program() {
    assertTrue(Files.isExecutable(PROGRAM), () -> PROGRAM.toAbsolutePath() + " is not there");
    return PROGRAM.toAbsolutePath().normalize();
  }

  private static void awaitLogLine(ServerProcess server, String words) throws InterruptedException {
    assertTrue(server.awaitSaid(words, TIMEOUT_SECONDS), server::log);
  }

  private static RecordedReply send(ManagedChannel member, Request request) {
    return ApiRequestConverter.send(member, request, TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
  }

  private static long countBefore(ManagedChannel member) {
    return ((RecordedReply.Range) send(member, Request.Range.of("before", ""))).count();
  }

  private static void put(ManagedChannel member, String key) {
    Eventually.until(
        "a leader",
        () -> {
          try {
            send(member, Request.Put.of(key, key));
            return true;
          } catch (StatusRuntimeException electing) {
            assertEquals(Status.Code.UNAVAILABLE, electing.getStatus().getCode());
            return false;
          }
        });
  }

  // The test cannot control how long closing takes. A signal after that finds no process, so there
  // are several attempts.
  @Test
  @Tag("extended")
  void aSecondSigtermEndsTheProcessImmediately(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (ServerProcess server = new ServerProcess(program(), directory.resolve("data"))) {
      int code = 0;
      for (int tries = 0; tries < 10 && code != SECOND_SIGNAL; tries++) {
        server.start();
        try (LiveConnections client =
            new LiveConnections(List.of("127.0.0.1:" + server.clientPort()))) {
          put(client.channel(0), "a"); // with a connected client, closing takes longer
          server.requestShutdown();
          awaitLogLine(server, "closing the server");
          server.requestShutdown();
          assertTrue(server.awaitExit(TIMEOUT_SECONDS), server::log);
        }
        code = server.exitCode();
      }
      assertEquals(SECOND_SIGNAL, code, server::log);
      server.start(); // and the data is intact
    }
  }

  @Test
  @Tag("extended")
  void aStartOnAReadOnlyDiskFailsWithOneLineAndChangesNothing(@TempDir Path directory)
      throws IOException, InterruptedException {
    String obstacle = LoopDisk.obstacle(directory);
    assumeTrue(obstacle == null, obstacle);
    Path data = directory.resolve("data");
    try (ServerProcess server = new ServerProcess(program(), data)) {
      server.start();
      try (LiveConnections client =
          new LiveConnections(List.of("127.0.0.1:" + server.clientPort()))) {
        put(client.channel(0), "before");
      }
      server.terminate();
      try (LoopDisk disk = LoopDisk.under(data)) {
        disk.readOnly(true);
        server.launch();
        assertTrue(server.awaitExit(TIMEOUT_SECONDS), server::log);
        assertEquals(1, server.exitCode(), server::log);
        List<String> lines =
            server.log().lines().filter(line -> line.contains("Read-only file system")).toList();
        assertEquals(1, lines.size(), server::log);
        assertTrue(lines.get(0).contains("\"level\":\"fatal\""), server::log);
        disk.readOnly(false);
        server.start();
        try (LiveConnections client =
            new LiveConnections(List.of("127.0.0.1:" + server.clientPort()))) {
          assertEquals(1, countBefore(client.channel(0)));
        }
        server.terminate();
      }
    }
  }

  @Test
  void aMemberThatLostItsDataIsRejectedAndOneOfThreeCanBeForcedToRunAlone(@TempDir Path directory)
      throws IOException, InterruptedException {
    try (LiveCluster cluster = LiveCluster.direct(program(), directory, SIZE)) {
      cluster.start();
      try (LiveConnections clients =
          new LiveConnections(List.of(cluster.endpoints(List.of(LEFT))))) {
        put(clients.channel(0), "before");
        losesItsData(cluster);
        isOfAnotherCluster(cluster);
        goesOnAlone(cluster, clients.channel(0));
      }
    }
  }

  private static void losesItsData(LiveCluster cluster) throws IOException, InterruptedException {
    ServerProcess lost = cluster.process(LOST);
    lost.kill();
    Scratch.delete(cluster.data(LOST));
    lost.launch();
    assertTrue(lost.awaitExit(TIMEOUT_SECONDS), lost::log);
    assertEquals(1, lost.exitCode(), lost::log);
    assertTrue(lost.log().contains(" has already been bootstrapped"), lost::log);
    assertTrue(lost.log().contains(" member rebuild --name "), lost::log);
  }

  private static void isOfAnotherCluster(LiveCluster cluster)
      throws IOException, InterruptedException {
    ServerProcess stranger = cluster.process(LOST);
    stranger.launch("--initial-cluster-token=of-another-cluster");
    awaitLogLine(stranger, "peer rejected this member: ");
    awaitLogLine(cluster.process(LEFT), "rejected peer connection: ");
    stranger.kill();
  }

  private static void goesOnAlone(LiveCluster cluster, ManagedChannel left)
      throws IOException, InterruptedException {
    for (int member = 0; member < SIZE; member++) {
      cluster.process(member).kill();
    }
    cluster.process(LEFT).launch("--force-new-cluster");
    cluster.process(LEFT).awaitReady();
    put(left, "after");
    assertEquals(1, countBefore(left));
    MemberListRequest list = MemberListRequest.newBuilder().setLinearizable(true).build();
    assertEquals(1, ClusterGrpc.newBlockingStub(left).memberList(list).getMembersCount());
  }

  @Test
  @Tag("extended")
  void filesAreMergedEvenWhileOtherProcessesAreBusy(@TempDir Path directory) throws Exception {
    assumeTrue(Files.isDirectory(Path.of("/proc/self/task")), "only Linux shows threads");
    try (ServerProcess server = new ServerProcess(program(), directory.resolve("data"))) {
      server.start();
      try (LiveConnections clients =
          new LiveConnections(List.of("127.0.0.1:" + server.clientPort()))) {
        put(clients.channel(0), "key");
        var unused =
            MaintenanceGrpc.newBlockingStub(clients.channel(0))
                .defragment(DefragmentRequest.getDefaultInstance());
      }
      List<Integer> niceness = new ArrayList<>();
      try (DirectoryStream<Path> threads =
          Files.newDirectoryStream(Path.of("/proc", Long.toString(server.pid()), "task"))) {
        for (Path thread : threads) {
          if (Files.readString(thread.resolve("comm")).startsWith("rocksdb:low")) {
            String fields = Files.readString(thread.resolve("stat"));
            fields = fields.substring(fields.lastIndexOf(')') + 2);
            niceness.add(Integer.parseInt(fields.split(" ", -1)[NICENESS]));
          }
        }
      }
      assertFalse(niceness.isEmpty());
      assertTrue(niceness.stream().allMatch(each -> each <= LOW), niceness::toString);
    }
  }
}
