package dev.balsa.programs.cluster;

import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The real programs that users put between clients and members. */
public enum Intermediary {
  HAPROXY_TCP(Program.HAPROXY),
  HAPROXY_HTTP(Program.HAPROXY),
  NGINX(Program.NGINX),
  GRPC_PROXY(Program.ETCD),
  GATEWAY(Program.ETCD);

  private final Program program;

  Intermediary(Program program) {
    this.program = program;
  }

  /** Starts the program with one port that leads to the client ports of all these members. */
  public ProxyProcess start(Path directory, List<Integer> members)
      throws IOException, InterruptedException {
    Path file =
        program
            .find()
            .orElseThrow(() -> new IOException(program.command() + " is not on the PATH"));
    return switch (this) {
      case HAPROXY_TCP -> ProxyProcess.haproxy(file, directory, members, "tcp");
      case HAPROXY_HTTP -> ProxyProcess.haproxy(file, directory, members, "http");
      case NGINX -> ProxyProcess.nginx(file, directory, List.of(members), "");
      case GRPC_PROXY -> ProxyProcess.etcd(file, "grpc-proxy", members);
      case GATEWAY -> ProxyProcess.etcd(file, "gateway", members);
    };
  }
}
