package dev.balsa.jepsen.sim;

import dev.balsa.api.WatchResponse;
import dev.balsa.mvcc.backend.Backend;
import dev.balsa.mvcc.backend.MemoryBackend;
import dev.balsa.raft.Message;
import dev.balsa.server.api.audit.AuditFilter;
import dev.balsa.server.cluster.join.JoinRules;
import dev.balsa.server.member.ClusterView;
import dev.balsa.server.member.OriginCheck;
import dev.balsa.server.member.membership.AutopilotPolicy;
import dev.balsa.server.platform.env.Clock;
import dev.balsa.wal.disk.Disk;
import java.util.List;

/**
 * The points between a member and its environment or clients where tests can inject other
 * behaviour. By default, everything passes unchanged. The self-test plants bugs by overriding a
 * method, so the code under test contains no test hooks.
 */
class InjectionPoints {

  Disk disk(Machine machine, Disk real) {
    return real;
  }

  Clock clock(Machine machine, Clock real) {
    return real;
  }

  /** The store's backend as seen by the member on that machine. */
  Backend backend(Machine machine, MemoryBackend real) {
    return real;
  }

  /** The records of stored data, if {@link #backend} stores them in another form. */
  Backend readable(MemoryBackend stored) {
    return stored;
  }

  /**
   * The backend's content after a crash.
   *
   * @param closed whether the backend had been closed before
   */
  MemoryBackend survivor(MemoryBackend live, boolean closed) {
    return live.crashed();
  }

  /** Called with a snapshot of a store before it is sent to another member. */
  void copied(MemoryBackend copy) {
    // unchanged
  }

  /** A message from one member to another before it is sent. */
  Message message(Message message) {
    return message;
  }

  /**
   * Whether a refused proposal is reported back in a cluster with etcds, whose protocol has no
   * message for it.
   */
  boolean sendsRefusalsToEtcds() {
    return false;
  }

  JoinRules joinRules() {
    return JoinRules.SAFE;
  }

  /** What a machine does about the data that its start has opened. */
  OriginCheck originCheck(Machine machine, OriginCheck real) {
    return real;
  }

  /** The ID by which a member knows its files in a backup directory. */
  long founding(ClusterView cluster) {
    return cluster.foundingId();
  }

  AutopilotPolicy policy(AutopilotPolicy real) {
    return real;
  }

  void beforeBoot(Machine machine) {
    // unchanged
  }

  MemberServices counter(Machine machine, Clock clock) {
    return new MemberServices(machine, clock);
  }

  /** The requests that the audit log records. */
  AuditFilter auditFilter() {
    return AuditFilter.WRITES;
  }

  /** The messages that a watching client receives instead of this one, in order. */
  List<WatchResponse> messages(Object stream, WatchResponse message) {
    return List.of(message);
  }
}
