package dev.balsa.server.client;

import dev.balsa.programs.Scratch;
import dev.balsa.programs.cluster.Intermediary;
import dev.balsa.programs.cluster.ProxyProcess;
import dev.balsa.server.interop.ClientTarget;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** A server behind a real proxy or balancer. */
record ProxiedServer(ClientTarget server, ProxyProcess proxy, Path directory)
    implements ClientTarget {

  /** Puts the {@link Intermediary} that {@code -Dclient.via} names, if any, before a server. */
  static ClientTarget ifRequested(ClientTarget server) throws IOException, InterruptedException {
    String name = System.getProperty("client.via", "");
    if (name.isEmpty()) {
      return server;
    }
    Intermediary via = Intermediary.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_'));
    Path directory = Scratch.directory("proxy");
    List<Integer> ports =
        Arrays.stream(server.endpoints()).map(each -> URI.create("//" + each).getPort()).toList();
    return new ProxiedServer(server, via.start(directory, ports), directory);
  }

  @Override
  public String name() {
    return server.name();
  }

  @Override
  public int clientPort() {
    return proxy.ports().get(0);
  }

  @Override
  public void close() {
    proxy.close();
    server.close();
    Scratch.delete(directory);
  }
}
