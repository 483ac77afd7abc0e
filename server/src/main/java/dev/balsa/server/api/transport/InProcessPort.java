package dev.balsa.server.api.transport;

import dev.balsa.api.GrpcThreads;
import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.calls.ReplyLoop;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.platform.logging.Log;
import io.grpc.Attributes;
import io.grpc.Server;
import io.grpc.ServerTransportFilter;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Serves clients of the same JVM without a port. Thread-safe. */
public final class InProcessPort implements AutoCloseable {

  private static final Log LOG = Log.of(InProcessPort.class);
  private static final long GRACE_MILLIS = 300;

  private final Server server;
  private final ApiServices api;
  private final SocketAddress address;
  private final InProcessCalls calls;
  private final DirectCalls direct;
  private final ScheduledExecutorService timer;

  private InProcessPort(
      Server server,
      ApiServices api,
      SocketAddress address,
      InProcessCalls calls,
      InProcessAdmission admission,
      ScheduledExecutorService timer) {
    this.timer = timer;
    this.address = address;
    this.direct = new DirectCalls(api, calls, admission);
    this.server = server;
    this.api = api;
    this.calls = calls;
  }

  /**
   * Serves at an address of gRPC's in-process transport, or at an {@link InProcessAddress}.
   *
   * @param ticks whether this port has to call {@link ApiServices#tick}
   * @throws IOException if the address is already in use
   */
  public static InProcessPort open(
      SocketAddress address, ApiServices api, Environment environment, boolean ticks)
      throws IOException {
    InProcessCalls calls = new InProcessCalls(api, environment, ticks);
    InProcessAdmission admission = new InProcessAdmission(api.memory(), calls);
    ScheduledExecutorService timer = GrpcThreads.timer("balsa-in-process-deadlines");
    try {
      Server server =
          InProcessServerBuilder.forAddress(
                  address instanceof InProcessAddress own ? own.transport() : address)
              .executor(calls)
              .scheduledExecutorService(timer)
              .addServices(api.services().stream().map(admission::guard).toList())
              .fallbackHandlerRegistry(api.unknownMethods())
              .addTransportFilter(new Connections(calls))
              .build()
              .start();
      api.serving(true);
      return new InProcessPort(server, api, address, calls, admission, timer);
    } catch (IOException | RuntimeException | Error e) {
      calls.close();
      throw e;
    }
  }

  /** Also serves {@link DirectCall direct calls}, if the address is an {@link InProcessAddress}. */
  public void serveDirectCalls() {
    if (address instanceof InProcessAddress own) {
      own.serve(direct);
    }
  }

  /** Lets the server tell its clients apart. */
  private static final class Connections extends ServerTransportFilter {
    private final ReplyLoop.Scheduler alarm;

    Connections(ReplyLoop.Scheduler alarm) {
      this.alarm = alarm;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
      return connection.toBuilder()
          .set(ReplyLoop.ATTRIBUTE, ReplyLoop.withoutThread(alarm))
          .build();
    }
  }

  /** Starts to stop, as {@link ClientPort#drain} does. Idempotent. */
  public boolean drain() {
    stopDirectCalls();
    server.shutdown();
    api.stop();
    return awaitCalls();
  }

  private void stopDirectCalls() {
    if (address instanceof InProcessAddress own) {
      own.stopServing(direct);
    }
  }

  private boolean awaitCalls() {
    try {
      boolean directEnded = direct.drain(GRACE_MILLIS);
      return server.awaitTermination(GRACE_MILLIS, TimeUnit.MILLISECONDS) && directEnded;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Ends all calls immediately, without answering them. Idempotent. */
  public void closeNow() {
    forceClose();
    api.stop();
  }

  /**
   * Stops the server. Clients are notified on their own executors, which may refuse; the member
   * stops nevertheless.
   */
  private void forceClose() {
    stopDirectCalls();
    try {
      CloseSteps.runAll(direct::abort, server::shutdownNow);
    } catch (RuntimeException e) {
      LOG.warn("failed to notify an in-process client of shutdown", e);
    }
  }

  @Override
  public void close() {
    CloseSteps.runAll(
        this::drain,
        this::endRemainingCalls,
        direct::abort,
        calls::close,
        () -> GrpcThreads.end(timer));
  }

  private void endRemainingCalls() {
    if (!server.isTerminated()) {
      forceClose();
      awaitCalls();
    }
  }
}
