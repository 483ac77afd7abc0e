/**
 * Coexistence with etcd: {@code peer} speaks its peer protocol, and {@code takeover} converts its
 * data directories in both directions.
 *
 * <p>Whether a member has to behave like etcd is decided once, by {@link
 * dev.balsa.server.state.apply.EtcdMode}. That class and the rules for applying etcd's entries are
 * in {@code state}, because the effect of a log entry depends on them. etcd's file format is in
 * {@code storage}, because backups have it, too.
 */
package dev.balsa.server.etcdcompat;
