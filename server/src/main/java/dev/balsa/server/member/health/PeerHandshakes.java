package dev.balsa.server.member.health;

import dev.balsa.server.member.health.HandshakeProbe.Outcome;
import dev.balsa.server.member.health.HandshakeProbe.Result;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Finds the peers to which a new TLS connection would be refused. An open connection proves that
 * the files fitted together when it was made, so a peer is probed only after one side has reloaded
 * its files, or while there is no such connection. Thread-safe.
 */
public final class PeerHandshakes {

  /** Each side may need one failed handshake to choose its TLS library. */
  private static final int REFUSALS = 4;

  /** Between probes without news, and the time that a new peer gets to connect. */
  private static final long PAUSE_NANOS = 5_000_000_000L;

  /**
   * What is known about a peer.
   *
   * @param dialled whether this member has an open connection that it has made itself
   * @param reloads how often the peer has reloaded its files; empty without a recent report
   */
  public record Peer(long id, List<URI> urls, boolean dialled, OptionalInt reloads) {}

  private record Reloads(int own, int theirs) {}

  private static final class State {
    private Reloads probed = new Reloads(0, 0);
    private boolean accepted = true;
    private boolean probing;
    private long nextNanos;
    private int refusals;
    private String reason = "";
  }

  private final HandshakeProbe probe;
  private final Map<Long, State> states = new TreeMap<>();

  public PeerHandshakes(HandshakeProbe probe) {
    this.probe = probe;
  }

  /** Starts the probes that are due, and forgets all other peers. Called once a second. */
  public synchronized void poll(List<Peer> peers, int ownReloads, long nowNanos) {
    states.keySet().retainAll(peers.stream().map(Peer::id).toList());
    for (Peer peer : peers) {
      State state = states.get(peer.id());
      if (state == null) {
        state = new State();
        state.nextNanos = nowNanos + PAUSE_NANOS;
        states.put(peer.id(), state);
      }
      Reloads now = new Reloads(ownReloads, peer.reloads().orElse(state.probed.theirs()));
      boolean isDue =
          !now.equals(state.probed)
              || (state.refusals > 0 && state.refusals < REFUSALS)
              || ((!state.accepted || !peer.dialled()) && nowNanos - state.nextNanos >= 0);
      if (isDue && !state.probing) {
        state.probed = now;
        state.nextNanos = nowNanos + PAUSE_NANOS;
        start(peer, state);
      }
    }
  }

  private void start(Peer peer, State state) {
    state.probing = true;
    List<Result> results = new ArrayList<>();
    peer.urls().forEach(url -> probe.probe(url, result -> add(peer, state, results, result)));
  }

  private synchronized void add(Peer peer, State state, List<Result> results, Result result) {
    results.add(result);
    if (results.size() < peer.urls().size()) {
      return;
    }
    Result best = Collections.min(results, Comparator.comparing(Result::outcome));
    Outcome outcome = best.outcome();
    state.probing = false;
    state.accepted = outcome == Outcome.ACCEPTED;
    // A running peer hangs up if a certificate is not valid for the caller's address.
    if (outcome == Outcome.REJECTED || (outcome == Outcome.CLOSED && peer.dialled())) {
      state.refusals = Math.min(REFUSALS, state.refusals + 1);
      state.reason = best.reason();
    } else if (state.accepted || !peer.dialled() || state.refusals < REFUSALS) {
      state.refusals = 0; // but one timeout of a running peer does not end an alarm
    }
  }

  /** The reasons, by the ID of the peer. */
  public synchronized Map<Long, String> refused() {
    Map<Long, String> refused = new TreeMap<>();
    states.forEach(
        (id, state) -> {
          if (state.refusals == REFUSALS) {
            refused.put(id, state.reason);
          }
        });
    return refused;
  }
}
