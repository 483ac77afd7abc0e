package dev.balsa.tools.balsactl;

import dev.balsa.programs.Ports;
import dev.balsa.programs.ServerProcess;
import dev.balsa.server.BalsaServer;
import dev.balsa.server.SingleServer;
import dev.balsa.server.config.AuthSettings;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/** An empty server for commands. */
record CommandedServer(String endpoint, Closeable server) implements Closeable {
  /** The least possible, because each command of a user hashes the password. */
  private static final long BCRYPT_COST = 4;

  static CommandedServer balsa(Path directory) throws IOException {
    BalsaServer server =
        SingleServer.onFreePort(directory)
            .onlyMemberAt(Ports.url(Ports.free()))
            .set(AuthSettings.BCRYPT_COST, BCRYPT_COST)
            .start();
    return new CommandedServer("127.0.0.1:" + server.clientPort(), server::close);
  }

  static CommandedServer etcd(Path directory) throws IOException, InterruptedException {
    ServerProcess etcd = ServerProcess.etcd(directory, "--bcrypt-cost=" + BCRYPT_COST);
    return new CommandedServer("127.0.0.1:" + etcd.clientPort(), etcd::close);
  }

  @Override
  public void close() throws IOException {
    server.close();
  }
}
