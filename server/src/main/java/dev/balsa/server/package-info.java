/**
 * The server: starts one member from its settings and serves its store to clients.
 *
 * <pre>{@code
 * BalsaConfig config =
 *     BalsaConfig.builder()
 *         .set(MemberSettings.DATA_DIR, "/var/lib/balsa")
 *         .set(MemberSettings.LISTEN_CLIENT_URLS, List.of(URI.create("http://127.0.0.1:0")))
 *         .build();
 * try (BalsaServer server = BalsaServer.start(config)) {
 *   System.out.println("clients find it at " + server.endpoint());
 *   server.awaitTermination();
 * }
 * }</pre>
 *
 * <p>{@link dev.balsa.server.BalsaServer} opens, in this order, the directory of the store ({@link
 * dev.balsa.server.storage.store.StoreDirectory}), the member with its log ({@link
 * dev.balsa.server.member.Member}) and, when the member is ready, the client port. It closes each
 * of them, even if closing another one fails. {@link dev.balsa.server.ServerMain} runs the same
 * server as a process, with flags, environment variables, a JSON log and signals.
 *
 * <p>The packages below this one form nine groups. Each may use only those below it:
 *
 * <pre>
 *   bootstrap   wiring, identity, signals, systemd
 *   api         what clients call: ports, gRPC services, gateway, console, audit log
 *   etcdcompat  etcd's peer protocol, and the takeover of its directories
 *   cluster     the transport between members, and discovery
 *   member      the running member: state machine, leases, membership, maintenance
 *   storage     the store's directory, backups, the log archive, encryption
 *   state       the effect of log entries: apply, auth, history
 *   config      the settings
 *   platform    time, threads, logging, metrics, tracing, TLS, errors
 * </pre>
 *
 * <h2>Words with several meanings</h2>
 *
 * <dl>
 *   <dt>history
 *   <dd>a key's old versions; one founding of a cluster ({@code HistoryId}); in tests, the recorded
 *       operations
 *   <dt>lineage
 *   <dd>one continuous archived log ({@code storage.archive}); how two members' clusters are
 *       related by recoveries ({@code Lineage})
 *   <dt>mark
 *   <dd>the index, term and members of a snapshot or checkpoint; a file whose name is its content;
 *       a revision's time ({@code TimeMarks})
 *   <dt>snapshot
 *   <dd>a copy of the store for a member that lags; a backup; an immutable view ({@code
 *       BackendSnapshot}, {@code ClusterSnapshot})
 *   <dt>checkpoint
 *   <dd>a flush of the store that releases the log before it; the time of leases, recorded in the
 *       log
 *   <dt>compaction
 *   <dd>the removal of old revisions; RocksDB's compaction is called merging
 * </dl>
 */
package dev.balsa.server;
