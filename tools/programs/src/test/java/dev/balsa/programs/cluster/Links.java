package dev.balsa.programs.cluster;

import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The network between the members: a link for each ordered pair, initially open. Members are
 * numbered from 0. Thread-safe.
 */
public final class Links implements AutoCloseable {
  private final Map<Long, Link> links = new ConcurrentHashMap<>();
  private final Map<Integer, PeerProxy> proxies = new ConcurrentHashMap<>();
  private final PeerProxy.Callers callers;

  Links(PeerProxy.Callers callers) {
    this.callers = callers;
  }

  /** Starts a proxy for a member. */
  void front(int member, int proxyPort, int peerPort) throws IOException {
    proxies.put(member, new PeerProxy(member, proxyPort, peerPort, this, callers));
  }

  Link link(int from, int to) {
    return links.computeIfAbsent(((long) from << Integer.SIZE) | to, pair -> new Link());
  }

  /** A cut affects both directions, because a connection needs both. */
  boolean isCut(int from, int to) {
    return link(from, to).mode() == Link.Mode.CUT || link(to, from).mode() == Link.Mode.CUT;
  }

  /** Breaks all connections between two members, and every new one. */
  public void cut(int one, int other) {
    set(one, other, Link.Mode.CUT, 0);
    set(other, one, Link.Mode.CUT, 0);
    breakBetween(one, other);
  }

  /** Silently stops the traffic from one member to another; the other direction is not affected. */
  public void hold(int from, int to) {
    set(from, to, Link.Mode.HELD, 0);
  }

  public void delay(int from, int to, int millis) {
    set(from, to, Link.Mode.OPEN, millis);
  }

  /** Cuts a member off from all others. */
  public void isolate(int member) {
    proxies.keySet().stream().filter(o -> o != member).forEach(other -> cut(member, other));
  }

  /** Silently stops all traffic from a member to the others. */
  public void mute(int member) {
    proxies.keySet().stream().filter(o -> o != member).forEach(other -> hold(member, other));
  }

  /** Silently stops all traffic from the others to a member. */
  public void dropInbound(int member) {
    proxies.keySet().stream().filter(o -> o != member).forEach(other -> hold(other, member));
  }

  /** Opens all links; delayed bytes arrive late. */
  public void heal() {
    links.values().forEach(link -> link.set(Link.Mode.OPEN, 0));
  }

  private void set(int from, int to, Link.Mode mode, int delayMillis) {
    link(from, to).set(mode, delayMillis);
  }

  private void breakBetween(int one, int other) {
    proxies.get(one).breakConnections(other);
    proxies.get(other).breakConnections(one);
  }

  @Override
  public void close() throws IOException {
    heal();
    for (PeerProxy proxy : proxies.values()) {
      proxy.close();
    }
  }
}
