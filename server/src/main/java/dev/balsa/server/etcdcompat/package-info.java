/** Coexistence with etcd: {@code peer} speaks its peer protocol, and {@code takeover} converts its data directories in both directions. */
package dev.balsa.server.etcdcompat;
