package dev.balsa.server.client;

import dev.balsa.embedded.EmbeddedBalsa;
import dev.balsa.server.interop.ClientTarget;
import java.net.URI;

/** A Balsa cluster of three members as one server. */
record ThreeServers(EmbeddedBalsa members) implements ClientTarget {

  static ClientTarget start() {
    return new ThreeServers(EmbeddedBalsa.builder().members(3).listen().start());
  }

  @Override
  public String name() {
    return "three";
  }

  @Override
  public int clientPort() {
    return URI.create(members.endpoints().get(0)).getPort();
  }

  @Override
  public String[] endpoints() {
    return members.endpoints().stream()
        .map(url -> URI.create(url).getAuthority())
        .toArray(String[]::new);
  }

  @Override
  public void close() {
    members.close();
  }
}
