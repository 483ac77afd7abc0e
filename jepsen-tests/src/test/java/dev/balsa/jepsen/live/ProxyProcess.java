package dev.balsa.jepsen.live;

import dev.balsa.programs.OutputLines;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/** nginx or HAProxy in front of client ports on loopback. */
final class ProxyProcess implements AutoCloseable {
  private final Process process;
  private final int[] ports;

  private ProxyProcess(int[] ports, String readyLine, String... command)
      throws IOException, InterruptedException {
    this.ports = ports;
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
    OutputLines output = new OutputLines(100);
    output.follow(process, line -> {}, () -> {});
    if (!output.await(readyLine, 1, 30)) {
      close();
      throw new IOException("the proxy did not start: " + output.all());
    }
  }

  /** Starts nginx with a port for each member, and further directives. */
  static ProxyProcess nginx(Path directory, List<Integer> members, String directives)
      throws IOException, InterruptedException {
    int[] ports = Ports.free(members.size());
    StringBuilder config =
        new StringBuilder(
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            error_log stderr notice;
            events {}
            http {
              access_log off;
              client_body_temp_path temp;
              proxy_temp_path temp;
              fastcgi_temp_path temp;
              scgi_temp_path temp;
              uwsgi_temp_path temp;
              client_max_body_size 0;
            """);
    for (int i = 0; i < ports.length; i++) {
      config.append(
          "server { listen 127.0.0.1:%d http2; %s location / { grpc_pass 127.0.0.1:%d; } }%n"
              .formatted(ports[i], directives, members.get(i)));
    }
    String file = Files.writeString(directory.resolve("nginx.conf"), config + "}\n").toString();
    String nginx = Program.NGINX.path().toString();
    return new ProxyProcess(
        ports, "nginx/", nginx, "-e", "stderr", "-p", directory + "/", "-c", file);
  }

  /**
   * Starts HAProxy with one port that leads to the members in turn, without health checks.
   *
   * @param mode {@code tcp} balances connections, and {@code http} calls
   */
  static ProxyProcess haproxy(Path directory, List<Integer> members, String mode)
      throws IOException, InterruptedException {
    int[] ports = Ports.free(1);
    String protocol = mode.equals("http") ? "proto h2" : "";
    StringBuilder config =
        new StringBuilder(
            """
            global
              maxconn 200
            listen balsa
              mode %s
              bind 127.0.0.1:%d %s
              balance roundrobin
              timeout connect 5s
              timeout client 1m
              timeout server 1m
            """
                .formatted(mode, ports[0], protocol));
    for (int port : members) {
      config.append("  server m%d 127.0.0.1:%d %s%n".formatted(port, port, protocol));
    }
    String file = Files.writeString(directory.resolve("haproxy.cfg"), config).toString();
    return new ProxyProcess(
        ports, "Loading success", Program.HAPROXY.path().toString(), "-W", "-f", file);
  }

  List<Integer> ports() {
    return Arrays.stream(ports).boxed().toList();
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
