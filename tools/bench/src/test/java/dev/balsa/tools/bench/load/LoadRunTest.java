package dev.balsa.tools.bench.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The load generator against a bare grpc-java server, which follows the HTTP/2 specification. */
final class LoadRunTest {
  @AutoClose private static EchoServer server;

  @BeforeAll
  static void start() throws IOException {
    server = new EchoServer(0);
  }

  private static LoadPlan plan(int connections, int inFlight, double rate, long count, int bytes) {
    return new LoadPlan(
        List.of("127.0.0.1:" + server.port()),
        connections,
        inFlight,
        2,
        rate,
        0.3,
        0,
        count,
        "k/",
        100,
        16,
        bytes,
        false,
        List.of());
  }

  @Test
  void everyRequestOfACountIsAnsweredOnce() throws Exception {
    LoadPlan plan = plan(3, 50, 0, 2_000, 100);
    LoadFigures figures = LoadRun.run("echo", plan, CallMaker.echoes(plan), LoadProgress.SILENT);
    assertEquals(2_000, figures.operations());
    assertEquals(2_000, figures.latency().getTotalCount());
    assertEquals(Map.of(), figures.errors());
  }

  @Test
  void messagesBeyondEveryWindowAndFrameArrive() throws Exception {
    LoadPlan plan = plan(2, 8, 0, 60, 300_000);
    LoadFigures figures = LoadRun.run("echo", plan, CallMaker.echoes(plan), LoadProgress.SILENT);
    assertEquals(60, figures.operations());
    assertEquals(Map.of(), figures.errors());
  }

  @Test
  void severalPathsOnOneConnectionKeepTheirNames() throws Exception {
    LoadPlan plan = plan(1, 4, 0, 400, 1);
    // The echoes of gets and puts are longer than one byte: this only tests the protocol.
    LoadFigures figures = LoadRun.run("mixed", plan, CallMaker.mixed(plan, 3), LoadProgress.SILENT);
    assertEquals(400, figures.operations());
    assertEquals(Map.of(), figures.errors());
  }

  @Test
  void anUnexpectedResponseIsAnError() throws Exception {
    LoadPlan plan = plan(1, 1, 0, 10, 100);
    // The call expects a lease, but the server echoes the request.
    LoadFigures figures = LoadRun.run("grant", plan, CallMaker.grants(60), LoadProgress.SILENT);
    assertEquals(0, figures.operations());
    assertEquals(10, figures.failed());
  }

  @Test
  @Tag("extended")
  void aLoadResumesAfterAServerRestart() throws Exception {
    try (EchoServer first = new EchoServer(0)) {
      CompletableFuture<EchoServer> second = new CompletableFuture<>();
      AtomicInteger requests = new AtomicInteger();
      List<String> endpoints = List.of("127.0.0.1:" + first.port());
      LoadPlan plan =
          new LoadPlan(endpoints, 2, 10, 2, 0, 1, 0, 5_000, "k/", 100, 16, 1, false, List.of());
      CallMaker maker =
          (keys, number) ->
              new SingleCall(EchoServer.PATH, 1) {
                @Override
                byte[] request() {
                  if (requests.incrementAndGet() == 1_000) {
                    second.completeAsync(() -> restarted(first));
                  }
                  return new byte[1];
                }
              };
      LoadFigures figures = LoadRun.run("echo", plan, maker, LoadProgress.SILENT);
      second.join().close();
      assertEquals(5_000, figures.operations() + figures.failed());
      assertTrue(figures.failed() <= 10, figures.errors()::toString);
    }
  }

  private static EchoServer restarted(EchoServer first) {
    int port = first.port();
    first.close();
    try {
      first.await();
      return new EchoServer(port);
    } catch (IOException | InterruptedException e) {
      throw new CompletionException(e);
    }
  }

  @Test
  void aRefusedConnectionNamesTheAddress() {
    LoadPlan plan = plan(1, 1, 0, 1, 1);
    LoadPlan unreachable =
        new LoadPlan(List.of("127.0.0.1:1"), 1, 1, 1, 0, 1, 0, 1, "k/", 1, 16, 1, false, List.of());
    IOException failure =
        assertThrows(
            IOException.class,
            () -> LoadRun.run("echo", unreachable, CallMaker.echoes(plan), LoadProgress.SILENT));
    assertTrue(failure.getMessage().contains("127.0.0.1:1"), failure.getMessage());
  }

  @Test
  @Tag("extended")
  void withARateTheLatencyCountsFromTheMomentARequestWasDue() throws Exception {
    // One slot cannot send a million requests per second: the backlog grows and with it the
    // latency, although each request is answered within a fraction of a millisecond.
    LoadPlan hurried = plan(1, 1, 1_000_000, 4_000, 10);
    LoadFigures late = LoadRun.run("echo", hurried, CallMaker.echoes(hurried), LoadProgress.SILENT);
    assertEquals(4_000, late.operations());
    assertTrue(late.millisAt(50) > 5, "p50 " + late.millisAt(50) + " ms");
  }
}
