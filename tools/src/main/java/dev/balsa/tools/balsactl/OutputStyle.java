package dev.balsa.tools.balsactl;

/**
 * The flags that vary an output format.
 *
 * @param hex whether bytes and IDs are hexadecimal
 * @param etcd whether output and strictness are those of etcdctl 3.7 where ours differ
 */
record OutputStyle(boolean hex, boolean etcd) {}
