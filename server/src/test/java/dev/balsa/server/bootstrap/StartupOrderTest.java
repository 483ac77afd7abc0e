package dev.balsa.server.bootstrap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.balsa.programs.Ports;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.ServerPlatform;
import dev.balsa.server.SingleServer;
import dev.balsa.server.api.transport.HttpCalls;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClusterSettings;
import dev.balsa.server.config.GuardSettings;
import dev.balsa.server.config.MemberSettings;
import dev.balsa.server.config.MonitoringSettings;
import dev.balsa.server.config.UnsafeSettings;
import dev.balsa.server.platform.logging.LogTap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a starting member opens and reports, and when. */
@Timeout(120)
class StartupOrderTest {

  @TempDir Path directory;

  private SingleServer member(int peerPort, String others) {
    String peer = Ports.url(peerPort);
    return SingleServer.in(directory)
        .advertise("http://127.0.0.1:2379")
        .peerUrl(peer)
        .set(ClusterSettings.INITIAL_CLUSTER, "default=" + peer + others);
  }

  private static int status(int port, String path) {
    try {
      return HttpCalls.get(Ports.url(port) + path).statusCode();
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  /** Runs an action on the thread that logs a line with the given text. */
  private static LogTap on(String text, Runnable action) {
    return new LogTap(
        "dev.balsa.server",
        record -> {
          String line = String.valueOf(record.getParameters()[0]);
          if (line.contains(text)) {
            action.run();
          }
          return line;
        });
  }

  /** Starts a member without a majority in the background; it ends when the start is cancelled. */
  private static FutureTask<IOException> startAlone(
      BalsaConfig config, CompletableFuture<Void> cancel) {
    FutureTask<IOException> start =
        new FutureTask<>(
            () ->
                assertThrows(
                    IOException.class,
                    () -> BalsaServer.start(config, ServerPlatform.ofTheMachine(config), cancel)));
    new Thread(start).start();
    return start;
  }

  @Test
  void aNewMemberOpensItsPortFirstQueriesSilentPeersConcurrentlyAndLogsTheWait() throws Exception {
    int own = Ports.free();
    CountDownLatch waiting = new CountDownLatch(1);
    CompletableFuture<Void> cancel = new CompletableFuture<>();
    FutureTask<IOException> start;
    try (ServerSocket one = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        ServerSocket two = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        LogTap log = on("waiting for peers", waiting::countDown)) {
      String others = ",a=" + Ports.url(one.getLocalPort()) + ",b=" + Ports.url(two.getLocalPort());
      start = startAlone(member(own, others).build(), cancel);
      try (Socket first = one.accept();
          Socket second = two.accept()) {
        assertEquals(503, status(own, "/members"), "it answers that it is starting");
        waiting.await();
        assertTrue(first.isConnected() && second.isConnected(), log.lines::toString);
      }
    } finally {
      cancel.complete(null);
    }
    assertEquals("the start was cancelled", start.get().getMessage());
  }

  @Test
  @Tag("extended")
  void aListedMemberSaysOnItsPortsWhatItWaitsForAndThenServesClientsThere() throws Exception {
    int[] ports = Ports.free(4);
    String own = Ports.url(ports[2]);
    String other = Ports.url(ports[3]);
    BalsaConfig config =
        member(ports[2], ",other=" + other)
            .listen(Ports.url(ports[0]))
            .set(MonitoringSettings.LISTEN_METRICS_URLS, List.of(URI.create(Ports.url(ports[1]))))
            .set(MemberSettings.DATA_DIR, directory.resolve("first").toString())
            .build();
    BalsaConfig second =
        member(ports[3], "")
            .set(MemberSettings.NAME, "other")
            .set(MemberSettings.DATA_DIR, directory.resolve("second").toString())
            .set(ClusterSettings.INITIAL_CLUSTER, "default=" + own + ",other=" + other)
            .build();
    CountDownLatch waiting = new CountDownLatch(1);
    CompletableFuture<Void> cancel = new CompletableFuture<>();
    FutureTask<BalsaServer> start =
        new FutureTask<>(
            () -> BalsaServer.start(config, ServerPlatform.ofTheMachine(config), cancel));
    try (LogTap log = on("clients are not served yet", waiting::countDown)) {
      new Thread(start).start();
      waiting.await();
      for (int port : List.of(ports[0], ports[1])) {
        HttpResponse<String> answer = HttpCalls.get(Ports.url(port) + "/readyz");
        assertEquals(503, answer.statusCode());
        assertTrue(answer.body().contains("cannot reach other at " + other), answer.body());
        assertEquals(200, status(port, "/livez"));
      }
      try (BalsaServer late = BalsaServer.start(second);
          BalsaServer first = start.get()) {
        for (int port : List.of(first.clientPort(), ports[1], late.clientPort())) {
          assertEquals(200, status(port, "/readyz/linearizable_read"), log.lines::toString);
        }
        assertFalse(HttpCalls.get(Ports.url(ports[1]) + "/readyz").body().contains("[-]cluster"));
      }
    } finally {
      cancel.complete(null);
    }
  }

  @Test
  void aMemberIsAliveButNotReadyDuringTheInitialCorruptionCheck() throws Exception {
    int port = Ports.free();
    List<String> pages = List.of("/readyz", "/health", "/livez", "/health?serializable=true");
    CompletableFuture<List<Integer>> during = new CompletableFuture<>();
    BalsaConfig config =
        member(Ports.free(), "")
            .set(MonitoringSettings.LISTEN_METRICS_URLS, List.of(URI.create(Ports.url(port))))
            .set(GuardSettings.FEATURE_GATES, "InitialCorruptCheck=true")
            .build();
    try (LogTap log =
            on(
                "starting initial corruption check",
                () -> during.complete(pages.stream().map(page -> status(port, page)).toList()));
        BalsaServer server = BalsaServer.start(config)) {
      assertEquals(List.of(503, 503, 200, 200), during.getNow(null), log.lines::toString);
      pages.forEach(page -> assertEquals(200, status(port, page), page));
      assertEquals(200, status(server.clientPort(), "/readyz"));
    }
  }

  @Test
  void aMemberWithANewAddressLogsThatTheStoredOneAppliesAndHowToChangeIt() throws Exception {
    int[] ports = Ports.free(2);
    try (LogTap log = new LogTap("dev.balsa.server")) {
      BalsaServer.start(member(ports[0], "").build()).close();
      assertFalse(log.lines.toString().contains("stored peer URLs"), log.lines::toString);

      BalsaConfig moved = member(ports[1], "").set(UnsafeSettings.FORCE_NEW_CLUSTER, true).build();
      try (BalsaServer server = BalsaServer.start(moved)) {
        String command =
            "member update %x --peer-urls %s"
                .formatted(server.memberApi().cluster().memberId(), Ports.url(ports[1]));
        assertLogged(log, "--force-new-cluster keeps the stored peer URLs", command);

        new AddressCheck(moved, server.memberApi().cluster()).withoutLeader();
        assertLogged(log, "only the list counts", Ports.url(ports[0]), Ports.url(ports[1]));
      }
    }
  }

  private static void assertLogged(LogTap log, String... parts) {
    assertTrue(
        log.lines.stream().anyMatch(line -> List.of(parts).stream().allMatch(line::contains)),
        log.lines::toString);
  }
}
