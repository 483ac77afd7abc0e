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
 */
package dev.balsa.server;
