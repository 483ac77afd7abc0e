package dev.balsa.jepsen.apps;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** The kinds of faults that applications meet. */
enum AppFault {
  /** The members, their disks and their network have the faults of a simulation without clients. */
  CLUSTER,
  /** A wait has a timeout near the usual latency. */
  TIMEOUT,
  /** A reply is cancelled. */
  CANCEL,
  /** A waiting thread is interrupted. */
  INTERRUPT,
  /** A client is closed while its threads use it. */
  CLOSE,
  /** A callback of the application throws an error. */
  THROW,
  /** An application is killed. */
  KILL,
  /** An application stands still while its clocks run. */
  PAUSE,
  /** An application's machine sleeps, so that its monotonic clock stands still, too. */
  SLEEP,
  /** An application's wall clock jumps. */
  DATE,
  /** Some or all of an application's allocations fail for a while. */
  MEMORY,
  /** The traffic between an application and members is held up. */
  STALL,
  /** Requests and responses get lost with their connections, so that clients repeat them. */
  LOSS,
  /** Requests arrive long after the client has given them up. */
  LATE,
  /** The store refuses writes because it is full. */
  QUOTA,
  /** An operator deletes a key of a queue. */
  DELETE,
  /** An operator revokes a lease. */
  REVOKE,
  /** An operator compacts the history. */
  COMPACT,
  /** The cluster is restored from a backup. */
  RESTORE,
  /** An application's process is copied, and both go on. */
  CLONE,
  /** Connections end at a proxy that does not route Balsa's services, so writes have no IDs. */
  UNROUTED,
  /** Connections end at etcd's gRPC proxy. */
  GRPC_PROXY,
  /** An application has one address, and each connection to it may reach another member. */
  BALANCER,
  /** Connections end at a gRPC proxy: that of a member, or with a balancer one for all members. */
  PROXY,
  /** Servers send a GOAWAY after some calls, or at any time. */
  GOAWAY,
  /** Idle connections are reset, and proxies end idle streams. */
  IDLE,
  /** An application's link has little bandwidth. */
  SLOW,
  /** A NAT forgets one connection, whose packets then get lost. */
  NAT,
  /** One member is killed. */
  CRASH,
  /** One member stands still. */
  FREEZE,
  /** All packets from and to one member get lost. */
  BLACKHOLE,
  /** One member is cut off from its peers, but not from clients. */
  ISOLATE;

  /** The faults that a failover run can have, or those of any other run. */
  static Set<AppFault> possible(boolean failover) {
    return failover ? EnumSet.range(BALANCER, ISOLATE) : EnumSet.range(CLUSTER, NAT);
  }

  /** The name on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
