package dev.balsa.programs.cluster;

import dev.balsa.programs.OutputLines;
import dev.balsa.programs.Ports;
import dev.balsa.programs.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** nginx, HAProxy or one of etcd's proxies in front of client ports on loopback. */
public final class ProxyProcess implements AutoCloseable {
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
  public static ProxyProcess nginx(Path directory, List<Integer> members, String directives)
      throws IOException, InterruptedException {
    return nginx(
        Program.NGINX.path(), directory, members.stream().map(List::of).toList(), directives);
  }

  /** Starts nginx with a port for each group of members. */
  static ProxyProcess nginx(
      Path program, Path directory, List<List<Integer>> groups, String directives)
      throws IOException, InterruptedException {
    int[] ports = Ports.free(groups.size());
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
      config.append("upstream group%d {".formatted(i));
      groups.get(i).forEach(port -> config.append(" server 127.0.0.1:%d;".formatted(port)));
      config.append(
          " keepalive 32; }%nserver { listen 127.0.0.1:%d http2; %s location / { grpc_pass group%d; } }%n"
              .formatted(ports[i], directives, i));
    }
    String file = Files.writeString(directory.resolve("nginx.conf"), config + "}\n").toString();
    String nginx = program.toString();
    return new ProxyProcess(
        ports, "nginx/", nginx, "-e", "stderr", "-p", directory + "/", "-c", file);
  }

  /**
   * Starts HAProxy with one port that leads to the members in turn, without health checks.
   *
   * @param mode {@code tcp} balances connections, and {@code http} calls
   */
  public static ProxyProcess haproxy(Path directory, List<Integer> members, String mode)
      throws IOException, InterruptedException {
    return haproxy(Program.HAPROXY.path(), directory, members, mode);
  }

  static ProxyProcess haproxy(Path program, Path directory, List<Integer> members, String mode)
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
    return new ProxyProcess(ports, "Loading success", program.toString(), "-W", "-f", file);
  }

  /** Starts {@code etcd gateway} or {@code etcd grpc-proxy}. */
  static ProxyProcess etcd(Path program, String command, List<Integer> members)
      throws IOException, InterruptedException {
    int[] ports = Ports.free(1);
    String own = "127.0.0.1:" + ports[0];
    List<String> words =
        new ArrayList<>(List.of(program.toString(), command, "start", "--listen-addr=" + own));
    words.add(
        members.stream()
            .map(port -> "127.0.0.1:" + port)
            .collect(Collectors.joining(",", "--endpoints=", "")));
    boolean gateway = command.equals("gateway");
    // By default, the gateway leaves out a member for a minute after it was down.
    words.add(gateway ? "--retry-delay=200ms" : "--advertise-client-url=" + own);
    return new ProxyProcess(
        ports,
        gateway ? "ready to proxy" : "listening for gRPC proxy",
        words.toArray(String[]::new));
  }

  /** The ports on which the proxy listens. */
  public List<Integer> ports() {
    return Arrays.stream(ports).boxed().toList();
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
