package dev.balsa.server.member.health;

import dev.balsa.api.StatusResponse;
import dev.balsa.server.state.command.HealthProto.HealthReport;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Asks other members for their health reports, and keeps the recent answers. Thread-safe. */
public final class PeerReports {

  /** Election timeouts after which an answer no longer counts, and a question is given up. */
  private static final int MAX_AGE = 3;

  /** The round trip is the shortest of this many, so that a late answer does not count. */
  private static final int ROUND_TRIPS = 3;

  private static final class Peer {
    private long nextPollNanos;
    private long answeredNanos;
    private boolean answered;

    /** Null if its answer had none. */
    private HealthReport report;

    /** How long its last answers took, in whole ticks. */
    private final ArrayDeque<Long> roundTripsNanos = new ArrayDeque<>();
  }

  private final long electionNanos;
  private final BiConsumer<Long, Consumer<StatusResponse>> ask;
  private final Map<Long, Peer> peers = new TreeMap<>();
  private long nowNanos;

  /**
   * @param ask asks the member with that ID; the answer is null if there is none
   */
  public PeerReports(long electionNanos, BiConsumer<Long, Consumer<StatusResponse>> ask) {
    this.electionNanos = electionNanos;
    this.ask = ask;
  }

  /** Asks each of these members once per election timeout, and forgets all others. */
  public void poll(Collection<Long> memberIds, long atNanos) {
    due(memberIds, atNanos)
        .forEach((id, peer) -> ask.accept(id, status -> answer(peer, atNanos, status)));
  }

  private synchronized Map<Long, Peer> due(Collection<Long> memberIds, long atNanos) {
    nowNanos = atNanos;
    peers.keySet().retainAll(memberIds);
    Map<Long, Peer> due = new TreeMap<>();
    for (long id : memberIds) {
      Peer peer = peers.get(id);
      if (peer == null || atNanos - peer.nextPollNanos >= 0) {
        peer = peers.computeIfAbsent(id, unused -> new Peer());
        peer.nextPollNanos = atNanos + MAX_AGE * electionNanos;
        due.put(id, peer);
      }
    }
    return due;
  }

  private synchronized void answer(Peer peer, long askedNanos, StatusResponse status) {
    if (status == null) {
      peer.nextPollNanos = nowNanos + electionNanos;
    } else if (!peer.answered || askedNanos - peer.answeredNanos > 0) {
      peer.roundTripsNanos.add(nowNanos - askedNanos);
      if (peer.roundTripsNanos.size() > ROUND_TRIPS) {
        peer.roundTripsNanos.remove();
      }
      peer.answered = true;
      peer.answeredNanos = askedNanos;
      peer.report = HealthField.of(status).orElse(null);
      peer.nextPollNanos = askedNanos + electionNanos;
    }
  }

  /** The recent reports by member ID. */
  public synchronized Map<Long, HealthReport> recent() {
    Map<Long, HealthReport> recent = new TreeMap<>();
    peers.keySet().forEach(id -> of(id).ifPresent(report -> recent.put(id, report)));
    return recent;
  }

  /** The report of a member, if there is a recent one. */
  public synchronized Optional<HealthReport> of(long memberId) {
    return Optional.ofNullable(peers.get(memberId))
        .filter(peer -> nowNanos - peer.answeredNanos < MAX_AGE * electionNanos)
        .map(peer -> peer.report);
  }

  /** The round trip to a member, to within a tick; 0 if it has not answered. */
  public synchronized long roundTripNanos(long memberId) {
    Peer peer = peers.get(memberId);
    return peer == null ? 0 : peer.roundTripsNanos.stream().min(Long::compare).orElse(0L);
  }
}
