package dev.balsa.server.bootstrap;

import dev.balsa.raft.node.CloseSteps;
import dev.balsa.server.api.calls.ApiSettings;
import dev.balsa.server.api.pages.HttpPages;
import dev.balsa.server.api.services.ApiServices;
import dev.balsa.server.api.transport.ClientPort;
import dev.balsa.server.api.transport.HttpPort;
import dev.balsa.server.api.transport.InProcessPort;
import dev.balsa.server.api.transport.ListenSettings;
import dev.balsa.server.api.transport.Listener;
import dev.balsa.server.cluster.join.JoinConfig;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.LimitSettings;
import dev.balsa.server.config.LoggingSettings;
import dev.balsa.server.platform.env.HeapProbe;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;

/** The endpoints for clients: ports, gRPC's in-process transport, or both. */
public final class ClientEndpoints implements AutoCloseable {

  /** Null if no port is open. */
  private final ClientPort port;

  /** Null if the in-process transport is not used. */
  private final InProcessPort inProcess;

  /** Null if HTTP has no port of its own. */
  private final HttpPort http;

  private final HttpPages pages;

  private ClientEndpoints(
      ClientPort port, InProcessPort inProcess, HttpPort http, HttpPages pages) {
    this.port = port;
    this.inProcess = inProcess;
    this.http = http;
    this.pages = pages;
  }

  /**
   * Opens the endpoints for which the platform is configured.
   *
   * @param listen the client ports; null for none
   * @param forHttp addresses for HTTP if it has ports of its own; empty to serve it on the client
   *     ports
   * @throws IOException if an endpoint cannot be opened; none is open then
   */
  static ClientEndpoints open(
      MemberPlatform platform,
      ListenSettings listen,
      List<Listener> forHttp,
      ApiServices api,
      HttpPages pages)
      throws IOException {
    boolean apart = listen != null && !forHttp.isEmpty();
    ClientPort port = listen == null ? null : openPort(platform, listen, api, apart ? null : pages);
    HttpPort http = null;
    try {
      http = apart ? HttpPort.forClients(forHttp, listen, port, api, pages) : null;
      if (platform.inProcessAddress().isEmpty()) {
        return new ClientEndpoints(port, null, http, pages);
      }
      // The client port drives the services' timers; without one, the in-process port does.
      InProcessPort inProcess =
          InProcessPort.open(
              platform.inProcessAddress().get(), api, platform.environment(), port == null);
      if (platform.calls().isEmpty()) { // else the platform decides when calls run, as for a pause
        inProcess.serveDirectCalls();
      }
      return new ClientEndpoints(port, inProcess, http, pages);
    } catch (IOException | RuntimeException | Error e) {
      HeapProbe.awaitRoomAfter(e);
      CloseSteps.closeAfter(e, new ClientEndpoints(port, null, http, pages));
      throw e;
    }
  }

  private static ClientPort openPort(
      MemberPlatform platform, ListenSettings listen, ApiServices api, HttpPages pages)
      throws IOException {
    try {
      return ClientPort.open(listen, api, pages, platform.calls());
    } catch (IOException e) {
      throw ListenAddresses.cannotListen(listen.listeners().get(0).address(), e);
    }
  }

  /** Returns the client addresses, with the actual ports. */
  public List<InetSocketAddress> addresses() {
    return port == null ? List.of() : port.addresses();
  }

  /** Returns the addresses that serve only HTTP, with the actual ports. */
  public List<InetSocketAddress> httpAddresses() {
    return http == null ? List.of() : http.addresses();
  }

  /** Returns the URLs that clients can use. */
  public List<String> endpoints() {
    return port == null ? List.of() : port.endpoints();
  }

  /**
   * Begins to stop; calls in progress get a short time to finish. Idempotent.
   *
   * @return whether all calls have ended
   */
  public boolean drain() {
    pages.stop();
    boolean portDrained = port == null || port.drain();
    boolean inProcessDrained = inProcess == null || inProcess.drain();
    return portDrained && inProcessDrained;
  }

  /** Whether an event loop of the client port has ended. */
  boolean hasDeadThread() {
    return (port != null && port.hasDeadThread()) || (http != null && http.hasDeadThread());
  }

  /** See {@link ClientPort#timerError}. */
  Throwable timerError() {
    return port == null ? null : port.timerError();
  }

  /** Closes all connections without sending a response. Idempotent. */
  public void abort() {
    pages.stop();
    if (port != null) {
      port.closeNow();
    }
    if (inProcess != null) {
      inProcess.closeNow();
    }
  }

  /** Stops, and cancels the calls that are still in progress. */
  @Override
  public void close() {
    CloseSteps.runAll(
        pages::stop,
        CloseSteps.ifStarted(http, HttpPort::close),
        CloseSteps.ifStarted(port, ClientPort::close),
        CloseSteps.ifStarted(inProcess, InProcessPort::close));
  }

  static ApiSettings apiSettings(BalsaConfig config) {
    return new ApiSettings(
        config.apiVersion(),
        config.get(LimitSettings.MAX_REQUEST_BYTES),
        Math.toIntExact(config.get(LimitSettings.MAX_TXN_OPS)),
        config.quotaBytes(),
        config.electionTimeout().toMillis(),
        config.get(LoggingSettings.WARNING_UNARY_REQUEST_DURATION).toNanos(),
        JoinConfig.authWarning(config),
        BackupSetup.requiredRecipients(config));
  }
}
