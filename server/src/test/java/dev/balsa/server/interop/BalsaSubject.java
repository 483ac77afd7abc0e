package dev.balsa.server.interop;

import dev.balsa.programs.Ports;
import dev.balsa.programs.Scratch;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.BalsaConfig;
import dev.balsa.server.config.ClientTlsSettings;
import dev.balsa.server.config.MemberSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * A single-member Balsa server in this JVM, with loopback ports and a data directory of its own.
 */
record BalsaSubject(int[] ports, Path data, BalsaServer server) implements Subject {

  /** Starts a server with the given timing, and returns when it serves clients. */
  static BalsaSubject start(Duration heartbeat, Duration electionTimeout) {
    return start(heartbeat, electionTimeout, settings -> {});
  }

  /** The same with further settings; over TLS if there is a certificate among them. */
  static BalsaSubject start(
      Duration heartbeat, Duration electionTimeout, Consumer<BalsaConfig.Builder> further) {
    int[] ports = Ports.free(2);
    Path data = Scratch.directory("balsa");
    try {
      SingleServer server =
          SingleServer.in(data)
              .clientUrl(Ports.url(ports[0]))
              .onlyMemberAt(Ports.url(ports[1]))
              .set(MemberSettings.HEARTBEAT_INTERVAL, heartbeat)
              .set(MemberSettings.ELECTION_TIMEOUT, electionTimeout);
      further.accept(server.settings());
      if (!server.build().get(ClientTlsSettings.CERT_FILE).isEmpty()) {
        server.clientUrl("https://127.0.0.1:" + ports[0]);
      }
      return new BalsaSubject(ports, data, server.start());
    } catch (IOException e) {
      Scratch.delete(data);
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public String name() {
    return "balsa";
  }

  @Override
  public int clientPort() {
    return ports[0];
  }

  @Override
  public int peerPort() {
    return ports[1];
  }

  @Override
  public void close() {
    server.close();
    Scratch.delete(data);
  }
}
