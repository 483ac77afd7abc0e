package dev.balsa.server.member;

import dev.balsa.mvcc.Store;
import dev.balsa.server.member.leases.LeaseTimekeeper;
import dev.balsa.server.platform.env.Environment;
import dev.balsa.server.state.apply.ClusterFeature;
import dev.balsa.server.state.apply.ClusterState;
import dev.balsa.server.state.apply.EtcdMode;
import dev.balsa.server.state.auth.AuthState;
import dev.balsa.server.state.auth.Authority;
import dev.balsa.server.state.auth.TokenProvider;
import dev.balsa.server.state.history.RevisionTimeRecorder;
import dev.balsa.server.storage.store.StoreLocation;
import dev.balsa.watch.WatchHub;

/**
 * The store, and what a member derives from it and keeps in memory. Changed by {@link
 * KvStateMachine}.
 *
 * @param location where the store's files are
 */
record KvState(
    Store store,
    StoreLocation location,
    Provenance provenance,
    ClusterState cluster,
    EtcdMode etcdMode,
    AuthState auth,
    Authority authority,
    RevisionTimeRecorder times,
    WatchHub watchers,
    WatchAuthorizer watchAuthorizer,
    LeaseTimekeeper leases) {

  /** Loads the state at the start of a member. */
  static KvState load(
      Bootstrap.Start start,
      StoreLocation location,
      MemberConfig config,
      Environment environment,
      LeaseTimekeeper.Proposer proposer) {
    Store store = start.store();
    ClusterState cluster = ClusterState.load(store);
    EtcdMode etcdMode =
        EtcdMode.of(
            start.etcdRelease(),
            config.membership().maxLearners(),
            config.node().minLeaseTtlSeconds(),
            cluster::snapshot);
    TokenProvider tokens =
        config.auth().tokens().create(environment.clock(), environment.secrets("tokens"));
    AuthState auth = AuthState.load(store, tokens);
    NodeConfig node = config.node();
    RevisionTimeRecorder times =
        new RevisionTimeRecorder(store, environment.clock(), etcdMode.beganWithEtcd());
    LeaseTimekeeper leases =
        new LeaseTimekeeper(
            store,
            times,
            new LeaseTimekeeper.Settings(
                node.electionNanos(),
                node.requestTimeoutNanos(),
                node.maintenance().leaseCheckpoints()),
            () -> cluster.snapshot().has(ClusterFeature.LEASE_CHECKPOINTS),
            proposer,
            environment.clock());
    return new KvState(
        store,
        location,
        new Provenance(location, start.memberId(), store.appliedIndex() == 0),
        cluster,
        etcdMode,
        auth,
        new Authority(
            auth,
            tokens,
            config.auth().bcryptCost(),
            config.auth().cachesPasswords(),
            environment.secrets("salts")),
        times,
        new WatchHub(store::view, config.watch()),
        new WatchAuthorizer(auth, config.auth().rechecksWatches()),
        leases);
  }

  /**
   * Called before the first client is served. Each log-in that was applied since the start has got
   * a whole TTL, however old it is, whereas the stored tokens have their true times.
   */
  void forgetReplayedLogIns() {
    if (cluster.snapshot().has(ClusterFeature.STORED_TOKENS)) {
      authority.tokens().clear();
    }
  }

  /** Loads everything again, after a snapshot has replaced the contents of the store. */
  void reload(long nowNanos) {
    cluster.reload();
    auth.reload();
    times.reload();
    leases.reload(nowNanos);
    watchAuthorizer.recheck();
    watchers.restored();
  }
}
