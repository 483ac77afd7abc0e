package dev.balsa.server.node;

import dev.balsa.api.StatusResponse;
import dev.balsa.mvcc.View;
import dev.balsa.mvcc.backend.BackendSnapshot;
import dev.balsa.server.platform.errors.EtcdError;
import dev.balsa.server.state.apply.Alarm;
import dev.balsa.server.state.apply.MemberInfo;
import dev.balsa.watch.StreamReport;
import java.util.List;
import java.util.function.Consumer;

/**
 * A running member. Thread-safe; no method blocks.
 *
 * @deprecated use a client, such as {@code BalsaClient}
 */
@Deprecated
public interface Replica {

  /** This member's ID. */
  long memberId();

  /** The ID of this member's cluster. */
  long clusterId();

  /** Whether the cluster may have etcd members. */
  boolean isEtcdLog();

  /** The members of the cluster, sorted by ID. */
  List<MemberInfo> members();

  /** The active alarms. */
  List<Alarm> alarms();

  /** The cluster version as {@code major.minor.0}; null while it is not decided. */
  String clusterVersion();

  /** This member's zone; empty if it has none. */
  String zone();

  /** The current state of consensus. */
  ReplicaStatus status();

  /** Requests another member's status; the callback gets null if there is no response. */
  void statusOf(long otherId, Consumer<StatusResponse> callback);

  /** Transfers leadership; the callback gets null on success. */
  void moveLeader(long target, Consumer<EtcdError> callback);

  /** A number that is unique among the cluster's requests. */
  long nextRequestId();

  /** Whether this many more bytes fit into the quota; raises the alarm if not. */
  boolean admits(long costBytes);

  /** The newest state that this member has applied. */
  View view();

  /** Reports the state of the watch streams. */
  void watchReport(Consumer<List<StreamReport>> callback);

  /** The shortest time to live of a lease. */
  long minLeaseTtlSeconds();

  /** How many leases expire in each of the next seconds; null unless this member leads. */
  int[] expiringLeases();

  /** Collects the keys of all leases in the background. */
  void keysOfLeases(Consumer<List<byte[]>> keys, Consumer<EtcdError> failed);

  /** The size of the store on disk. */
  long storeSizeBytes();

  /** The bytes of the store that hold live data. */
  long storeSizeInUseBytes();

  /** Pins this member's whole state; the caller must close it. */
  BackendSnapshot pin();

  /** Defragments the store; the callback gets null on success. */
  void defragment(Consumer<Throwable> callback);

  /** Runs a task in the background; false if it was refused. */
  boolean execute(Runnable task);

  /** Runs a task in the background at low priority; false if it was refused. */
  boolean executeLongRead(Runnable task);

  /** The same as {@link #executeLongRead}. */
  boolean executeBulkRead(Runnable task);
}
